/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The root object of the worker process. Only worker.c, wiring.c, events.c, effects.c and
 * conditions.c include it; every other part gets settings and hooks.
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
 *   │  ├─ causes, cause_log    why each role changed
 *   │  ├─ matcher              what should be the same on all nodes of a role
 *   │  ├─ hosts                wall clocks and versions of the members
 *   │  ├─ yield_record         the roles that the previous worker left to other nodes
 *   │  ├─ bulletin             what members post about themselves beside their votes
 *   │  ├─ activities           how far this node has come with each role
 *   │  ├─ mtu_prober           whether the networks carry long datagrams
 *   │  ├─ copies               of replicated data
 *   │  ├─ runner               the resources
 *   │  ├─ fencer               switches other nodes off
 *   │  ├─ unfencer             gives this node access to its storage
 *   │  ├─ rehearsals           when each role was last on all of its nodes
 *   │  ├─ suspension           keeps `maintenance --cluster` across a reboot
 *   │  ├─ notifier             runs the commands of `notify`
 *   │  ├─ states               and those of `notify_state`
 *   │  ├─ self_check           what `check` finds here now
 *   │  ├─ disks                whether the file systems of the roles work
 *   │  ├─ standby              watches and stops what other nodes own; whether it is installed
 *   │  ├─ address_use          whether the addresses of roles that are down are free
 *   │  ├─ client_watch         whether clients can reach this node, and the owners
 *   │  ├─ remote               questions to other members, and answers to theirs
 *   │  ├─ tickler              the connections of addresses, for their next owner
 *   │  └─ control              the socket for commands; dispatcher answers what comes in
 *
 * wiring.c has the order of opening and closing. Only the loop's thread touches any of it, or the
 * renewer's in its place; the threads that write files see only their own buffers.
 */
#pragma once

#include <stdint.h>
#include <uv.h>

#include "config/config.h"
#include "daemon/child/sweeper.h"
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
#include "daemon/journal/cause_log.h"
#include "daemon/journal/recorder/recorder.h"
#include "daemon/notify/notifier.h"
#include "daemon/notify/states.h"
#include "daemon/peers/bulletin.h"
#include "daemon/peers/mtu_prober.h"
#include "daemon/peers/remote.h"
#include "daemon/peers/resource_reports.h"
#include "daemon/peers/udp/net.h"
#include "daemon/platform/loop.h"
#include "daemon/readiness/disks/watcher.h"
#include "daemon/readiness/host_role.h"
#include "daemon/readiness/hosts.h"
#include "daemon/readiness/match/matcher.h"
#include "daemon/readiness/self_check.h"
#include "daemon/readiness/yield_record.h"
#include "daemon/replica/copies.h"
#include "daemon/resource/address/address_use.h"
#include "daemon/resource/address/client_watch.h"
#include "daemon/resource/address/tickle.h"
#include "daemon/resource/engine/reannounce.h"
#include "daemon/resource/engine/runner.h"
#include "daemon/resource/standby/standby.h"
#include "daemon/resource/standby/strays.h"
#include "daemon/state/rehearsals.h"
#include "daemon/state/store.h"
#include "daemon/state/suspension.h"
#include "daemon/status/first_finding.h"
#include "daemon/status/progress.h"
#include "daemon/vote_store/passive.h"
#include "daemon/worker/realtime.h"
#include "daemon/worker/refused_log.h"
#include "daemon/worker/renewer.h"
#include "daemon/worker/retire.h"
#include "daemon/worker/shutdown.h"
#include "daemon/worker/worker.h"
#include "proto/base/error.h"
#include "proto/cause/planned.h"
#include "proto/member.h"
#include "proto/state/effect.h"
#include "proto/state/event.h"
#include "proto/wire/admission.h"

struct daemon {
	const struct daemon_settings *settings; /* borrowed only during daemon_open */
	struct config config;
	struct secret_key *secret; /* owned, in locked memory */
	const char *state_dir;     /* borrowed from the command line */
	const char *run_dir;       /* borrowed from the command line */
	const char *refusal;       /* why the edited configuration was refused, or NULL */
	struct log *log;           /* owned */

