/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What a command is, and the parser and help for its command line. Each command defines its row
 * and its own options in its file; the options that many share are here. Options and operands may
 * come in any order, and "--" ends the options.
 */
#pragma once

#include <stdbool.h>
#include <stdio.h>

#include "daemon/io/file.h"
#include "proto/base/clock.h"
#include "proto/base/error.h"
#include "proto/base/limits.h"
#include "proto/explain/decision.h"

/* Documented in failoverd(8), for all commands alike. */
enum exit_code {
	EXIT_DONE = 0,        /* done; status: a quorum is seen and every wanted role is active */
	EXIT_REFUSED = 1,     /* it failed or was refused; the text says why */
	EXIT_USAGE = 2,       /* the command line is wrong */
	EXIT_UNHEALTHY = 3,   /* status: no quorum, or a wanted role is not active */
	EXIT_NOT_RUNNING = 4, /* the daemon of this host does not answer */
	EXIT_CONFIG = 5,      /* the configuration or the key cannot be used */
	EXIT_DEGRADED = 6,    /* status: every role is up, and something needs attention */
};

enum { OPTIONS_MAX = 16, OPERANDS_MAX = 2 * MEMBERS_MAX };

/* An option is identified by its address. */
struct cli_option {
	const char *name;  /* "--role" */
	const char *value; /* as help shows it; NULL: a flag */
	const char *help;
	const char *fallback;       /* the default, as it would be typed; may be NULL */
	const char *(*place)(void); /* instead, a default that depends on the system */
	const char *implied;        /* the value if none follows; NULL: one is required */
	enum code (*check)(const char *value, struct error *error); /* NULL: any text */
};

struct options;

struct subcommand {
	const char *name;     /* in full: "config push" */
	const char *operands; /* as usage shows them; NULL: none */
	int least, most;      /* number of operands */
	const struct cli_option *options[OPTIONS_MAX];
	enum exit_code (*run)(const struct options *options);
	const char *program; /* instead of `run`: the program that has the command */
	const char *summary; /* up to 62 characters */
	const char *details; /* paragraphs, separated by "\n"; may be NULL */
	bool is_hidden;      /* operators do not need it */
	const struct subcommand *const *children; /* instead of `run`; ends with NULL */
};

/* A parsed command line. All texts are borrowed from argv, or static. */
struct options {
	const struct subcommand *command;
	const char *values[OPTIONS_MAX]; /* in the order of command->options; NULL: not given */
	int operand_count;
	const char *operands[OPERANDS_MAX];
	bool help;

	/* The shared options, with their defaults. A command may change them in a copy. */
	const char *config, *key, *state_dir, *run_dir;
	char handed_key[FILE_PATH_BYTES]; /* to which `key` may point */
	struct span timeout;
	bool has_timeout; /* it is not the default */
	bool json, dry_run, force;
	const char *without; /* members to leave out, separated by commas; NULL: none */

	/* Not an option: the first error of the command, for --json. Borrowed; may be NULL. */
	struct error *failure;

	/* Not options: how host_open is to read the files. */
	bool may_lack_key; /* only the daemon needs to read the key; then no member is `self` */
	bool may_lack_id;  /* a passive witness may lack its id, which the command will assign */
	bool only_errors;  /* the warnings were printed a moment ago */
	int64_t daemon;    /* this process will run the configuration; see account_fill */
};

extern const struct cli_option option_config, option_key, option_state_dir, option_run_dir,
    option_timeout, option_json, option_dry_run, option_force, option_without, option_log_level,
    option_cluster_name, option_reason, option_wait;

#define FILE_OPTIONS   &option_config, &option_key
#define HOST_OPTIONS   FILE_OPTIONS, &option_state_dir, &option_run_dir
#define CLIENT_OPTIONS &option_run_dir, &option_timeout

/* --- reading options; one that the command does not take counts as not given */

bool option_is_set(const struct options *options, const struct cli_option *option);
/* The value, else the default, else NULL. */
const char *option_text(const struct options *options, const struct cli_option *option);
/* The same as a duration, for an option that is checked as one; 0 without a default. */
struct span option_span(const struct options *options, const struct cli_option *option);
enum log_level options_log_level(const struct options *options);

/* For cli_option.place: the default path of the secret key. */
const char *options_key_place(void);
/* For cli_option.check: any duration; one of 0 to 24h; one of 1ms to 24h. */
enum code option_check_span(const char *value, struct error *error);
enum code option_check_day(const char *value, struct error *error);
enum code option_check_limit(const char *value, struct error *error);

/* --- parsing and help */

/* `argv`: the words after the name of the command. Accepts --help, too; without it, checks the
 * number of operands. CODE_INVALID with a message. */
enum code options_parse(const struct subcommand *command, int argc, char **argv,
                        struct options *options, struct error *error);
/* The index in argv of what would be the command's first operand; argc: there is none. */
int options_first_operand(const struct subcommand *command, int argc, char **argv);
/* One entry for each option of the command, to stdout. */
void options_print(const struct subcommand *command);

/* Parses argv as above, then prints the help or runs the command. */
enum exit_code subcommand_run(const struct subcommand *command, int argc, char **argv);
void subcommand_print_help(const struct subcommand *command);

/* Print "failoverd: COMMAND: MESSAGE" on stderr. The first returns EXIT_REFUSED; the second also
 * refers to the help, and returns EXIT_USAGE. */
enum exit_code command_fail(const struct options *options, const char *format, ...)
    __attribute__((format(__printf__, 2, 3)));
enum exit_code command_misused(const struct options *options, const char *message);
/* Prints the same line for a step that has another command's name, such as the move in a drain. */
void command_complain(const struct options *options, const char *name, const char *format, ...)
    __attribute__((format(__printf__, 3, 4)));
/* Keeps the message in options->failure, if it is the first. The three above do that, too. */
void command_note_failure(const struct options *options, const char *message);
