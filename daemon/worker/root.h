/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The root object of the worker process. Only worker.c, wiring.c, events.c and effects.c include
 * it; every other part gets settings and hooks.
 *
 *   struct daemon
 *   ├─ config, secret          what was read at start
 *   ├─ log                     its own thread
 *   ├─ member, admission, effects   proto/: plain values, nothing to free
 *   ├─ reannounce              pauses of this process, members that return
 *   ├─ self_fencing            ends an ownership when the loop cannot
 *   ├─ renewer                 renews leases while the loop is in a blocking call
 *   ├─ loop                    every handle below belongs to it
 *   │  ├─ wakeup, prepare      follow member_deadline
 *   │  ├─ guard_link           to the guard, this process's parent
 *   │  ├─ handover             what the parts leave to the next worker
 *   │  ├─ shutdown             signals and the stages of leaving
 *   │  ├─ refused_log          refused datagrams, for the log
 *   │  ├─ realtime             locked memory and scheduling priority
 *   │  ├─ run_directory        notices when it is emptied
 *   │  ├─ sweeper              removes the control groups of children that are gone
 *   │  ├─ strays               resources that are up here without a claim to their role
 *   │  ├─ net                  a socket on each path
 *   │  ├─ store                the state file, written by a worker thread
 *   │  ├─ witness              the store of the passive one, read by another process
 *   │  ├─ recorder             what enters the member, for `replay`
 *   │  ├─ journal              what happened, for `history` and `why`; command_log adds to it
 *   │  ├─ matcher              what should be the same on all nodes of a role
 *   │  ├─ hosts                wall clocks and versions of the members
 *   │  ├─ fault_news           the faults that each member observes
 *   │  ├─ mtu_prober           whether the networks carry long datagrams
 *   │  ├─ copies               of replicated data
 *   │  ├─ runner               the resources
 *   │  ├─ fencer               switches other nodes off
 *   │  ├─ unfencer             gives this node access to its storage
 *   │  ├─ rehearsals           when each role was last on all of its nodes
 *   │  ├─ notifier             runs the commands of `notify`
 *   │  ├─ states               and those of `notify_state`
 *   │  ├─ self_check           what `check` finds here now
 *   │  ├─ standby              watches and stops what other nodes own; whether it is installed
 *   │  ├─ address_use          whether the addresses of roles that are down are free
 *   │  ├─ remote               questions to other members, and answers to theirs
 *   │  ├─ tickler              the connections of addresses, for their next owner
 *   │  └─ control              the socket for commands; dispatcher answers what comes in
 *
 * wiring.c has the order of opening and closing. Only the loop's thread touches any of it, or the
 * renewer's in its place; the threads that write files see only their own buffers.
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
#include "daemon/enforce/layer.h"
#include "daemon/enforce/self_fencing.h"
#include "daemon/fence/fencer.h"
#include "daemon/fence/unfencer.h"
#include "daemon/io/handover.h"
#include "daemon/io/log.h"
#include "daemon/io/net.h"
#include "daemon/observe/fault_news.h"
#include "daemon/observe/hosts.h"
#include "daemon/observe/match/matcher.h"
#include "daemon/observe/mtu_prober.h"
#include "daemon/observe/notify/notifier.h"
#include "daemon/observe/notify/states.h"
#include "daemon/observe/recorder/recorder.h"
#include "daemon/observe/remote.h"
#include "daemon/observe/resource_news.h"
#include "daemon/observe/self_check.h"
#include "daemon/platform/loop.h"
#include "daemon/replica/copies.h"
#include "daemon/resource/engine/reannounce.h"
#include "daemon/resource/engine/runner.h"
#include "daemon/run/sweeper.h"
#include "daemon/standby/address_use.h"
#include "daemon/standby/standby.h"
#include "daemon/standby/strays.h"
#include "daemon/standby/tickle.h"
#include "daemon/state/host_role.h"
#include "daemon/state/rehearsals.h"
#include "daemon/state/store.h"
#include "daemon/witness/passive.h"
#include "daemon/worker/realtime.h"
#include "daemon/worker/refused_log.h"
#include "daemon/worker/renewer.h"
#include "daemon/worker/retire.h"
#include "daemon/worker/shutdown.h"
#include "daemon/worker/worker.h"
#include "proto/base/error.h"
#include "proto/explain/planned.h"
#include "proto/member.h"
#include "proto/state/effect.h"
#include "proto/state/event.h"
#include "proto/wire/admission.h"

struct daemon {
	const struct daemon_settings *settings; /* borrowed while it is being opened */
	struct config config;
	struct secret_key *secret; /* owned, in locked memory */
	const char *state_dir;     /* borrowed from the command line */
	const char *run_dir;       /* likewise */
	const char *refusal;       /* as in the settings */
	struct log *log;           /* owned */

	struct member member;
	struct admission admission;
	struct statement statement;
	struct effects effects; /* of the step under way */
	bool stepping;
	bool is_publishing; /* lease ends or pages, which the renewer must not interrupt */
	bool needs_minute;
	bool has_everywhere;        /* resources that run here without a lease */
	bool owes_pages;            /* a heartbeat is due and not sent: see effects.c */
	bool has_more_pages;        /* in the datagram that is being read */
	bool owes_preparing;        /* a role is sought: see effects_prepare */
	uint64_t released_by_peers; /* roles, a bit each, whose release is under way */
	struct heartbeat page;      /* scratch: the page that comes in or goes out */
	struct durable durable;     /* scratch: the snapshot on its way to the store */
	struct host_role roles[ROLES_MAX];
	struct leases leases; /* of the member, as of its last step */
	struct self_fencing self_fencing;
	struct instant started;

