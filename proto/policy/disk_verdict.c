/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A probe that waits shows a hung file system only if the device completes nothing meanwhile.
 * Otherwise the device is busy or slow, and another node would have the same load.
 *
 * Space and write access matter only where the role writes. A file system that was read-only from
 * the start is so on purpose, unless the role's data is there. A full system disk is no reason to
 * move a role that only has its working directory or its logs there.
 */
#include "proto/policy/disk_verdict.h"

/* A file system is slow if its probes have each taken SLOW_PROBE_MS for DISK_PATIENCE_MS, and until
 * QUICK_PROBES in a row have not. */
constexpr int SLOW_PROBE_MS = 1'000;
constexpr unsigned QUICK_PROBES = 2;
/* After a fault, a path is not reported as good for this long. By then another node has noticed the
 * end of a fault that both had. */
constexpr int SETTLING_MS = 5'000;
/* A sick file system that was unmounted cannot show that it has recovered. It may be sick on every
 * node that mounts it, so this node does not offer itself for this long. */
constexpr int UNMOUNTED_DOUBT_MS = 15 * 60 * 1'000;

/* A file system has reached a level if it has less than its share and less than its limit. */
struct levels {
	uint64_t full, tight, low;
};
constexpr uint64_t MIB = UINT64_C(1) << 20U;
constexpr struct levels SHARES = {16, 10, 10};
/* A database extends its log by up to 16 MiB at once. */
constexpr struct levels BYTE_LIMITS = {16 * MIB, 1'024 * MIB, 16'384 * MIB};
constexpr struct levels INODE_LIMITS = {8, 10'000, 100'000};

static bool has(const struct disk_record *record, enum sample_trait trait)
{
	return (record->sample.traits & trait) != 0;
}

static bool is_present(const struct disk_record *record)
{
	return has(record, SAMPLE_FAILS) ||
	       (has(record, SAMPLE_EXISTS) &&
	        (record->use != ROLE_MOUNTS || has(record, SAMPLE_MOUNT_POINT)));
}

static bool is_written(const struct disk_record *record)
{
	return record->use >= ROLE_STORES || (record->use == ROLE_LOGS && record->was_read_write) ||
	       (record->use == ROLE_MAY_WRITE && record->was_writable);
}

static bool is_below(struct disk_room room, uint64_t share, uint64_t limit)
{
	return room.free < room.total / share && room.free < limit;
}

static enum disk_fault level_of(struct disk_room room, struct levels limits)
{
	if (is_below(room, SHARES.full, limits.full))
		return DISK_FULL;
	if (is_below(room, SHARES.tight, limits.tight))
		return DISK_TIGHT;
	return is_below(room, SHARES.low, limits.low) ? DISK_LOW : DISK_FINE;
}

bool disk_record_lacks_inodes(const struct disk_record *record)
{
	return level_of(record->sample.inodes, INODE_LIMITS) >
	       level_of(record->sample.bytes, BYTE_LIMITS);
}

static enum disk_fault fault_of_sample(const struct disk_record *record)
{
	if (has(record, SAMPLE_FAILS))
		return DISK_ERRORS;
	if (!is_present(record) || !is_written(record) || has(record, SAMPLE_DEVICE))
		return DISK_FINE;
	if (has(record, SAMPLE_READ_ONLY) ||
	    (has(record, SAMPLE_CONFINED) && record->was_unconfined))
		return DISK_READ_ONLY;
	const enum disk_fault level = disk_record_lacks_inodes(record)
	                                  ? level_of(record->sample.inodes, INODE_LIMITS)
	                                  : level_of(record->sample.bytes, BYTE_LIMITS);

	return level > DISK_LOW && record->use < ROLE_STORES && has(record, SAMPLE_SYSTEM)
	           ? DISK_LOW
	           : level;
}

struct disk_record disk_record_make(enum disk_use use)
{
	return (struct disk_record){.use = use,
	                            .tested_at = INSTANT_PAST,
	                            .slow_since = INSTANT_NEVER,
	                            .sick_since = INSTANT_NEVER,
	                            .doubted_until = INSTANT_PAST};
}

bool disk_record_needs_sync(const struct disk_record *record)
{
	return is_present(record) && (is_written(record) || has(record, SAMPLE_DEVICE));
}

bool disk_samples_match(const struct disk_sample *a, const struct disk_sample *b)
{
	return a->file_system == b->file_system &&
	       (a->traits | SAMPLE_MOUNT_POINT) == (b->traits | SAMPLE_MOUNT_POINT);
}

bool disk_records_match(const struct disk_record *a, const struct disk_record *b)
{
	return has(a, SAMPLE_EXISTS) && disk_samples_match(&a->sample, &b->sample) &&
	       disk_record_needs_sync(a) == disk_record_needs_sync(b);
}

void disk_record_begin(struct disk_record *record, bool syncs, struct instant now)
{
	record->is_probing = true;
	record->is_test = syncs;
	record->began_at = record->moved_at = now;
}

void disk_record_progress(struct disk_record *record, struct instant now)
{
	record->moved_at = now;
}

void disk_record_abandon(struct disk_record *record)
{
	record->is_probing = false;
}

static bool has_lasted(struct instant since, int ms, struct instant now)
{
	return since.ns != INSTANT_NEVER.ns &&
	       instant_reached(now, instant_plus(since, span_ms(ms)));
}

static bool is_slow(const struct disk_record *record, struct instant now)
{
	if (record->is_probing && has_lasted(record->began_at, SLOW_PROBE_MS, now))
		return has_lasted(instant_earlier(record->slow_since, record->began_at),
		                  DISK_PATIENCE_MS, now);
	return record->quick_probes == 0 ? has_lasted(record->slow_since, DISK_PATIENCE_MS, now)
	                                 : record->slow_since.ns != INSTANT_NEVER.ns;
}

