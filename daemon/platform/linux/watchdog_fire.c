/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Measures a watchdog. Nothing runs after the reset, so a thread keeps writing the time to the disk
 * until then. If the disk stalled, the last time would make the device seem faster than it is; so
 * the first thread watches the writer, and stops the device if the writer falls behind.
 */
#include "daemon/platform/linux/watchdog.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdatomic.h>
#include <unistd.h>
#include <uv.h>

#include "daemon/platform/files.h"
#include "daemon/platform/platform.h"

enum {
	NS_PER_MS = 1000000,
	PAUSE_MS = 10,
	STALL_MS = 500,
	/* A device that has not fired after this many times its setting is of no use. */
	PATIENCE_STAGES = 5,
};

struct trial {
	int file;
	struct watchdog_record record; /* only the writer uses it while that runs */
	struct instant fed;
	_Atomic int64_t written_at; /* when the last write ended, in ns of the lease clock */
	atomic_bool is_over;
};

static bool store(int file, const struct watchdog_record *record)
{
	return pwrite(file, record, sizeof *record, 0) == (ssize_t)sizeof *record &&
	       fdatasync(file) == 0;
}

/* Each record names the time at which the next one is expected to be on the disk. */
static void keep_writing(void *context)
{
	struct trial *trial = context;
	struct span took = {0};
	while (!atomic_load(&trial->is_over)) {
		const struct instant began = platform_now();
		const struct span passed = span_plus(instant_since(began, trial->fed), took);
		trial->record.reset_ms =
		    (int32_t)(span_plus(passed, took).ns / NS_PER_MS) + PAUSE_MS;
		if (!store(trial->file, &trial->record))
			return;
		const struct instant ended = platform_now();
		took = instant_since(ended, began);
		atomic_store(&trial->written_at, ended.ns);
		uv_sleep(PAUSE_MS);
	}
}

static enum code await_reset(struct trial *trial, const char *path, struct span patience,
                             struct error *error)
{
	for (;;) {
		const struct instant written = {atomic_load(&trial->written_at)},
				     now = platform_now();
		if (instant_since(now, written).ns > span_ms(STALL_MS).ns)
			return error_set(
			    error, CODE_SYSTEM,
			    "%s: a write failed or took more than %d ms, so the time of the "
			    "reset cannot be recorded; try again when the host is idle",
			    WATCHDOG_RECORD_PATH, STALL_MS);
		if (instant_since(now, trial->fed).ns > patience.ns)
			return error_set(
			    error, CODE_TIMEOUT,
			    "%s has not reset this host in %d times its timeout, and is not "
			    "used until it passes this test; look for a setting of the "
			    "firmware, the hypervisor or the driver that disables the reset",
			    path, PATIENCE_STAGES);
		uv_sleep(PAUSE_MS);
	}
}

/* Returns with the device stopped, and with a record that is the earlier one or says that the
 * device has not fired. */
static enum code measure(struct trial *trial, struct watchdog_device *device, struct error *error)
{
	struct watchdog_record outcome = trial->record;
	const struct span patience = span_ms((int64_t)outcome.setting_s * PATIENCE_STAGES * 1000);
	struct error why;
	uv_thread_t writer;
	atomic_store(&trial->written_at, trial->fed.ns);
	const bool writes = uv_thread_create(&writer, keep_writing, trial) == 0;
	const enum code code = await_reset(trial, device->path, patience, error);
	atomic_store(&trial->is_over, true);
	if (platform_watchdog_disarm(device, &why) != CODE_OK)
		(void)error_wrap(error, "%s; before that", why.text);
	if (writes)
		(void)uv_thread_join(&writer);
	outcome.reset_ms = -1;
	if (!store(trial->file, code == CODE_TIMEOUT ? &outcome : &device->record))
		(void)unlink(WATCHDOG_RECORD_PATH);
	return code;
}

enum code platform_watchdog_fire(const char *path, struct error *error)
{
	struct watchdog_device device;
	struct trial trial = {0};
	sigset_t all;
	/* If this process ended early, the recorded time would be too short. */
	sigfillset(&all);
	sigprocmask(SIG_BLOCK, &all, NULL);
	platform_watchdog_init(&device, path);
	enum code code = file_make_directory(WATCHDOG_RECORD_DIRECTORY, 0700, error);
	if (code != CODE_OK)
		return code;
	trial.file = file_open_or_make(WATCHDOG_RECORD_PATH, O_RDWR, 0644);
	if (trial.file < 0)
		return file_failure(error, WATCHDOG_RECORD_PATH, "open", trial.file);
	if (!store(trial.file, &device.record))
		code = file_failure(error, WATCHDOG_RECORD_PATH, "write", -errno);
	sync();
	if (code == CODE_OK)
		code = watchdog_arm_for_trial(&device, &trial.record, error);
	trial.fed = platform_now();
	if (code == CODE_OK)
		code = measure(&trial, &device, error);
	(void)close(trial.file);
	return code;
}
