/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Excludes a second daemon by the member's port, by the lock file of the run directory, and by a
 * lock on the state directory.
 */
#include "daemon/main/exclusion.h"

#include <stdatomic.h>
#include <uv.h>

#include "daemon/enforce/ledger.h"
#include "daemon/io/file.h"
#include "daemon/io/wait.h"
#include "daemon/platform/guard_host.h"
#include "daemon/platform/platform.h"
#include "daemon/platform/process.h"

/* A Windows service counts as stopped before its process has exited, so an earlier guard may keep
 * the lock and the port for a moment. */
enum { WAIT_MS = 3000, PAUSE_MS = 50 };

static enum code check_ports(const struct config *config, struct error *error)
{
	const struct config_member *self = &config->members[config->setup.self];
	struct error why;

	for (uint8_t i = 0; i < self->address_count; i++)
		if (platform_check_port(config_local_address(self, i), self->port, &why) ==
		    CODE_EXISTS)
			return error_set(error, CODE_EXISTS, "%s", why.text);
	return CODE_OK;
}

enum code exclusion_await_ports(const struct config *config, struct error *error)
{
	const struct instant end = wait_deadline(span_ms(WAIT_MS));
	struct error why;

	while (check_ports(config, &why) != CODE_OK)
		if (!wait_again(end, PAUSE_MS))
			return error_set(error, why.code, "%s", why.text);
	return CODE_OK;
}

static bool worker_lives(const struct shared_memory *memory)
{
	return guard_host_worker_lives(&(struct worker_id){atomic_load(&memory->worker_pid),
	                                                   atomic_load(&memory->worker_started)});
}

bool exclusion_worker_lives(const char *run_dir)
{
	struct shared_memory *memory = NULL;
	const bool is_so = shared_memory_find(&memory, run_dir, &(struct error){0}) == CODE_OK &&
	                   worker_lives(memory);

	shared_memory_close(memory);
	return is_so;
}

/* Returns whether a guard has died and left leases to enforce. A guard that lives without a worker
 * may be in the middle of its exec, in which it keeps the port but loses the lock. */
static bool is_abandoned(const struct shared_memory *memory)
{
	const int64_t guard = atomic_load(&memory->guard_pid);

	return ledger_is_used(memory) && (guard <= 0 || guard == (int64_t)uv_os_getpid() ||
	                                  uv_kill((int)guard, 0) == UV_ESRCH);
}

/* Returns whether this process may have to continue the daemon of `run_dir`, so that a port in use
 * must not stop it. Shared memory that cannot be read may name a live worker of another version. */
static bool may_continue_daemon(const char *run_dir)
{
	struct shared_memory *memory = NULL;

	if (guard_host_has_inherited_sockets())
		return true;
	if (shared_memory_find(&memory, run_dir, &(struct error){0}) != CODE_OK)
		return shared_memory_exists(run_dir);
	const bool is_so = worker_lives(memory) || is_abandoned(memory);

	shared_memory_close(memory);
	return is_so;
}

static enum code already_runs(struct error *error)
{
	return error_wrap(error, "failoverd is already running");
}

enum code exclusion_await_exit(const char *run_dir, struct error *error)
{
	const struct instant end = wait_deadline(span_ms(WAIT_MS));
	char path[FILE_PATH_BYTES];

	if (file_path(path, run_dir, "lock", error) != CODE_OK)
		return CODE_OK;
	while (platform_check_lock(path, error) == CODE_EXISTS)
		if (!wait_again(end, PAUSE_MS))
			return already_runs(error);
	return CODE_OK;
}

static enum code try_lock(const char *run_dir, const struct config *config, struct error *error)
{
	char path[FILE_PATH_BYTES];
	enum code code = CODE_OK;

	if (config != NULL && !may_continue_daemon(run_dir))
		code = check_ports(config, error);
	if (code == CODE_OK)
		code = file_path(path, run_dir, "lock", error);
	if (code == CODE_OK && (code = platform_lock(path, error)) == CODE_EXISTS)
		(void)already_runs(error);
	return code;
}

enum code exclusion_lock_state(const char *state_dir, struct error *error)
{
	const struct instant end = wait_deadline(span_ms(WAIT_MS));
	struct error why;

	while (platform_lock_directory(state_dir, true, &why) != CODE_OK)
		if (!wait_again(end, PAUSE_MS))
			return error_set(error, why.code, "the state directory %s", why.text);
	return CODE_OK;
}

enum code exclusion_lock(const char *run_dir, const char *state_dir, const struct config *config,
                         struct error *error)
{
	const struct instant end = wait_deadline(span_ms(WAIT_MS));
	enum code code;

	while ((code = try_lock(run_dir, config, error)) == CODE_EXISTS &&
	       wait_again(end, PAUSE_MS))
		continue;
	if (code != CODE_OK)
		return code;
	/* A guard that has leases to enforce must neither wait nor be refused. */
	if (may_continue_daemon(run_dir))
		return platform_lock_directory(state_dir, false, error);
	/* The worker reports it if the directory cannot be created. */
	(void)file_make_directory(state_dir, 0700, &(struct error){0});
	return exclusion_lock_state(state_dir, error) == CODE_OK ? CODE_OK : already_runs(error);
}
