/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The library that the PostgreSQL driver loads into its server through LD_PRELOAD.
 *
 * A module of PostgreSQL needs a build for each major version. This library needs only one, and no
 * server headers: it uses the few names below, which versions 15 to 18 export with the same types.
 * They are weak, so that the library does nothing in another program, such as a wrapper script.
 * Each process of the server has one thread, and hooks take no context, so the state is static.
 */
#pragma once

#include <signal.h>
#include <stddef.h>
#include <stdint.h>

/* Values of PostgreSQL's enumerations and macros. */
enum {
	PG_WARNING = 19,
	PG_ERROR = 21,
	PG_FATAL = 22,
	PG_PRE_COMMIT = 5,
	PG_PRE_PREPARE = 7,
	PG_SET_BY_SUPERUSER = 5,
	PG_SET_IN_SESSION = 13,
	PG_SET_FOR_GOOD = 0,
	PG_SET_LOCAL = 1,
	PG_RIGHT_TO_ALTER_SYSTEM = 1 << 13,
	PG_AFTER_CREATION = 0,
	PG_RELATIONS = 1259,
	PG_TABLE = 'r',
	PG_SEQUENCE = 'S',
	PG_UNLOGGED = 'u',
};

/* The beginning of ErrorData. */
struct pg_report {
	int level;
	bool goes_to_log, goes_to_client, hides_statement, hides_context;
	const char *file;
	int line;
	const char *function;
};

/* The beginning of Port. */
struct pg_client {
	int socket;
};

typedef void pg_object_hook(int access, unsigned catalog, unsigned object, int column, void *more);
typedef void pg_report_hook(struct pg_report *report);
typedef void pg_setting_hook(int access, unsigned catalog, const char *name, int right, void *more);
typedef void pg_utility_hook(void *statement, const char *text, bool is_read_only, int context,
                             void *parameters, void *environment, void *receiver, void *result);

#define PG_EXPORT extern __attribute__((weak, visibility("default")))

PG_EXPORT bool IsUnderPostmaster;
PG_EXPORT int MyProcPid, MyBackendType, PostPortNumber, max_wal_senders;
PG_EXPORT int64_t MyStartTime;
PG_EXPORT uint16_t replorigin_session_origin;
PG_EXPORT uint64_t XactLastRecEnd;
PG_EXPORT volatile uint32_t InterruptHoldoffCount;
PG_EXPORT char *application_name, *DataDir;
PG_EXPORT struct pg_client *MyProcPort;
PG_EXPORT volatile sig_atomic_t InterruptPending, ProcDiePending, QueryCancelPending;
PG_EXPORT pg_report_hook *emit_log_hook;
PG_EXPORT pg_object_hook *object_access_hook;
PG_EXPORT pg_setting_hook *object_access_hook_str;
PG_EXPORT pg_utility_hook *ProcessUtility_hook;

PG_EXPORT pg_utility_hook standard_ProcessUtility;
PG_EXPORT void CommandCounterIncrement(void);
PG_EXPORT int CreateCommandTag(void *statement);
PG_EXPORT const char *GetBackendTypeDesc(int type);
PG_EXPORT const char *GetCommandTagName(int tag);
PG_EXPORT const char *GetConfigOption(const char *name, bool may_lack, bool checks_rights);
PG_EXPORT uint64_t GetFlushRecPtr(uint32_t *timeline);
PG_EXPORT uint32_t GetTopTransactionIdIfAny(void);
PG_EXPORT void ProcessInterrupts(void);
PG_EXPORT void RegisterXactCallback(void (*callback)(int event, void *context), void *context);
PG_EXPORT void SyncRepCleanupAtProcExit(void);
PG_EXPORT void SyncRepWaitForLSN(uint64_t position, bool is_commit);
PG_EXPORT void errfinish(const char *file, int line, const char *function);
PG_EXPORT int errmsg_internal(const char *format, ...);
PG_EXPORT bool errstart(int level, const char *domain);
PG_EXPORT char *get_rel_name(unsigned relation);
PG_EXPORT char get_rel_persistence(unsigned relation);
PG_EXPORT char get_rel_relkind(unsigned relation);
PG_EXPORT void pg_usleep(long microseconds);
PG_EXPORT int set_config_option(const char *name, const char *value, int context, int source,
                                int action, bool changes, int level, bool is_reload);

/* Reports "failoverd: SUBJECT TEXT" as the server reports its own messages. Does not return for
 * PG_ERROR and PG_FATAL. */
static inline void shim_report(int level, const char *subject, const char *text)
{
	if (errstart(level, NULL)) {
		(void)errmsg_internal("failoverd: %s %s", subject, text);
		errfinish("failoverd", 0, __func__);
	}
}

/* Installs the hooks of commits.c. Call it once, in the postmaster, after it has loaded its
 * modules. `may_be_async` leaves a low synchronous_commit in force. */
void commits_protect(bool may_be_async);

/* Ends a starting postmaster whose settings could let a commit pass without the replicas. */
void settings_verify(void);

/* Installs the hooks of unlogged.c, unless the loss is accepted. Call it after commits_protect. */
void unlogged_refuse(void);
