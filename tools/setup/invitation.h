/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What `init` and `invite` have in common: print the commands for the other hosts, wait for them in
 * the foreground, write the configuration and send it to them.
 */
#pragma once

#include "config/config.h"
#include "daemon/base/buffer.h"
#include "daemon/main/options.h"
#include "proto/base/error.h"
#include "proto/wire/join.h"
#include "tools/setup/join/inviter.h"

/* --- the text of a first configuration and of new members; defaults are omitted */

struct first_file {
	const char *cluster, *timing;
	struct join_guest self;
	/* without a virtual address, no role is written */
	const char *role, *virtual_address, *interface;
};

/* Whether a stranger's description of itself is safe to put in a file: a name could end its line
 * and start a section with commands. Call it before composing any text. */
enum code compose_check(const struct join_guest *guest, struct error *error);

void compose_first(struct buffer *out, const struct first_file *file,
                   const struct inviter_guests *guests);

/* Appends the section of one member. A member without `has_vote` can join a running cluster. */
void compose_member(struct buffer *out, const struct join_guest *member, bool has_vote);

extern const struct cli_option connect_option;

/* Reads --connect-to into `address`, which stays unchanged without the option. Returns CODE_INVALID
 * if the value is not an address. */
enum code invitation_connect_to(const struct options *options, struct address *address,
                                struct error *error);

/* The default of [cluster] port, which is the only port that a joining host knows. */
enum { FIRST_PORT = 7360 };

struct invitation {
	const char *command; /* the command's name, for messages */
	const char *config;  /* the path of the configuration file */
	/* the address that guests connect to, and the one that is bound */
	struct address address, local_address;
	/* the last guest's address from --connect-to; family 0 if not given */
	struct address connect_to;
	uint16_t port;
	uint8_t count;   /* the number of guests; with 0, the file is written at once */
	bool starts;     /* the guests are to start their daemons */
	bool nodes_vote; /* `compose` gives new nodes a vote, as it does every witness */
	bool is_private; /* other users on the guest hosts must not read the file */
	void *context;   /* borrowed */
	/* Composes the whole configuration text with these guests. */
	enum code (*compose)(void *context, const struct inviter_guests *guests,
	                     struct buffer *text, struct error *error);
	enum code (*write)(const char *path, const uint8_t *bytes, size_t length,
	                   struct error *error);
};

/* Chooses where to wait for guests: on the first path whose address this host has at the moment, or
 * else on the first path. Sets the address that guests connect to, and the address that is
 * bound. */
void invitation_place(struct invitation *invitation, const struct config_member *self);

/* The addresses of a joining host, in the form of the configuration. */
struct config_member compose_addresses(const struct join_guest *guest);

/* Runs the invitation. Returns EXIT_DONE once the file is on this host and on every guest. */
enum exit_code invitation_run(const struct invitation *invitation);

/* Gets this host's public key, and creates the key pair first if there is none. */
enum code ensure_own_key(const char *path, struct public_key *public, struct error *error);
