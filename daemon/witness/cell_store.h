/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What stores on servers have in common. Each value is one cell. The server replaces a cell only if
 * it has not changed since the writer read it. Each kind of server has its own request for that.
 */
#pragma once

#include "daemon/http/http.h"
#include "daemon/witness/cell.h"
#include "daemon/witness/vote_store.h"

struct cell_store;

/*
 * Each sets base->cell to what the server has when it answers. After an error the cell stays what
 * it was, and nobody knows whether the server did what it was asked, or will do it.
 */
struct cell_server {
	enum code (*get)(struct cell_store *base, struct error *error);
	/* Puts base->next in the place of base->cell, if the server has exactly that: the same
	 * content, written at the same time. */
	enum code (*replace)(struct cell_store *base, struct error *error);
	enum code (*remove)(struct cell_store *base, struct error *error);
	const char *unused_tag; /* well-formed, and never that of a cell */
};

enum { CELL_PASSWORD_BYTES = 256 };

/* Each kind has a struct of its own that begins with this one. */
struct cell_store {
	struct vote_store store;
	const struct cell_server *kind;
	struct http *http; /* owned */
	char name[VALUE_NAME_BYTES];
	char password[CELL_PASSWORD_BYTES];
	struct cell cell, next;
	struct http_answer answer; /* scratch */
};

/* Fills what was zero, reads the password, and opens `http`. `signature` is as for that. The caller
 * frees `base` after an error. */
enum code cell_store_open(struct cell_store *base, const struct store_place *place,
                          const struct cell_server *kind, const char *signature,
                          struct error *error);
