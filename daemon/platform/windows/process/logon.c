/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Keeps a token and an environment for each account. A struct user is copied and never closed, so
 * tokens and environments belong to the process.
 */
#include "daemon/platform/windows/process/logon.h"

#include <assert.h>
#include <stdio.h>
#include <string.h>

#include "daemon/platform/windows/process/kept_logons.h"
#include "daemon/platform/windows/process/lsa.h"
#include "daemon/platform/windows/process/users.h"
#include "daemon/platform/windows/system.h"

enum { LOGONS_MAX = 256 };

const char *platform_common_account(void)
{
	return "failoverd-services";
}

const char *platform_fence_account(void)
{
	return "failoverd-fence";
}

/* NetworkService authenticates to a file share as the computer; a local account would have no
 * access to a share. */
const char *platform_store_account(void)
{
	return "NetworkService";
}

/* Windows gives LocalService the right to log on as a service, and no policy can withdraw that. */
const char *platform_spare_account(void)
{
	return "LocalService";
}

const char *platform_elevation_advice(void)
{
	return "run this in a console that was opened with \"Run as administrator\"";
}

bool logon_add_accounts(void)
{
	return lsa_add(platform_common_account()) && lsa_add(platform_fence_account());
}

struct logons {
	SRWLOCK lock; /* never held across a call that blocks */
	unsigned count;
	struct {
		DWORD sid[SECURITY_MAX_SID_SIZE / sizeof(DWORD)];
		struct logon logon;
	} each[LOGONS_MAX];
};

static struct logons *logons_lock(void)
{
	static struct logons logons = {.lock = SRWLOCK_INIT};
	AcquireSRWLockExclusive(&logons.lock);
	return &logons;
}

bool logon_of(const struct user *user, struct logon *logon)
{
	*logon = (struct logon){0};
	if (user == NULL || account_is_self(account_sid(user)))
		return true;
	struct logons *logons = logons_lock();
	for (unsigned i = 0; i < logons->count && logon->token == NULL; i++)
		if (EqualSid(logons->each[i].sid, account_sid(user)))
			*logon = logons->each[i].logon;
	ReleaseSRWLockExclusive(&logons->lock);
	return logon->token != NULL;
}

static bool keep(const struct user *user, struct logon logon)
{
	struct logons *logons = logons_lock();
	const bool has_room = logons->count < LOGONS_MAX;
	if (has_room) {
		memcpy(logons->each[logons->count].sid, user->identity, sizeof logons->each->sid);
		logons->each[logons->count++].logon = logon;
	}
	ReleaseSRWLockExclusive(&logons->lock);
	return has_room;
}

/* Removes the impersonation and token assignment privileges. Services have both by default, and
 * with either a program can act as another account. */
static DWORD drop_privileges(HANDLE full, HANDLE *token)
{
	LUID_AND_ATTRIBUTES dropped[2] = {0};
	const bool is_done =
	    LookupPrivilegeValueA(NULL, SE_IMPERSONATE_NAME, &dropped[0].Luid) &&
	    LookupPrivilegeValueA(NULL, SE_ASSIGNPRIMARYTOKEN_NAME, &dropped[1].Luid) &&
	    CreateRestrictedToken(full, 0, 0, NULL, 2, dropped, 0, NULL, token);
	return is_done ? ERROR_SUCCESS : GetLastError();
}

static DWORD keep_with_environment(const struct user *user, HANDLE token)
{
	typedef BOOL(WINAPI * create_block)(void **block, HANDLE token, BOOL inherits);
	typedef BOOL(WINAPI * destroy_block)(void *block);
	const create_block create =
	    (create_block)system_function("userenv.dll", "CreateEnvironmentBlock");
	const destroy_block destroy =
	    (destroy_block)system_function("userenv.dll", "DestroyEnvironmentBlock");
	void *environment = NULL;
	if (create == NULL || destroy == NULL)
		return ERROR_PROC_NOT_FOUND;
	if (!create(&environment, token, FALSE))
		return GetLastError();
	if (keep(user, (struct logon){token, environment}))
		return ERROR_SUCCESS;
	(void)destroy(environment);
	return ERROR_TOO_MANY_NAMES;
}

static enum code log_on(const struct user *user, struct error *error)
{
	HANDLE full = NULL, token = NULL;
	DWORD reason = lsa_log_on(user->name, &full);
	if (reason == ERROR_SUCCESS) {
		reason = drop_privileges(full, &token);
		CloseHandle(full);
	}
	if (reason == ERROR_SUCCESS)
		kept_logon_replace(account_sid(user), token);
	else
		token = kept_logon_find(account_sid(user));
	if (token != NULL)
		reason = keep_with_environment(user, token);
	if (reason == ERROR_SUCCESS)
		return CODE_OK;
	if (token != NULL)
		CloseHandle(token);
	return error_set(error, CODE_DENIED, "cannot log on user %s: %s", user->name,
	                 reason == ERROR_LOGON_TYPE_NOT_GRANTED
	                     ? "give the user the right \"Log on as a batch job\", in the Group "
	                       "Policy if one sets that right"
	                     : text_reason(reason).text);
}

static bool can_log_on(void)
{
	return platform_check_right(0, RIGHT_USERS, NULL) != CODE_UNSUPPORTED;
}

enum code logon_obtain(const struct user *user, struct logon *logon, struct error *error)
{
	if (logon_of(user, logon))
		return CODE_OK;
	if (!can_log_on())
		return error_set(
		    error, CODE_UNSUPPORTED,
		    "cannot log on user %s: only a service that runs as LocalSystem can "
		    "log other users on",
		    user->name);
	const enum code code = log_on(user, error);
	if (code == CODE_OK)
		(void)logon_of(user, logon);
	assert(code != CODE_OK || logon->token != NULL);
	return code;
}

/* Succeeds without a check when run from a console, which cannot try the logon and has no reason to
 * believe that the service would fail. */
enum code platform_user_can_run(const struct user *user, struct error *error)
{
	struct logon logon;
	return can_log_on() ? logon_obtain(user, &logon, error) : CODE_OK;
}

/* One configuration serves all systems, so "root" names the daemon's own user. */
enum code platform_user(const char *name, struct user *user, struct error *error)
{
	const enum code code =
	    strcmp(name, "root") == 0 ? platform_self(user, error) : lsa_find(name, user, error);
	if (code == CODE_NOT_FOUND && (strcmp(name, platform_common_account()) == 0 ||
	                               strcmp(name, platform_fence_account()) == 0))
		return error_set(
		    error, CODE_DENIED,
		    "user %s does not exist on this host: `failoverd service install` creates it",
		    name);
	if (code != CODE_OK)
		return code;
	(void)snprintf(user->name, sizeof user->name, "%s", name);
	/* Log on now, so that a takeover does not wait for it. If this logon fails, each start
	 * tries again. */
	(void)platform_user_can_run(user, NULL);
	return CODE_OK;
}
