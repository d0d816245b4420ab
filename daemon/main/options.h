/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What a command is, and the parser and help for its command line. Each command defines its row
 * and its own options in its file; the options that many share are here. Options and operands may
 * come in any order, and "--" ends the options.
 */
#pragma once

#include <stdio.h>

#include "daemon/io/file.h"
#include "proto/base/clock.h"
#include "proto/base/error.h"
#include "proto/base/limits.h"
#include "proto/explain/decision.h"

/* The exit codes, which all commands share. They are documented in failoverd(8). */
enum exit_code {
	EXIT_DONE = 0,        /* done; status: a quorum is seen and every wanted role is active */
	EXIT_REFUSED = 1,     /* the command failed or was refused; the message says why */
	EXIT_USAGE = 2,       /* the command line is wrong */
	EXIT_UNHEALTHY = 3,   /* status: no quorum, or a wanted role is not active */
	EXIT_NOT_RUNNING = 4, /* the daemon of this host does not answer */
	EXIT_CONFIG = 5,      /* the configuration or the key cannot be used */
	EXIT_DEGRADED = 6,    /* status: every role is up, and something needs attention */
};

enum { OPTIONS_MAX = 16, OPERANDS_MAX = 2 * MEMBERS_MAX };

/* An option is identified by its address. */
struct cli_option {
	const char *name;  /* the name with its dashes, such as "--role" */
	const char *value; /* the value's placeholder in the help; NULL for a flag */
	const char *help;
	const char *fallback;       /* the default, as it would be typed; may be NULL */
	const char *(*place)(void); /* returns a system-dependent default, instead of `fallback` */
	/* the value used if none follows the option; NULL if a value is required */
	const char *implied;
	enum code (*check)(const char *value, struct error *error); /* NULL accepts any value */
};

struct options;

struct subcommand {
	const char *name; /* the full name, such as "config push" */
	/* the operands as the usage line shows them; NULL if there are none */
	const char *operands;
	int least, most; /* the minimum and maximum number of operands */
	const struct cli_option *options[OPTIONS_MAX];
	enum exit_code (*run)(const struct options *options);
	const char *program; /* instead of `run`: the program that has the command */
	const char *summary; /* up to 62 characters */
	const char *details; /* paragraphs, separated by "\n"; may be NULL */
	bool is_hidden; /* left out of the command list, as operators do not need the command */
	/* the subcommands, ending with NULL; used instead of `run` */
	const struct subcommand *const *children;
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
	/* the path of a key from the service manager; `key` may point here */
	char handed_key[FILE_PATH_BYTES];
	struct span timeout;
	bool has_timeout; /* --timeout was given explicitly */
	bool json, dry_run, force;
	const char *without; /* members to leave out, separated by commas; NULL: none */

	/* Not an option: the first error of the command, for --json. Borrowed; may be NULL. */
	struct error *failure;

	/* Not options: how host_open is to read the files. */
	bool may_lack_key; /* only the daemon needs to read the key; then no member is `self` */
	bool may_lack_id;  /* a passive witness may lack its id, which the command will assign */
	bool only_errors;  /* the warnings were printed a moment ago */
	/* the ID of the process that will run the configuration; see account_fill */
	int64_t daemon;
};

extern const struct cli_option option_config, option_key, option_state_dir, option_run_dir,
    option_timeout, option_json, option_dry_run, option_force, option_without, option_log_level,
    option_cluster_name, option_reason, option_wait;

#define FILE_OPTIONS   &option_config, &option_key
#define HOST_OPTIONS   FILE_OPTIONS, &option_state_dir, &option_run_dir
#define CLIENT_OPTIONS &option_run_dir, &option_timeout

/* --- reading options; one that the command does not take counts as not given */

bool option_is_set(const struct options *options, const struct cli_option *option);
/* Returns the option's value, or else its default, or else NULL. */
const char *option_text(const struct options *options, const struct cli_option *option);
/* Returns the value or default of an option that is checked as a duration, or 0 if it has
 * neither. */
struct span option_span(const struct options *options, const struct cli_option *option);
enum log_level options_log_level(const struct options *options);

/* For cli_option.place: the default path of the secret key. */
const char *options_key_place(void);
/* For cli_option.check. These accept, in order: any duration, 0 to 24h, and 1ms to 24h. */
enum code option_check_span(const char *value, struct error *error);
enum code option_check_day(const char *value, struct error *error);
enum code option_check_limit(const char *value, struct error *error);

/* --- parsing and help */

/* Parses `argv`, the words after the command's name. Also accepts --help; without it, checks the
 * number of operands. Fails with CODE_INVALID and a message. */
enum code options_parse(const struct subcommand *command, int argc, char **argv,
                        struct options *options, struct error *error);
/* Returns the index in argv of the command's first operand, or argc if there is none. */
int options_first_operand(const struct subcommand *command, int argc, char **argv);
/* Prints the help for each option of the command to stdout. */
void options_print(const struct subcommand *command);

/* Parses argv with options_parse, then prints the help or runs the command. */
enum exit_code subcommand_run(const struct subcommand *command, int argc, char **argv);
void subcommand_print_help(const struct subcommand *command);

/* Print "failoverd: COMMAND: MESSAGE" on stderr. The first returns EXIT_REFUSED; the second also
 * refers to the help, and returns EXIT_USAGE. */
enum exit_code command_fail(const struct options *options, const char *format, ...)
    __attribute__((format(__printf__, 2, 3)));
enum exit_code command_misused(const struct options *options, const char *message);
/* Prints an error like command_fail, but under `name`, for a step that has another command's name,
 * such as the move in a drain. */
void command_complain(const struct options *options, const char *name, const char *format, ...)
    __attribute__((format(__printf__, 3, 4)));
/* Stores the message in options->failure unless one is there already. command_fail, command_misused
 * and command_complain do so too. */
void command_note_failure(const struct options *options, const char *message);
