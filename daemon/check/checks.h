/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The questions of `failoverd check` about this host and its daemon, in files of their own. Those
 * about a resource are its kind's: daemon/resource/resource.h.
 */
#pragma once

#include <cjson/cJSON.h>
#include <stdbool.h>

#include "config/config.h"
#include "daemon/check/report.h"
#include "daemon/cli/base/options.h"
#include "proto/base/error.h"

/* Calls `look` for each resource that may run on this host. */
void check_each_resource(struct check *check,
                         void (*look)(struct check *check, const struct config_resource *resource,
                                      void *context),
                         void *context);

/* How long leases have to be here, measured for `duration`. Blocks for that long. */
enum exit_code check_timing(const struct options *options, struct span duration);
/* `check --all`. */
enum exit_code check_all_members(const struct options *options, bool is_html);

/* Whether this host and its daemon can keep the lease of the configuration, where that is short. */
void check_short_lease(struct check *check);
/* How long a takeover may take. */
void check_print_bound(const struct setup *setup);

/* What the daemon may do beyond what every user may, and what each lack costs. */
void check_rights(struct check *check);
/* Whether the daemon can let the `group` of the configuration type commands. */
void check_operators(struct check *check);

/* Whether the networks between the members are apart from each other here. */
void check_paths(struct check *check);

/* Asks everything in the sandbox of the unit instead, where that is possible.
 * True: it did, printed the answers, and `result` is that of the command. */
bool check_in_unit(struct check *check, enum exit_code *result);

/* Whether a unit that was changed while its daemon runs can be started again. */
void check_restart(struct check *check);

/* Whether the daemon can use the store of a passive witness, how fast and how safe that is. */
void check_witness(struct check *check);

/* Whether the daemon can compare what [match NAME] names. */
void check_matches(struct check *check);

/* Addresses of roles in the wrong place, and a file that another node should take over first: what
 * the daemon that runs knows. */
void check_strays(struct check *check);
/* The status of the daemon that runs, to be deleted; NULL: it does not answer. */
cJSON *check_ask_status(const struct check *check);
/* For struct check. Without an answer nothing is taken for down. */
bool check_is_down(const struct check *check, const struct config_resource *resource);
bool check_is_up(const struct check *check, const struct config_resource *resource);
bool check_is_file_in_use(const struct check *check);
/* Has the daemon that runs repeat its own check if its findings may be out of date, and waits for
 * that. */
void check_update_daemon(const struct check *check);

/* Fence agents that cut a node off from its storage. Runs them, and blocks for their time-outs. */
void check_unfencing(struct check *check);

/* --- fencing:
 * How the layers that end an ownership look from outside the daemon, for `check`: one function for
 * each. Changes nothing, and opens nothing that would do something by being opened.
 */

/* CODE_OK: as it should be, `text` says what there is. Else why it cannot be had. */
enum code probe_gate(const struct config *config, bool daemon_runs, struct error *text);
enum code probe_lifetime(const struct config *config, bool daemon_runs, struct error *text);
enum code probe_watchdog(const struct config *config, bool daemon_runs, struct error *text);

/* Tells of each fence agent against a node whose roles this one may take. Reads the secrets too,
 * and forgets them. Blocks on the disk. */
void probe_fences(const struct config *config,
                  void (*tell)(void *context, const char *name, uint8_t member, enum code code,
                               const struct error *text),
                  void *context);
