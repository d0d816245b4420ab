/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Starting, stopping and watching one service through the host's service manager. Nothing here
 * logs.
 *
 * Functions that take a `manager` wait for the manager without a limit: they are for
 * helper processes, never for the daemon.
 */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "daemon/platform/child.h"
#include "proto/base/clock.h"
#include "proto/base/error.h"

enum { SERVICE_TEXT_BYTES = 200, SERVICE_ID_BYTES = 256 };

/* Stands for any longer or infinite timeout of a service. */
static const struct span SERVICE_TIMEOUT_MAX = {24 * 3600 * 1000000000LL};

/* How long a service may be down after what looks like a manual stop, unless restart_grace is set.
 * It is short where the service manager cannot distinguish a manual stop from a service that gave
 * up. */
extern const struct span SERVICE_DOWN_GRACE;

/* The name that this host uses for a configured unit. All service functions accept either name. */
struct service_title {
	char text[SERVICE_ID_BYTES];
};
struct service_title service_title(const char *unit);

enum service_state {
	SERVICE_ABSENT,    /* no service of that name can be started on this host */
	SERVICE_DOWN,      /* the service is not running, and no start is pending */
	SERVICE_FAILED,    /* the service is not running, because it or its start failed */
	SERVICE_RETURNING, /* the service ended, and the manager is about to restart it */
	SERVICE_STARTING,
	/* the manager considers the service up, but its program is not running yet */
	SERVICE_LAUNCHED,
	SERVICE_UP,
	/* The service is paused, or its processes are suspended. A start resumes it, and a stop
	 * stops it. */
	SERVICE_FROZEN,
	SERVICE_STOPPING,
};

/* What the manager knows about the stop command of a service whose last run has ended. */
enum stop_record {
	STOP_SETTLED, /* the command has run, or there is none, or the run has not ended */
	STOP_SKIPPED,
	/* The command was skipped because the service's program has failed to start, and no other
	 * command has started anything. It may fail just because it finds no program. */
	STOP_SKIPPED_EARLY,
	STOP_FORGOTTEN, /* nothing shows whether the command has run */
};

struct service_view {
	enum service_state state;
	/* Since the service was last up, the manager was asked to stop or restart it, or it was
	 * paused. */
	bool is_ordered;
	bool is_paused; /* the service is paused, or is changing between paused and running */
	/* Processes of the service are running, even if the manager considers it down. */
	bool has_processes;
	/* The service's state and the reason: "failed: its main process was killed by signal 9". */
	char text[SERVICE_TEXT_BYTES];
	/* Why the service would outlive guard and worker, on a system where it should not; else
	 * empty. */
	char warning[SERVICE_TEXT_BYTES];
	char name[SERVICE_ID_BYTES]; /* the service's real name, not an alias */
	bool is_outdated; /* the manager has not read the service's files since they changed */

	/* For a timer, socket or path, the unit that runs its jobs; else empty. The processes and
	 * the need for a stop command in this view are those of that unit. */
	char triggered[SERVICE_ID_BYTES];
	const char *defect; /* if the unit cannot be a resource, a static text that says why */
	/* The unit lacks its reservation (service_reserve.h), without which it must not start. */
	bool is_unreserved;
	bool catches_up; /* a start of the timer runs a job that this host has missed */
	bool is_barred;  /* a condition has prevented the last start */

	bool has_stop_command; /* the manager runs commands to stop the service */
	/* By the service's definition, only a stop command ends its work; killing does not. */
	bool needs_stop_command;
	bool abandons_container; /* the service starts a container, and has no command to stop it */
	/* The manager has lost the service's definition, and with it any stop command, while the
	 * service was up. */
	bool has_lost_commands;
	bool is_reloading; /* the manager skips the stop command if a reload is interrupted */
	/* If the service's last run has ended and its stop command failed, was killed or was
	 * skipped, a static text that says which. Otherwise NULL. */
	const char *stop_failure;
	enum stop_record stop_record;
	/* the service's last run has failed, and was not reset before the first check */
	bool has_failed;
	int64_t main_pid; /* the service's main process; 0 if there is none or it is unknown */
	/* The service's own timeouts, without extensions; 0 if it has no usable timeout. */
	struct span start_timeout, stop_timeout;
};

enum service_order {
	ORDER_START, /* starts the service, ignoring its start limit */
	ORDER_STOP,
	/* Reloads the service. CODE_OK means that the reload succeeded, and CODE_UNSUPPORTED that
	 * the service cannot reload. */
	ORDER_RELOAD,
	ORDER_RESET, /* makes the manager forget that the service failed */
	/* Runs the stop commands of a service that is down. CODE_OK means that they succeeded, and
	 * CODE_INVALID that they failed. */
	ORDER_STOP_COMMANDS,
	/* The same for a service that has not run since the boot. It includes the commands that
	 * follow a stop, and waits for the services that this one is ordered after. */
	ORDER_SWEEP,
};

