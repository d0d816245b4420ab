/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The control socket: local connections that carry one JSON text per line in both directions. It
 * bounds the number of clients, the length of a line, the output queued for a slow client, idle
 * time, and its share of the loop's time (half, or a tenth for readers). The system identifies each
 * client.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <uv.h>

#include "proto/base/error.h"

enum {
	CONTROL_CLIENTS_MAX = 16,
	CONTROL_LINE_BYTES = 4096, /* four times the longest request */
	/* Answers that a client has not read yet; more, and it is dropped. */
	CONTROL_WAITING_BYTES = 512 * 1024,
	/* The limit for all clients together if one expects many: twice 16 journals. */
	CONTROL_SHARED_BYTES = 6 * 1024 * 1024,
	CONTROL_IDLE_MS = 10000,
};

struct access;
struct cJSON;
struct control;
struct control_client;
struct log;

struct control_hooks {
	void *context; /* borrowed until control_close's `closed` */
	/* One line without its end. Answer with control_reply, now or later. */
	void (*line)(void *context, struct control_client *client, const char *line, size_t length);
	/* The client is not to be used any more after this. */
	void (*gone)(void *context, struct control_client *client);
	/* An answer that is on its way to the client. May be NULL. */
	void (*replied)(void *context, struct control_client *client, const char *text);
	/* No client may change anything. */
	bool is_for_readers;
	struct log *log; /* borrowed, and may be NULL; it gets the failures of the system */
};

/* Listens at `path` for those who have access, which is owned from now on, also after a failure;
 * what has that name is removed: the caller has the lock. */
enum code control_open(struct control **control, uv_loop_t *loop, const char *path,
                       struct access *access, const struct control_hooks *hooks,
                       struct error *error);

/* Copies `text` (one JSON text, no line end) and sends it. */
void control_reply(struct control_client *client, const char *text);
/* Lets more than CONTROL_WAITING_BYTES wait for this client, because the answers of all members may
 * arrive faster than it can parse them. */
void control_expect_many(struct control_client *client);
/* Prints, sends and frees `json`. */
void control_reply_json(struct control_client *client, struct cJSON *json);
/* Answers {"ok":true,"text":...}. */
void control_done(struct control_client *client, const char *sentence);
/* Answers {"ok":false,"error":...} and closes the connection when that is sent. */
void control_refuse(struct control_client *client, const char *sentence);
/* A kept client is waiting for us, and so is not dropped when idle. Calls nest. */
void control_keep(struct control_client *client, bool keep);
/* Whether it has not yet read everything that was sent. */
bool control_is_behind(const struct control_client *client);
/* Closes the connection at once; what waits is lost. */
void control_drop(struct control_client *client);
/* May change things: see platform_access_open. */
bool control_is_admin(const struct control_client *client);
/* The client's user; see platform_access_user. */
void control_user(const struct control_client *client, char *user, size_t size);

void control_close(struct control *control, void (*closed)(void *context), void *context);
