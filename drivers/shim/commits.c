/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Keeps the server from acknowledging a commit that its synchronous replicas lack.
 *
 * PostgreSQL ends the wait for them at a cancel, with a warning and success. The hook for that
 * warning waits on. Ending the session would not be enough: the rows would become visible, and a
 * client that repeats its INSERT ... ON CONFLICT DO NOTHING would get success without any wait.
 *
 * A subscription acknowledges too, to its publisher, which then never sends those rows again.
 */
#include "shim.h"

#include <dlfcn.h>
#include <string.h>
#include <strings.h>
#include <sys/socket.h>

/* A client that has cancelled keeps its connection for a second, in which a healthy replica
 * confirms the commit. */
enum { POLLS = 100, POLL_US = 10000 };

static enum { NOT_WAITING, WAITING, INTERRUPTED } wait_state;
static bool allows_async;
static pg_report_hook *next_report_hook;
static pg_setting_hook *next_setting_hook;
static pg_utility_hook *next_utility_hook;

/* This replaces the function of libpq. */
#pragma GCC visibility push(default)
int shim_put_copy_data(void *connection, const char *bytes, int count) __asm__("PQputCopyData");
#pragma GCC visibility pop

/* Returns whether the replicas have confirmed the WAL up to `position`. Unless `may_block`, a
 * pretended cancel makes the server return at once. */
static bool is_confirmed(uint64_t position, bool may_block)
{
	const bool is_commit = position == XactLastRecEnd; /* remote_apply waits only for commits */

	SyncRepCleanupAtProcExit(); /* this only leaves the queue of waiting processes */
	wait_state = WAITING;
	QueryCancelPending = !may_block;
	SyncRepWaitForLSN(position, is_commit);
	QueryCancelPending = false;
	return wait_state == WAITING && !ProcDiePending;
}

/* Returns early only if the process is about to end. */
static void wait_until_confirmed(uint64_t position)
{
	while (!ProcDiePending && !is_confirmed(position, true))
		continue;
}

/* An error would tell the client that the transaction was rolled back. Only the loss of the
 * connection means that the outcome is unknown. */
static void hang_up(void)
{
	shim_report(PG_WARNING, "the connection is closed,",
	            "because no replica has confirmed the commit yet; its outcome is unknown");
	if (MyProcPort != NULL)
		(void)shutdown(MyProcPort->socket, SHUT_RDWR);
}

static void finish_wait(void)
{
	for (int i = 0; i < POLLS && !ProcDiePending; i++) {
		if (is_confirmed(XactLastRecEnd, false))
			return;
		pg_usleep(POLL_US);
	}
	hang_up();
	wait_until_confirmed(XactLastRecEnd);
	ProcDiePending = InterruptPending = true;
}

static void on_report(struct pg_report *report)
{
	if (report->level != PG_WARNING || report->function == NULL ||
	    strcmp(report->function, "SyncRepWaitForLSN") != 0) {
		if (next_report_hook != NULL)
			next_report_hook(report);
		return;
	}
	report->goes_to_log = report->goes_to_client = false;
	if (wait_state != NOT_WAITING) {
		wait_state = INTERRUPTED;
		return;
	}
	finish_wait();
	wait_state = NOT_WAITING;
}

static bool is_one_of(const char *text, const char *const words[])
{
	for (; *words != NULL; words++)
		if (strcasecmp(text, *words) == 0)
			return true;
	return false;
}

/* Gives a setting `value`, if it has one of the values `unsafe`. */
static void override(const char *name, const char *const unsafe[], const char *value, int scope)
{
	if (is_one_of(GetConfigOption(name, false, false), unsafe))
		(void)set_config_option(name, value, PG_SET_BY_SUPERUSER, PG_SET_IN_SESSION, scope,
		                        true, PG_ERROR, false);
}

/* The driver and autovacuum have to work while no replica does, and write no data of users. */
static bool may_commit_alone(void)
{
	return allows_async ||
	       (application_name != NULL && strcmp(application_name, "failoverd driver") == 0) ||
	       strcmp(GetBackendTypeDesc(MyBackendType), "autovacuum worker") == 0;
}

/* `scope` says how long the changed settings last. */
static void prepare_wait(int scope)
{
	/* The server calls no hook for a warning that it would not log. */
	static const char *const silent[] = {"error", "log", "fatal", "panic", NULL};
	static const char *const async[] = {"off", "local", "remote_write", NULL};

	override("log_min_messages", silent, "warning", scope);
	if (!may_commit_alone())
		override("synchronous_commit", async, "on", scope);
}

static void on_transaction(int event, void *context)
{
	(void)context;
	if ((event == PG_PRE_COMMIT || event == PG_PRE_PREPARE) && GetTopTransactionIdIfAny() != 0)
		prepare_wait(PG_SET_LOCAL);
}

static void on_utility(void *statement, const char *text, bool is_read_only, int context,
                       void *parameters, void *environment, void *receiver, void *result)
{
	/* These wait before their own transaction ends. */
	static const char *const waiting[] = {"COMMIT PREPARED", "ROLLBACK PREPARED", NULL};

	if (is_one_of(GetCommandTagName(CreateCommandTag(statement)), waiting))
		prepare_wait(PG_SET_LOCAL);
	next_utility_hook(statement, text, is_read_only, context, parameters, environment, receiver,
	                  result);
}

/* A subscription's worker reports its progress through this function. It counts every local commit,
 * also one whose wait has ended with an earlier worker, a parallel worker or the server. So the
 * report waits until the replicas have all WAL. Only such workers have an origin and a stream. */
int shim_put_copy_data(void *connection, const char *bytes, int count)
{
	int (*next)(void *, const char *, int);

	if (&replorigin_session_origin != NULL && replorigin_session_origin != 0) {
		prepare_wait(PG_SET_FOR_GOOD); /* there may be no transaction */
		InterruptHoldoffCount++;
		wait_until_confirmed(GetFlushRecPtr(NULL));
		wait_state = NOT_WAITING;
		InterruptHoldoffCount--;
		if (ProcDiePending) {
			ProcessInterrupts(); /* this exits, unless interrupts are held off */
			return -1;
		}
	}
	*(void **)&next = dlsym(RTLD_NEXT, "PQputCopyData");
	return next(connection, bytes, count);
}

/* The name is NULL for ALTER SYSTEM RESET ALL. The server has not changed its file yet. */
static void on_setting(int access, unsigned catalog, const char *name, int right, void *more)
{
	static const char *const owned[] = {"synchronous_standby_names",
	                                    "synchronized_standby_slots", NULL};

	if (right == PG_RIGHT_TO_ALTER_SYSTEM && (name == NULL || is_one_of(name, owned)))
		shim_report(PG_ERROR, name != NULL ? name : "synchronous_standby_names",
		            "cannot be changed, because a takeover could then lose commits; "
		            "see min_copies in failoverd-replication(7)");
	if (next_setting_hook != NULL)
		next_setting_hook(access, catalog, name, right, more);
}

void commits_protect(bool may_be_async)
{
	allows_async = may_be_async;
	next_report_hook = emit_log_hook;
	emit_log_hook = on_report;
	next_setting_hook = object_access_hook_str;
	object_access_hook_str = on_setting;
	next_utility_hook =
	    ProcessUtility_hook != NULL ? ProcessUtility_hook : standard_ProcessUtility;
	ProcessUtility_hook = on_utility;
	RegisterXactCallback(on_transaction, NULL);
}
