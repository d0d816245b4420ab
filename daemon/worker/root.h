/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The one root object of a running daemon: the member, and the world around it.
 *
 *   struct daemon
 *   ├─ config, secret          what was read at start
 *   ├─ log                     its own thread
 *   ├─ member, admission, effects   proto/: plain values, nothing to free
 *   ├─ reannounce                  pauses of this process, members that return
 *   ├─ layers                  what ends an ownership when the loop cannot
 *   ├─ loop                    every handle below belongs to it
 *   │  ├─ wakeup, prepare      follow member_deadline
 *   │  ├─ tie                  to the guard, this process's parent
 *   │  ├─ signals, leave       how it ends
 *   │  ├─ audit                what admission refused, for the log
 *   │  ├─ priority             its place among the processes of this host
 *   │  ├─ run_directory        whether what stands in it is still there
 *   │  ├─ strays               resources that are up here without a claim to their role
 *   │  ├─ net                  a socket on each path
 *   │  ├─ store                the state file, written by a worker thread
 *   │  ├─ witness              the store of the passive one, read by another process
 *   │  ├─ recorder             what enters the member, for `replay`
 *   │  ├─ journal              what happened, for `history` and `why`; typed_commands adds to it
 *   │  ├─ matcher              what should be the same on all nodes of a role
 *   │  ├─ hosts                wall clocks and versions of the members
 *   │  ├─ runner               the resources
 *   │  ├─ fencer               switches other nodes off
 *   │  ├─ unfencer             gives this node access to its storage
 *   │  ├─ rehearsals           when each role was last on all of its nodes
 *   │  ├─ notifier             runs the commands of `notify`
 *   │  ├─ self_check           what `check` finds here now
 *   │  ├─ standby              watches and stops what other nodes own; whether it is installed
 *   │  ├─ address_use          whether the addresses of roles that are down are free
 *   │  ├─ remote               questions to other members, and answers to theirs
 *   │  └─ control              the socket for commands; verbs answers what comes in
 *
 * Opened from top to bottom, closed from bottom to top. Only the loop's thread touches any of it;
 * the worker and the log thread see nothing but their own bytes.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>
#include <uv.h>

#include "config/config.h"
#include "daemon/control/command_log.h"
#include "daemon/control/control.h"
#include "daemon/control/dispatch.h"
#include "daemon/enforce/guard_link.h"
#include "daemon/enforce/leases.h"
#include "daemon/enforce/self_fencing.h"
#include "daemon/fence/fencer.h"
#include "daemon/fence/unfencer.h"
#include "daemon/io/log.h"
#include "daemon/io/net.h"
#include "daemon/observe/hosts.h"
#include "daemon/observe/match/matcher.h"
#include "daemon/observe/notify/notifier.h"
#include "daemon/observe/recorder/recorder.h"
#include "daemon/observe/remote.h"
#include "daemon/observe/resource_news.h"
#include "daemon/observe/self_check.h"
#include "daemon/platform/wakeup.h"
#include "daemon/resource/reannounce.h"
#include "daemon/resource/runner.h"
#include "daemon/standby/address_use.h"
#include "daemon/standby/standby.h"
#include "daemon/standby/strays.h"
#include "daemon/state/host_role.h"
#include "daemon/state/rehearsals.h"
#include "daemon/state/store.h"
#include "daemon/witness/passive.h"
#include "daemon/worker/realtime.h"
#include "daemon/worker/refused_log.h"
#include "daemon/worker/retire.h"
#include "daemon/worker/shutdown.h"
#include "proto/base/error.h"
#include "proto/member.h"
#include "proto/state/effect.h"
#include "proto/state/event.h"
#include "proto/wire/admission.h"

struct daemon {
	struct config config;
	struct secret_key *secret; /* owned, in locked memory */
	const char *state_dir;     /* borrowed from the command line */
	const char *run_dir;       /* likewise */
	struct log *log;           /* owned */

	struct member member;
	struct admission admission;
	struct effects effects; /* of the step under way */
	bool stepping;
	bool needs_minute;
	bool owes_pages;        /* a heartbeat is due and not sent: see effects.c */
	bool owes_preparing;    /* a role is sought: see effects_prepare */
	struct heartbeat page;  /* scratch: the page that comes in or goes out */
	struct durable durable; /* scratch: the snapshot on its way to the store */
	struct host_role roles[ROLES_MAX];
	struct leases leases; /* of the member, as of its last step */
	struct self_fencing self_fencing;
	struct instant started;

