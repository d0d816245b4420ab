/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Judges a path from the results of its probes, and a role from its paths. The caller runs the
 * probes, and keeps one record for each path.
 */
#pragma once

#include <stdint.h>

#include "proto/base/clock.h"
#include "proto/base/disk_state.h"

/* What a role does with a path. These numbers are passed between processes and workers. */
enum disk_use {
	ROLE_READS,
	ROLE_MAY_WRITE, /* it is taken to write there if its account is allowed to */
	ROLE_LOGS,      /* it writes there, but may be able to serve without that */
	ROLE_STORES,    /* its data is there */
	ROLE_MOUNTS,    /* as ROLE_STORES, and the role itself mounts a file system there */
};
constexpr unsigned DISK_USES = ROLE_MOUNTS + 1;

enum sample_trait : uint16_t {
	SAMPLE_EXISTS = 1U << 0U, /* the path exists, and the account can reach it */
	SAMPLE_FAILS = 1U << 1U,  /* the file system has answered with an error */
	SAMPLE_DEVICE = 1U << 2U, /* the path is a block device */
	SAMPLE_MOUNT_POINT = 1U << 3U,
	SAMPLE_SYSTEM = 1U << 4U, /* the operating system is on the same file system */
	SAMPLE_WRITABLE = 1U << 5U,
	SAMPLE_READ_ONLY = 1U << 6U,
	SAMPLE_CONFINED = 1U << 7U, /* only this mount of the file system is read-only */
	/* no other host can have the file system mounted at the same time, or the path is absent */
	SAMPLE_PRIVATE = 1U << 8U,
};

/* `free` is what an account without privileges can use. A `total` of 0 means no limit. */
struct disk_room {
	uint64_t free, total;
};

/* The result of one probe. */
struct disk_sample {
	unsigned traits;       /* a set of enum sample_trait */
	int error;             /* for SAMPLE_FAILS, the error's number in libuv */
	uint64_t file_system;  /* is equal for two paths on the same file system */
	uint64_t block_device; /* the device that counts the file system's requests; 0 if unknown */
	struct disk_room bytes, inodes;
};

/* In the order of their gravity. */
enum disk_fault {
	DISK_FINE,
	DISK_LOW,   /* it will be full */
	DISK_TIGHT, /* it will be full soon */
	DISK_SLOW,
	/* With the remaining faults the file system is sick. */
	DISK_FULL,
	DISK_READ_ONLY,
	DISK_ERRORS,
	DISK_HUNG,
};

struct disk_record {
	enum disk_use use;
	struct disk_sample sample; /* the last result */
	/* What earlier samples of this file system have shown. */
	bool was_writable, was_read_write, was_unconfined;
	bool is_probing;
	bool is_test; /* the current probe counts as a test; see disk_record_begin */
	struct instant began_at;
	struct instant moved_at;   /* the start of the probe, or the device's last progress */
	struct instant tested_at;  /* the start of the last test that has ended, or INSTANT_PAST */
	struct instant slow_since; /* the start of the first of the slow probes, or INSTANT_NEVER */
	unsigned quick_probes;     /* in a row */
	struct instant sick_since; /* when samples began to show a sickness, or INSTANT_NEVER */
	struct instant doubted_until; /* the path does not count as good before this time */
};

struct disk_record disk_record_make(enum disk_use use);
/* Returns whether the next probe has to reach the device, instead of only looking at the path. That
 * is false until a probe has shown what the path is. */
bool disk_record_needs_sync(const struct disk_record *record);
/* Returns whether two samples show the same file system with the same access. */
bool disk_samples_match(const struct disk_sample *a, const struct disk_sample *b);
/* Returns whether one probe can stand for both paths. */
bool disk_records_match(const struct disk_record *a, const struct disk_record *b);
/* Notes the start of a probe. `syncs` is what disk_record_needs_sync has returned. */
void disk_record_begin(struct disk_record *record, bool syncs, struct instant now);
/* Notes that the device has completed requests while the probe waits. */
void disk_record_progress(struct disk_record *record, struct instant now);
void disk_record_end(struct disk_record *record, const struct disk_sample *sample,
                     struct instant now);
/* Notes that the probe will get no result, for a reason other than the file system. */
void disk_record_abandon(struct disk_record *record);
enum disk_fault disk_record_fault(const struct disk_record *record, struct instant now);
/* Returns whether inodes are scarcer than bytes. */
bool disk_record_lacks_inodes(const struct disk_record *record);

/* Who else may use what lies at a path, in the order of the care that this takes. */
enum disk_sharing {
	DISK_PRIVATE,
	DISK_HANDED_OVER, /* the next owner, once the role has unmounted or closed it here */
	DISK_SHARED,      /* any node at any time, as far as is known */
};

enum disk_sharing disk_record_sharing(const struct disk_record *record);
/* Returns whether a role may be released because of a hang. `sharing` is the highest of its paths.
 * `reboots` says that this host resets itself if the role's resources do not stop. */
bool disk_sharing_lets_leave(enum disk_sharing sharing, bool fences, bool reboots);

/* The sum of a role's paths. It begins as all zero. */
struct disk_tally {
	enum disk_fault fault; /* the gravest */
	struct instant since;
	bool has_good, has_doubt, has_tight, has_device, has_unmounted;
};

/* Adds a path. Returns true if it has the gravest fault so far. */
bool disk_tally_add(struct disk_tally *tally, const struct disk_record *record, struct instant now);
struct role_disks disk_tally_result(const struct disk_tally *tally);