enum disk_fault disk_record_fault(const struct disk_record *record, struct instant now)
{
	const enum disk_fault found = fault_of_sample(record);

	if (record->is_probing && has_lasted(record->moved_at, DISK_PATIENCE_MS, now))
		return DISK_HUNG;
	return found < DISK_SLOW && is_slow(record, now) ? DISK_SLOW : found;
}

/* One quick probe ends a series of slow ones that has not been reported yet. So does the end of a
 * hang, which has had its own name. */
static void note_duration(struct disk_record *record, struct instant now)
{
	const bool was_hung = has_lasted(record->moved_at, DISK_PATIENCE_MS, now);

	if (!was_hung && has_lasted(record->began_at, SLOW_PROBE_MS, now)) {
		record->slow_since = instant_earlier(record->slow_since, record->began_at);
		record->quick_probes = 0;
	} else if (was_hung || ++record->quick_probes >= QUICK_PROBES ||
	           !has_lasted(record->slow_since, DISK_PATIENCE_MS, record->began_at)) {
		record->slow_since = INSTANT_NEVER;
	}
}

static void note_access(struct disk_record *record, const struct disk_sample *sample)
{
	const bool is_open = (sample->traits & (SAMPLE_READ_ONLY | SAMPLE_CONFINED)) == 0;

	if (sample->file_system != record->sample.file_system)
		record->was_writable = record->was_read_write = record->was_unconfined = false;
	record->was_read_write |= (sample->traits & SAMPLE_READ_ONLY) == 0;
	record->was_unconfined |= is_open;
	if (is_open)
		record->was_writable = (sample->traits & SAMPLE_WRITABLE) != 0;
}

void disk_record_end(struct disk_record *record, const struct disk_sample *sample,
                     struct instant now)
{
	const bool was_sick = disk_record_fault(record, now) >= DISK_FULL;

	record->is_probing = false;
	/* Some faults show only to a write, so a mere look does not end them. */
	if (!record->is_test && record->sick_since.ns != INSTANT_NEVER.ns && is_written(record) &&
	    sample->file_system == record->sample.file_system && has(record, SAMPLE_EXISTS))
		return;
	note_duration(record, now);
	if ((sample->traits & SAMPLE_EXISTS) != 0)
		note_access(record, sample);
	record->sample = *sample;
	if (record->is_test || !disk_record_needs_sync(record))
		record->tested_at = record->began_at;
	record->sick_since = fault_of_sample(record) >= DISK_FULL
	                         ? instant_earlier(record->sick_since, now)
	                         : INSTANT_NEVER;
	if (was_sick && !is_present(record) && record->use == ROLE_MOUNTS)
		record->doubted_until = instant_plus(now, span_ms(UNMOUNTED_DOUBT_MS));
	else if (was_sick || has_lasted(record->began_at, DISK_FRESH_MS, now))
		record->doubted_until = instant_plus(now, span_ms(SETTLING_MS));
	else if (is_present(record))
		record->doubted_until =
		    instant_earlier(record->doubted_until, instant_plus(now, span_ms(SETTLING_MS)));
}

enum disk_sharing disk_record_sharing(const struct disk_record *record)
{
	if (has(record, SAMPLE_DEVICE) || record->use == ROLE_MOUNTS)
		return DISK_HANDED_OVER;
	return has(record, SAMPLE_PRIVATE) ? DISK_PRIVATE : DISK_SHARED;
}

/* The writes that wait for a hung file system reach it when it answers again, even if their process
 * has exited. So they must not be able to meet those of the next owner. An unmount rules that out,
 * but it waits as long as they do, so only fencing or a reset would let the role move. Without an
 * unmount the release may succeed, and nothing is fenced then. */
bool disk_sharing_lets_leave(enum disk_sharing sharing, bool fences, bool reboots)
{
	return sharing == DISK_PRIVATE || (sharing == DISK_HANDED_OVER && (fences || reboots));
}

bool disk_tally_add(struct disk_tally *tally, const struct disk_record *record, struct instant now)
{
	const enum disk_fault fault = disk_record_fault(record, now);
	const bool is_fresh = record->tested_at.ns != INSTANT_PAST.ns &&
	                      !has_lasted(record->tested_at, DISK_FRESH_MS, now);

	tally->has_doubt |=
	    !is_fresh || fault == DISK_SLOW || instant_before(now, record->doubted_until);
	tally->has_good |= is_present(record);
	tally->has_tight |= fault == DISK_TIGHT;
	tally->has_device |= has(record, SAMPLE_DEVICE);
	tally->has_unmounted |= record->use == ROLE_MOUNTS && !is_present(record);
	if (fault <= tally->fault)
		return false;
	tally->fault = fault;
	tally->since = fault == DISK_HUNG ? record->moved_at : record->sick_since;
	return true;
}

/* A file system that is not mounted here is known only by its device. It moves with the role, and
 * would be as full here as it is on the owner. */
struct role_disks disk_tally_result(const struct disk_tally *tally)
{
	if (tally->fault == DISK_HUNG)
		return (struct role_disks){DISKS_HUNG, tally->since};
	if (tally->fault >= DISK_FULL)
		return (struct role_disks){tally->fault == DISK_FULL ? DISKS_FULL : DISKS_BROKEN,
		                           tally->since};
	if (tally->has_doubt || !tally->has_good || (tally->has_unmounted && !tally->has_device))
		return (struct role_disks){.state = DISKS_UNKNOWN};
	return (struct role_disks){.state = tally->has_tight || tally->has_unmounted ? DISKS_TIGHT
	                                                                             : DISKS_GOOD};
}