struct service_manager;

/*
 * Connects to the service manager, for the service of this name. Returns CODE_SYSTEM if the manager
 * cannot be reached, and CODE_INVALID if the name is not a valid service name.
 */
enum code service_manager_open(struct service_manager **manager, const char *name,
                               struct error *error);
/* Closes the connection, and cancels a request that has not begun yet, as the exit of this process
 * also does. Accepts NULL. */
void service_manager_close(struct service_manager *manager);

/* Declares that the service is not this daemon's. From now on service_query does not tie the
 * service's processes to the daemon, on a system where it otherwise does. A request to start the
 * service undoes this. */
void service_spare(struct service_manager *manager);
enum code service_query(struct service_manager *manager, struct service_view *view,
                        struct error *error);
/* Asks the manager to start, stop, reload or reset the service, and waits until that is complete,
 * which may take long. Completion proves nothing about the service's state: check it with
 * service_query. Returns CODE_DENIED, with a remedy in the error, if this user may not make the
 * request. */
enum code service_order(struct service_manager *manager, enum service_order order,
                        struct error *error);
/* Sets the parameters for each later start of the service; the list is borrowed and
 * NULL-terminated. Returns false if the service cannot be given parameters. */
bool service_set_parameters(struct service_manager *manager, const char *const *parameters);
/* After service_watch_jobs, `busy` is called about this often during each service_order, for as
 * long as the manager answers and the service is within its own timeouts, extensions included.
 * `busy` is also called as soon as a stop has begun. */
enum { SERVICE_BUSY_MS = 5000 };
void service_watch_jobs(struct service_manager *manager, void (*busy)(void *context),
                        void *context);
/* Checks whether this user may control the service, without doing so. If not, returns CODE_DENIED
 * with a remedy in the error. */
enum code service_may_order(struct service_manager *manager, struct error *error);
/* Finds the user who is stopping or restarting the service now; empty if unknown. For messages
 * only. Blocks for milliseconds. */
void service_find_requester(const char *name, char *user, size_t size);
/* Waits until the service may have changed since the last service_query, or at most `limit`. */
void service_wait(struct service_manager *manager, struct span limit);

/* The effects of one service's dependency on another service, as a bit set. */
enum {
	LINK_STARTS = 1 << 0, /* starts the other service, at once or later */
	/* starts the other service on an event, such as a connection or a time */
	LINK_TRIGGERS = 1 << 1,
	LINK_STOPS_WITH = 1 << 2, /* stops when the other service is stopped */
	LINK_CONFLICTS = 1 << 3,  /* stops the other service by starting */
	/* is started by the other service; never combined with other effects */
	LINK_STARTED_BY = 1 << 4,
};

struct service_link_sink {
	/* Receives a dependency. `word` is the manager's name for it, a static string. */
	void (*found)(void *context, const char *other, unsigned effects, const char *word);
	void *context;
};

struct service_traits {
	bool is_automatic;   /* the service runs without being started by another service */
	bool is_mount;       /* starting the service mounts a file system */
	bool ends_by_itself; /* the service runs once, or only while another service needs it */
	bool runs_nothing;   /* the service only groups other services, or is masked or absent */
};

/* Reports the direct dependencies of `name`, which may be any service or other unit of the host.
 * Dependencies on the stages of the boot are left out. Returns CODE_SYSTEM if the manager does not
 * answer. */
enum code service_links(struct service_manager *manager, const char *name,
                        const struct service_link_sink *sink, struct service_traits *traits,
                        struct error *error);

/* The unit that service_outlast_daemon starts, on hosts where starting it needs a separate
 * permission. */
#define SERVICE_ORDER_FORMAT "failoverd-order@%s.target"
/* Makes a shutdown of the host leave the service running until the daemon stops it or has exited.
 * With `is_trial`, only checks whether that would work. Returns CODE_DENIED if this user may not do
 * it. Each error says what would help. */
enum code service_outlast_daemon(struct service_manager *manager, bool is_trial,
                                 struct error *error);

/*
 * Kills every process of the service that can be found, without the manager; the guard does this
 * when a lease expires. Blocks for about ten milliseconds at most, and needs no memory for what it
 * finds at once. Returns true if no process is left. The manager may restart the service until it
 * is asked to stop it, so repeat the call until then. `name` must not be an alias. Stop commands,
 * as identified by `mark`, are spared but count as processes: they may be the only way to end the
 * service's work. `error`, which may be NULL, is set only if the system refused a call.
 */
bool service_try_kill(const char *name, struct service_mark mark, struct error *error);
/* Whether no process of the service runs. */
bool service_is_empty(const char *name);
/* Returns false if only a stop request can stop the service: it is a mount, or its process is
 * protected or does other work too. */
bool service_can_be_killed(const char *name);
