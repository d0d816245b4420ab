/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The options of the command line: one table of names, defaults and help, and their parser. Options
 * and operands may stand in any order; "--" ends the options. Knows no subcommand.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "daemon/io/file.h"
#include "proto/base/clock.h"
#include "proto/base/error.h"
#include "proto/base/limits.h"
#include "proto/explain/note.h"

enum option_kind {
	OPTION_CONFIG,
	OPTION_KEY,
	OPTION_STATE_DIR,
	OPTION_RUN_DIR,
	OPTION_LOG_LEVEL,
	OPTION_OUT,
	OPTION_JSON,
	OPTION_ALL,
	OPTION_WATCH,
	OPTION_WAIT,
	OPTION_TIMEOUT,
	OPTION_BINARY,
	OPTION_EXPIRED,
	OPTION_DRY_RUN,
	OPTION_FAILBACK,
	OPTION_FOR,
	OPTION_NOTE,
	OPTION_HOLD,
	OPTION_HOLDS,
	OPTION_CONNECT,
	OPTION_SERVER,
	OPTION_TTL,
	OPTION_TSIG_KEY,
	OPTION_KEYTAB,
	OPTION_USER,
	OPTION_FIX_START_TYPE,
	OPTION_TIMING,
	OPTION_SINCE,
	OPTION_AT,
	OPTION_LISTEN,
	OPTION_CLUSTER,
	OPTION_NAME,
	OPTION_ADDRESS,
	OPTION_MEMBERS,
	OPTION_PRESET,
	OPTION_ROLE,
	OPTION_VIRTUAL_ADDRESS,
	OPTION_INTERFACE,
	OPTION_WITNESS,
	OPTION_START,
	OPTION_HTML,
	OPTION_WITHOUT,
	OPTION_ABOUT,
	OPTION_UNTIL,
	OPTION_STEP,
	OPTION_SCENARIO,
	OPTION_FORCE,
	OPTION_STORE_USER,
	OPTION_CLUSTERS,
	OPTION_OF_CLUSTER,
	OPTION_HOME,
	OPTION_WHAT_IF,
	OPTION_JOIN,
	OPTION_VOTERS,
	OPTION_REASON,
	OPTION_OTHERS_ARE_OFF,
	OPTION_RELOAD,
	OPTION_NO_WAIT,
	OPTION_HELP,
};
enum { OPTIONS = OPTION_HELP + 1, OPERANDS_MAX = 2 * MEMBERS_MAX };

struct options {
	const char *config;
	const char *key;
	char handed_key[FILE_PATH_BYTES]; /* to which `key` may point */
	const char *state_dir;
	const char *run_dir;
	const char *out;
	enum note_level log_level;
	const char *log_word; /* the same as it was typed */
	struct span timeout;
	bool has_timeout; /* it is not the default */
	const char *server;
	struct span ttl;
	const char *tsig_key;
	const char *keytab;
	const char *user; /* of the service; NULL: the administrator */
	bool fix_start_type;
	bool json;
	bool html;
	bool all;
	bool watch;
	bool wait;
	bool binary;
	bool expired;
	bool dry_run;
	bool failback;
	bool reload;
	bool home;
	bool what_if;
	bool join;
	bool others_are_off;
	bool has_timing;
	struct span timing;   /* measure it for so long; 0: since the daemon started */
	struct span duration; /* of a maintenance */
	const char *note;     /* NULL: none */
	struct span hold;     /* on each node of a rehearsal */
	bool holds;           /* the roles, while the cluster is disarmed */
	const char *connect;  /* NULL: none */
	const char *moment;   /* of --since or --at, as typed; NULL: none */
	const char *until;    /* likewise */
	bool step;
	bool scenario;
	bool force;
	const char *listen;   /* of web */
	const char *clusters; /* of run; NULL: this host has one */
	/* Of init and join, the first also of status; NULL: not said. */
	const char *cluster, *name, *address, *members, *preset;
	const char *role, *virtual_address, *interface;
	bool witness;
	bool start;
	bool no_wait;
	const char *without; /* members that are left out, with commas; NULL: none */
	bool help;
	/* A key that only the daemon can read will do; then nobody is `self`; no option. */
	bool may_lack_key;
	bool may_lack_id;    /* a witness, to which the command gives one; no option */
	bool only_errors;    /* what was warned of a moment ago is not said again; no option */
	const char *invited; /* a member that a push skips; NULL: none; no option */
	int operand_count;
	const char *operands[OPERANDS_MAX]; /* borrowed from argv */
};

/* A set of options has a bit for each. */
static inline uint64_t option_bit(enum option_kind kind)
{
	return UINT64_C(1) << kind;
}

/* Fills *options with the defaults, then with the words of argv. `accepts` is a set of bits;
 * --help is always accepted. CODE_INVALID with a sentence. */
enum code options_parse(int argc, char **argv, uint64_t accepts, struct options *options,
                        struct error *error);

struct option_words {
	const char *name;  /* "--role" */
	const char *value; /* as help shows it; NULL: the option takes none */
	const char *help;
};
struct option_words options_words(enum option_kind kind);

/* One help line for each option of the set, to stdout. */
void options_print(uint64_t accepts);