	uv_loop_t loop;
	bool loop_open;
	struct wakeup *wakeup; /* owned */
	uv_prepare_t prepare;
	struct {
		bool are_deferred;
		bool has_started; /* a role, meanwhile */
		uv_timer_t timer;
	} writers;           /* of log and journal: see effects.c */
	struct instant due;  /* what wakeup is set for */
	struct instant rang; /* it did so last */
	struct reannounce reannounce;
	struct guard_link guard_link;
	struct run_directory run_directory;
	struct shutdown shutdown;
	struct refused_log refused_log;
	struct realtime realtime;
	struct strays strays;
	struct resource_news resource_news;
	struct net *net;                 /* owned */
	struct store *store;             /* owned */
	struct passive_witness *witness; /* owned; NULL: there is no passive one */
	struct recorder *recorder;       /* owned; NULL: nothing is recorded */
	struct matcher *matcher;         /* owned; NULL: nothing is compared */
	struct hosts hosts;
	struct runner *runner; /* owned */
	struct fencer fencer;
	struct unfencer *unfencer; /* owned; NULL: this node has no fence agent */
	struct rehearsals rehearsals;
	struct journal *journal; /* owned */
	struct typed_commands typed_commands;
	struct notifier *notifier; /* owned; NULL: there are no such commands */
	struct self_check self_check;
	struct standby *standby;
	struct address_use *address_use; /* owned; NULL: no role of this node has an address */
	struct remote remote;
	struct journal_tail *journal_tail; /* owned */
	struct control *control;           /* owned */
	struct control *readers;           /* owned; NULL: this host has no group for them */
	struct verbs verbs;
	struct runner_remains remains; /* found at the start, of roles without a kept claim */
	struct retire retire;
};

/* --- effects:
 * What the member asks for, done: one function for each kind of effect. Decides nothing.
 */

struct daemon;

/* Applies daemon->effects. Nothing here steps the member: answers come later, as events. */
void effects_apply(struct daemon *daemon);
/* Sends the heartbeat that waited for what was about to change, if there is one. Before the loop
 * sleeps. */
void effects_send(struct daemon *daemon);
/* Log and journal wait from the first effect until this, so that addresses and heartbeats do not.
 * Before the loop waits; and when it has ended, which is urgent. */
void effects_wake_writers(struct daemon *daemon, bool is_urgent);

/* Prepares the start of the roles for which this node has just requested votes. Called when the
 * requests have left and the loop is about to wait for the answers. */
void effects_prepare(struct daemon *daemon);

/* --- events:
 * Everything that happens becomes a struct event here and goes through the member. Decides nothing.
 */

struct daemon;

/* Stamps the event with the present, steps the member and applies the effects. Never called from
 * inside the application of effects. */
void events_step(struct daemon *daemon, struct event event);

/* What the source says of whether the role can run on this host; `why` NULL: nothing against it.
 * The member is told when that changes something for the role as a whole. While the daemon is being
 * opened it is only noted: the first word of the resources carries it. */
void events_fitness(struct daemon *daemon, uint8_t role, enum fitness_source source,
                    const char *why);

/* The hooks to give to what reports. */
struct net_hooks events_net_hooks(struct daemon *daemon);
struct store_hooks events_store_hooks(struct daemon *daemon);
struct runner_hooks events_runner_hooks(struct daemon *daemon);
struct strays_hooks events_strays_hooks(struct daemon *daemon);
struct self_fencing_hooks events_self_fencing_hooks(struct daemon *daemon);

/* Reports the maintenance of adopted roles. Due before any other event, which could move them. */
void events_resume_maintenance(struct daemon *daemon);

/* Tells the member what the packet gate silences, if that is news; `context` is the daemon. Due
 * before the first page. */
void events_gates(void *context);

/* Whether the disk and the passive witness accept writes has changed; `context` is the daemon. */
void events_writes(void *context);

/* For the fencer; `context` is the daemon. */
void events_fenced(void *context, uint8_t member, uint32_t incarnation, bool is_off);
void events_status(void *context, uint8_t member, uint32_t number, enum power power);

/* Wakes the member at its deadlines from now on. */
enum code events_open(struct daemon *daemon, struct error *error);
/* Closes its handles; they end with the loop's next turn. */
void events_close(struct daemon *daemon);

/* --- parts:
 * How the parts of the daemon are plugged together: one function opens one part with what it needs
 * of the others. A part knows no root; what it reports comes back through the hooks given here and
 * in events.h.
 */

struct daemon;
struct daemon_settings;
struct kept;
struct status_sources;

/* What a status document is made of, as it is now. `context` is the daemon. */
struct status_sources parts_sources(void *context);

/* Each needs what worker.h draws above it. On failure the part is not open, or closes as usual. */
enum code parts_open_remote(struct daemon *daemon, struct error *error);
void parts_close_remote(struct daemon *daemon);
enum code parts_open_control(struct daemon *daemon, struct error *error);
enum code parts_open_self_fencing(struct daemon *daemon, struct error *error);
enum code parts_open_recorder(struct daemon *daemon, struct error *error);
enum code parts_open_strays(struct daemon *daemon, struct error *error);
/* After everything that leaves a file there. */
enum code parts_open_run_directory(struct daemon *daemon, struct error *error);
enum code parts_open_fencer(struct daemon *daemon, struct error *error);
/* After the member. */
/* What members tell each other besides what the rules need. */
enum code parts_open_news(struct daemon *daemon, struct error *error);
void parts_close_news(struct daemon *daemon);
enum code parts_open_journal(struct daemon *daemon, struct error *error);
enum code parts_open_notifier(struct daemon *daemon, struct error *error);
enum code parts_open_self_check(struct daemon *daemon, const struct daemon_settings *settings,
                                struct error *error);
enum code parts_open_guard_link(struct daemon *daemon, const struct daemon_settings *settings,
                                struct error *error);
/* Adds to daemon->config what is still up here of an earlier one. Blocks for reading a file. */
void parts_open_retire(struct daemon *daemon, const struct daemon_settings *settings,
                       const struct kept *kept);
enum code parts_open_shutdown(struct daemon *daemon, struct error *error);
