/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A runner with real resources in a loop, and what it said through its hooks. Role 0 and role 1
 * belong to this node, role 2 does not.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>
#include <uv.h>

#include "config/config.h"
#include "daemon/io/log.h"
#include "daemon/resource/runner.h"

enum { STAGE_ROLES = 3, STAGE_WORDS_BYTES = 512, STAGE_REPORT_BYTES = 2048 };

struct stage_role {
	bool may_act;
	unsigned started, dropped, released, failed, stuck; /* hooks called */
	unsigned restarted;                                 /* with success */
	unsigned answers;                                   /* to runner_command; the last was: */
	enum verdict verdict;
	uint64_t epoch; /* of the last hook */
	char why[256];  /* of the last failure */
	bool was_last;  /* with `started`, the runner had no further news */
	unsigned fitness_told;
	bool is_fit;
	char unfit_why[256];
};

struct stage {
	uv_loop_t loop;
	uv_timer_t clock;
	struct config config;
	char directory[64]; /* the run and state directory; tests may put files there */
	struct log *log;
	int log_fd;
	struct shared_memory *memory; /* NULL: no ledger; unmapped by stage_close */
	struct runner *runner;
	struct stage_role roles[STAGE_ROLES];
	struct stage_role *now; /* the role a condition looks at */
};

/* Resources are added to it, then it is opened. */
struct stage *stage_new(void);
/* Each returns the resource for further changes; it is started after those added before. */
struct config_resource *stage_vip(struct stage *stage, uint8_t role, const char *name,
                                  const char *network);
/* `command` as in the configuration file. */
struct config_resource *stage_process(struct stage *stage, uint8_t role, const char *name,
                                      const char *command);
struct config_resource *stage_script(struct stage *stage, uint8_t role, const char *name,
                                     const char *start, const char *stop);
/* `body`: what the agent does, as a shell script; its action is in $1. It can use $d, the stage's
 * directory. */
struct config_resource *stage_ocf(struct stage *stage, uint8_t role, const char *name,
                                  const char *body);
void stage_command(struct command *command, const char *words);
void stage_open(struct stage *stage);
/* The runner forgets everything, as at the death of the worker; what runs goes on. */
void stage_forget(struct stage *stage);
/* Cleans up as the next worker does at its start. `adopted`: the epoch of each role that it will
 * adopt, 0 for the others; NULL: none. Writes a line to `report` for each thing that it ended. */
enum code stage_clean(struct stage *stage, const uint64_t *adopted, char report[STAGE_REPORT_BYTES],
                      struct error *error);
/* Another runner for the same host and, unless the test changed it, the same configuration. */
void stage_again(struct stage *stage);
/* Adopts the role and waits for `started`. */
void stage_adopt(struct stage *stage, uint8_t role, uint64_t epoch);
/* Lets everything go, checks that the loop has nothing left, and frees the stage. */
void stage_close(struct stage *stage);

/* Runs the loop until `done` says so; fails the test after five seconds. */
void stage_until(struct stage *stage, bool (*done)(struct stage *stage), const char *what);
/* For stage_until: role 0 was last said to be fit, or not to be; `now` has failed. */
bool stage_is_fit(struct stage *stage);
bool stage_is_unfit(struct stage *stage);
bool stage_has_failed(struct stage *stage);
/* Runs the loop for this long. */
void stage_for(struct stage *stage, unsigned ms);
/* Starts the role and waits for `started`. */
void stage_start(struct stage *stage, uint8_t role, uint64_t epoch);
/* Starts the role and waits for `failed`. */
void stage_start_fails(struct stage *stage, uint8_t role, uint64_t epoch);
/* Releases it and waits for `released`. */
void stage_release(struct stage *stage, uint8_t role, uint64_t epoch, bool forced);

struct resource_view stage_view(const struct stage *stage, const char *resource);
/* Whether the log has this text, now or in a moment: a thread of its own writes it. */
bool stage_logged(struct stage *stage, const char *text);
/* Whether the address is on left0. */
bool stage_has_address(const char *address);
/* Whether the process lives; a dead one that its parent has not collected does not. */
bool stage_is_alive(int64_t pid);
/* Text of directory/name, "" when there is no such file; valid until the next call. */
const char *stage_file(struct stage *stage, const char *name, char *text, size_t size);
/* Makes directory/name with this text, or replaces it. */
void stage_write(const struct stage *stage, const char *name, const char *text);
void stage_remove(const struct stage *stage, const char *name);