	struct member member;
	struct admission admission;
	struct statement statement;
	struct effects effects; /* the effects of the current step */
	bool stepping;
	/* lease ends or pages are being published; the renewer must not interrupt that */
	bool is_publishing;
	bool needs_minute;
	bool has_everywhere; /* some resources run everywhere, without a lease */
	bool owes_pages;     /* a heartbeat is due but not sent yet; see effects.c */
	bool has_more_pages; /* the datagram being read has more pages */
	/* votes were requested for a role whose start is not prepared yet; see effects_prepare */
	bool owes_preparing;
	/* the roles that other members are releasing, one bit for each */
	uint64_t released_by_peers;
	struct heartbeat page; /* scratch space for the heartbeat page being received or sent */
	/* scratch space for the state snapshot that is passed to the store */
	struct durable durable;
	struct host_role roles[ROLES_MAX];
	struct leases leases; /* the member's leases, as of its last step */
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
		bool has_started; /* a role has started while the writers were deferred */
		uv_timer_t timer;
	} writers;           /* holds back the log and journal writers; see effects.c */
	struct instant rang; /* when wakeup last fired */
	struct reannounce reannounce;
	struct guard_link guard_link;
	struct run_directory run_directory;
	struct sweeper sweeper;
	struct shutdown shutdown;
	struct refused_log refused_log;
	struct realtime realtime;
	struct strays strays;
	struct bulletin bulletin;
	struct resource_reports resource_reports;
	struct activities activities;
	struct planned planned;
	struct causes causes;
	struct cause_log cause_log;
	struct net *net;                 /* owned */
	uint64_t reserved_write;         /* the result of member_use_reserve */
	struct store *store;             /* owned */
	struct passive_witness *witness; /* owned; NULL if there is no passive witness */
	struct recorder *recorder;       /* owned; NULL if recording is off */
	struct matcher *matcher;         /* owned; NULL if nothing is compared between nodes */
	struct hosts hosts;
	struct yield_record yield_record;
	struct first_finding finding;
	struct condition fault; /* the worst fault that only this member observes */
	struct mtu_prober mtu_prober;
	struct instant finding_at; /* when the status is next evaluated for the other members */
	struct instant observe_at; /* when effects_observe next checks for faults */
	struct copies *copies;     /* owned; NULL if this node has no replicated data */
	struct runner *runner;     /* owned */
	struct fencer fencer;
	struct unfencer *unfencer; /* owned; NULL if this node has no fence agent */
	struct rehearsals rehearsals;
	struct suspension suspension;
	struct journal *journal; /* owned */
	struct command_log command_log;
	struct notifier *notifier; /* owned; NULL if no `notify` command is configured */
	struct states *states;     /* NULL if no role of this node has notify_state */
	struct self_check self_check;
	struct disk_watcher *disks; /* owned; NULL if no role of this node names a path */
	struct standby *standby;
	struct address_use *address_use;   /* owned; NULL if no role of this node has an address */
	struct client_watch *client_watch; /* likewise */
	struct remote remote;
	struct tickler *tickler;           /* owned; NULL if no address of this node has `tickle` */
	struct journal_tail *journal_tail; /* owned */
	struct control *control;           /* owned */
	/* the read-only control socket; owned; NULL if this host has no group for readers */
	struct control *readers;
	struct dispatcher dispatcher;
	/* the roles that had orphans at startup, but no kept claim */
	struct cleanup_remains remains;
	/* describes an orphan whose role is not in the configuration; CODE_OK if there is none */
	struct error unadopted;
	struct retire retire;
	/* facts_config of the configuration file; owned; NULL if `config` has no retired roles */
	cJSON *file;
};

/* Returns whether the daemon is being closed, after which the runner and the journal must not be
 * used. */
static inline bool is_closing(const struct daemon *daemon)
{
	return uv_is_closing((const uv_handle_t *)&daemon->prepare) != 0;
}

/* --- effects.c */