	uv_loop_t loop;
	bool loop_open;
	struct handover *handover; /* owned */
	struct renewer *renewer;   /* owned */
	struct wakeup *wakeup;     /* owned */
	uv_prepare_t prepare;
	struct {
		bool are_deferred;
		bool has_started; /* a role, meanwhile */
		uv_timer_t timer;
	} writers;           /* of log and journal: see effects.c */
	struct instant rang; /* when wakeup last fired */
	struct reannounce reannounce;
	struct guard_link guard_link;
	struct run_directory run_directory;
	struct sweeper sweeper;
	struct shutdown shutdown;
	struct refused_log refused_log;
	struct realtime realtime;
	struct strays strays;
	struct resource_news resource_news;
	struct planned planned;
	struct net *net;                 /* owned */
	uint64_t reserved_write;         /* the result of member_use_reserve */
	struct store *store;             /* owned */
	struct passive_witness *witness; /* owned; NULL: there is no passive one */
	struct recorder *recorder;       /* owned; NULL: nothing is recorded */
	struct matcher *matcher;         /* owned; NULL: nothing is compared */
	struct hosts hosts;
	struct fault_news fault_news;
	struct mtu_prober mtu_prober;
	struct instant finding_at; /* when the status is next evaluated for the other members */
	struct instant observe_at; /* see effects_observe */
	struct copies *copies;     /* owned; NULL: this node has none */
	struct runner *runner;     /* owned */
	struct fencer fencer;
	struct unfencer *unfencer; /* owned; NULL: this node has no fence agent */
	struct rehearsals rehearsals;
	struct journal *journal; /* owned */
	struct command_log command_log;
	struct notifier *notifier; /* owned; NULL: there are no such commands */
	struct states *states;     /* NULL: no role of this node has notify_state */
	struct self_check self_check;
	struct standby *standby;
	struct address_use *address_use; /* owned; NULL: no role of this node has an address */
	struct remote remote;
	struct tickler *tickler;           /* owned; NULL: no address of this node has `tickle` */
	struct journal_tail *journal_tail; /* owned */
	struct control *control;           /* owned */
	struct control *readers;           /* owned; NULL: this host has no group for them */
	struct dispatcher dispatcher;
	struct cleanup_remains remains; /* found at the start, of roles without a kept claim */
	struct error unadopted; /* a leftover whose role has no room here; CODE_OK: there is none */
	struct retire retire;
	cJSON *file; /* owned: facts_config of the file; NULL: `config` has no retired roles */
};

/* Once this is true, the runner and the journal must not be used. */
static inline bool is_closing(const struct daemon *daemon)
{
	return uv_is_closing((const uv_handle_t *)&daemon->prepare) != 0;
}

/* --- effects.c */

/* Applies daemon->effects. Never steps the member: results come back later, as events. */
void effects_apply(struct daemon *daemon);
/* After EVENT_PENALTY, with the penalty before it: reports the end of one that an earlier worker
 * has reported. */
void effects_note_penalty(struct daemon *daemon, uint8_t role, uint16_t before);
/* Before the loop sleeps: sends a heartbeat that was held back for an imminent change. */
void effects_send(struct daemon *daemon);
/* For the renewer: sends a heartbeat without reports, using `page` as scratch space. */
void effects_send_bare(void *daemon, struct heartbeat *page);
/* After effects_send: prepares the start of the roles for which votes have just been requested. */
void effects_prepare(struct daemon *daemon);
/* Looks for faults of this host and its networks, a few times a second at most. The loop turns with
 * every heartbeat, so this needs no timer. */
void effects_observe(struct daemon *daemon);
/* Last before the loop sleeps, and urgently when it has ended. The writers of log and journal are
 * held back from the first effect until then, so that they delay no address or heartbeat. */
void effects_wake_writers(struct daemon *daemon, bool is_urgent);

/* --- events.c; `context` is the daemon */

/* Timestamps the event, steps the member and applies the effects. Not reentrant. */
void events_step(struct daemon *daemon, struct event event);
/* While the daemon is being opened this only records the reason; the first report of the resources
 * passes it to the member. */
fitness_hook events_fitness;
/* Tells the runner which roles are wanted, and where they are. */
void events_demand(struct daemon *daemon);
/* Reports the maintenance of adopted roles. Must precede any event that could move them. */
void events_resume_maintenance(struct daemon *daemon);
/* Reports which roles the packet gate silences, if that has changed. Must precede the first
 * page. */
void events_gates(void *context);
/* Reports whether the disk and the passive witness accept writes, and whether there is a guard. */
void events_writes(void *context);

struct store_hooks events_store_hooks(struct daemon *daemon);
struct runner_callbacks events_runner_hooks(struct daemon *daemon);
/* Starts the timer for the member's deadlines. */
enum code events_open(struct daemon *daemon, struct error *error);
void events_close(struct daemon *daemon);
/* Each opens a part whose callbacks become events. */
enum code events_open_net(struct daemon *daemon, struct error *error);
enum code events_open_renewer(struct daemon *daemon, struct error *error);
enum code events_open_self_fencing(struct daemon *daemon, struct error *error);
enum code events_open_copies(struct daemon *daemon, struct error *error);
enum code events_open_fencer(struct daemon *daemon, struct error *error);

/* --- wiring.c */

enum wiring_phase { BEFORE_MEMBER, BEFORE_RUNNER, AFTER_RUNNER };

/* Opens the parts of one phase, up to the first that fails. */
enum code wiring_open(struct daemon *daemon, enum wiring_phase phase, struct error *error);
/* Closes every part that is open, and then the loop. Blocks until writes under way have ended. */
void wiring_close(struct daemon *daemon);
