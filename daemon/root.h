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
#include "daemon/fence/fencer.h"
#include "daemon/fence/unfencer.h"
#include "daemon/host_role.h"
#include "daemon/io/log.h"
#include "daemon/leases.h"
#include "daemon/net.h"
#include "daemon/observe/hosts.h"
#include "daemon/observe/match/matcher.h"
#include "daemon/observe/notify/notifier.h"
#include "daemon/observe/recorder/recorder.h"
#include "daemon/observe/remote.h"
#include "daemon/platform/wakeup.h"
#include "daemon/resource/runner.h"
#include "daemon/self_fencing/self_fencing.h"
#include "daemon/state/rehearsals.h"
#include "daemon/state/store.h"
#include "daemon/witness/witness.h"
#include "daemon/worker/address_use.h"
#include "daemon/worker/guard_link.h"
#include "daemon/worker/realtime.h"
#include "daemon/worker/reannounce.h"
#include "daemon/worker/refused_log.h"
#include "daemon/worker/resource_news.h"
#include "daemon/worker/retire.h"
#include "daemon/worker/run_directory.h"
#include "daemon/worker/self_check.h"
#include "daemon/worker/shutdown.h"
#include "daemon/worker/standby.h"
#include "daemon/worker/strays.h"
#include "proto/member.h"
#include "proto/state/effect.h"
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