/* Prepares the records of why roles change. Must follow the journal, and precede the first step. */
enum code effects_open_causes(struct daemon *daemon, struct error *error);
/* Applies daemon->effects. Never steps the member: results come back later, as events. */
void effects_apply(struct daemon *daemon);
/* Reports the end of a penalty that an earlier worker had reported. Called after EVENT_PENALTY;
 * `before` is the role's penalty before that event. */
void effects_note_penalty(struct daemon *daemon, uint8_t role, uint16_t before);
/* Sends a heartbeat that was held back for an imminent change. Called before the event loop
 * sleeps. */
void effects_send(struct daemon *daemon);
/* Sends a heartbeat without reports on behalf of the renewer, using `page` as scratch space. */
void effects_send_bare(void *daemon, struct heartbeat *page);
/* Prepares the start of the roles for which votes have just been requested. Called after
 * effects_send. */
void effects_prepare(struct daemon *daemon);
/* Checks for faults of this host and its networks, at most a few times a second. The event loop
 * wakes up for every heartbeat, so this needs no timer. */
void effects_observe(struct daemon *daemon);
/* Lets the log and journal writers run again. They are held back from a step's first effect on, so
 * that they delay no address or heartbeat. Called last before the event loop sleeps, and with
 * `is_urgent` when the loop has ended. */
void effects_wake_writers(struct daemon *daemon, bool is_urgent);

/* --- watches.c */

enum code watches_open_networks(struct daemon *daemon, struct error *error);
void watches_close_networks(struct daemon *daemon);
enum code watches_open_disks(struct daemon *daemon, struct error *error);

/* --- events.c; `context` is the daemon */

/* Timestamps the event, steps the member and applies the effects. Not reentrant. */
void events_step(struct daemon *daemon, struct event event);
/* Raises or ends a condition of a role, and reports the effect to the member. During daemon_open it
 * only records the condition, which the resources' first report then passes on. */
void events_condition(void *context, uint8_t role, const struct condition *condition);
/* Does the same for a condition with the effect of its row. */
fitness_hook events_fitness;
/* Tells the runner which roles are wanted, and which node owns them. */
void events_demand(struct daemon *daemon);
/* Reports the maintenance of adopted roles to the member. Must precede any event that could move
 * those roles. */
void events_resume_maintenance(struct daemon *daemon);
/* Tells the member which roles the packet gate silences, if that has changed. Must precede the
 * first heartbeat. */
void events_gates(void *context);
/* Tells the member whether the disk and the passive witness accept writes, and whether there is a
 * guard. */
void events_writes(void *context);

struct store_hooks events_store_hooks(struct daemon *daemon);
struct runner_callbacks events_runner_hooks(struct daemon *daemon);
/* Starts the timer for the member's deadlines. */
enum code events_open(struct daemon *daemon, struct error *error);
void events_close(struct daemon *daemon);
/* Each of these functions opens a part of the worker whose callbacks become events. */
enum code events_open_net(struct daemon *daemon, struct error *error);
enum code events_open_renewer(struct daemon *daemon, struct error *error);
enum code events_open_self_fencing(struct daemon *daemon, struct error *error);
enum code events_open_copies(struct daemon *daemon, struct error *error);
enum code events_open_fencer(struct daemon *daemon, struct error *error);

/* --- conditions.c; the first two return whether the member has to be told */

bool conditions_store(struct daemon *daemon, uint8_t role, const struct condition *condition);
/* Decides whether the predictions bar this node now. */
bool conditions_weigh(struct daemon *daemon, uint8_t role);
/* Posts all conditions in the bulletin. Called for each heartbeat. */
void conditions_post(struct daemon *daemon, struct instant now);
/* Passes the paths of a role's replicated data to the disk watcher; `context` is the daemon. */
void conditions_learn_disks(void *context, uint8_t role, const struct disk_paths *paths);

/* --- wiring.c */

enum wiring_phase { BEFORE_MEMBER, BEFORE_RUNNER, AFTER_RUNNER };

/* Opens the worker's parts that belong to one phase. Stops at the first failure. */
enum code wiring_open(struct daemon *daemon, enum wiring_phase phase, struct error *error);
/* Closes every open part of the worker, and then the event loop. Blocks until pending writes have
 * finished. */
void wiring_close(struct daemon *daemon);
