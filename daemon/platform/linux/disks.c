/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Probes a file system by writing and syncing a block of a file that has no name. Programs that
 * watch a directory see such a file, so it is put above the role's directory where possible.
 *
 * Otherwise the probe is a chown(2) that names neither owner nor group, and an fsync(2). That needs
 * no space and no permission, and changes only the ctime of a directory. It waits for a frozen file
 * system, fails on a read-only one, and makes the journal write to the device. But it does not
 * queue behind the writes of data, so it can miss a disk that is only slow.
 *
 * The daemon's sandbox makes the directories of services read-only. There the chown still waits for
 * a frozen file system, but sends nothing to the device. So a probe that could not write also waits
 * for the requests of other programs, which the device's counters show to everyone.
 */
#include "daemon/platform/disks.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <limits.h>
#include <linux/magic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/statfs.h>
#include <sys/statvfs.h>
#include <sys/sysmacros.h>
#include <time.h>
#include <unistd.h>

#include "config/sizes.h"

constexpr size_t BLOCK_BYTES = 4'096;
constexpr int DIRECTORY_FLAGS = O_RDONLY | O_DIRECTORY | O_CLOEXEC;

/* Other errors say something about the path or about this process, not about the file system. */
static void note_error(struct disk_sample *sample, int number)
{
	static const int faults[] = {EIO,       ESTALE,    ENOTCONN,  EUCLEAN,
	                             EREMOTEIO, ETIMEDOUT, EHOSTDOWN, EBADMSG};

	if (number == EROFS && (sample->traits & SAMPLE_CONFINED) == 0)
		sample->traits |= SAMPLE_READ_ONLY;
	for (size_t i = 0; i < sizeof faults / sizeof *faults; i++) {
		if (number == faults[i]) {
			sample->traits |= SAMPLE_FAILS;
			sample->error = -number;
		}
	}
}

/* --- the counters of a block device; see the kernel's Documentation/block/stat.rst */

enum { READS = 0, WRITES = 4, IN_FLIGHT = 8, DISCARDS = 11, FLUSHES = 15, COUNTERS = 16 };

static bool read_text(const char *path, char *text, size_t size)
{
	const int file = open(path, O_RDONLY | O_CLOEXEC);

	if (file < 0)
		return false;
	const ssize_t length = read(file, text, size - 1);

	(void)close(file);
	text[length > 0 ? length : 0] = '\0';
	return length > 0;
}

static bool read_counters(uint64_t device, uint64_t counters[COUNTERS])
{
	char path[64], text[384];
	char *at = text;

	(void)snprintf(path, sizeof path, "/sys/dev/block/%u:%u/stat", major(device),
	               minor(device));
	if (device == 0 || !read_text(path, text, sizeof text))
		return false;
	for (unsigned i = 0; i < COUNTERS; i++)
		counters[i] = strtoull(at, &at, 10);
	return true;
}

static uint64_t completed(const uint64_t counters[COUNTERS])
{
	return counters[READS] + counters[WRITES] + counters[DISCARDS] + counters[FLUSHES];
}

/* Some drivers lose count of their requests in flight, so someone must also be waiting. */
static bool does_anyone_wait(void)
{
	static const char key[] = "procs_blocked ";
	char *line = nullptr;
	size_t size = 0;
	bool waits = false;
	FILE *file = fopen("/proc/stat", "re");

	if (file == nullptr)
		return false;
	while (getline(&line, &size, file) > 0)
		if (strncmp(line, key, strlen(key)) == 0)
			waits = strtoull(line + strlen(key), nullptr, 10) > 0;
	free(line);
	(void)fclose(file);
	return waits;
}

/* Returns when the device is idle, or has completed a request. */
static void await_device(uint64_t device)
{
	constexpr struct timespec PAUSE = {.tv_nsec = 100'000'000};
	uint64_t first[COUNTERS], now[COUNTERS];

	if (!read_counters(device, first) || first[IN_FLIGHT] == 0)
		return;
	do
		(void)nanosleep(&PAUSE, nullptr);
	while (read_counters(device, now) && now[IN_FLIGHT] > 0 &&
	       completed(now) == completed(first) && does_anyone_wait());
}

static dev_t read_number(const char *name)
{
	char path[PATH_MAX], text[32];
	char *at = text;

	(void)snprintf(path, sizeof path, "/sys/class/block/%s/dev", name);
	if (!read_text(path, text, sizeof text))
		return 0;
	const unsigned high = (unsigned)strtoul(at, &at, 10);

	return *at == ':' ? makedev(high, (unsigned)strtoul(at + 1, nullptr, 10)) : 0;
}

/* Returns the number of a device that mountinfo names, or 0. The sandbox hides it in /dev. */
static dev_t find_device(const char *source)
{
	static const char mapper[] = "/dev/mapper/";
	char path[PATH_MAX], name[NAME_MAX];
	struct stat facts;
	dev_t found = 0;

	if (strncmp(source, "/dev/", strlen("/dev/")) != 0)
		return 0;
	if (stat(source, &facts) == 0)
		return S_ISBLK(facts.st_mode) ? facts.st_rdev : 0;
	if (strncmp(source, mapper, strlen(mapper)) != 0)
		return read_number(source + strlen("/dev/"));
	DIR *all = opendir("/sys/class/block");

	if (all == nullptr)
		return 0;
	for (const struct dirent *entry; found == 0 && (entry = readdir(all)) != nullptr;) {
		(void)snprintf(path, sizeof path, "/sys/class/block/%s/dm/name", entry->d_name);
		if (!read_text(path, name, sizeof name))
			continue;
		name[strcspn(name, "\n")] = '\0';
		if (strcmp(name, source + strlen(mapper)) == 0)
			found = read_number(entry->d_name);
	}
	(void)closedir(all);
	return found;
}

/* --- a block device */

static void probe_device(const char *path, bool syncs, struct disk_sample *sample)
{
	alignas(BLOCK_BYTES) char block[BLOCK_BYTES];
	const int device = open(path, O_RDONLY | O_DIRECT | O_CLOEXEC);

	if (device < 0) {
		note_error(sample, errno);
		return;
	}
	sample->traits |= SAMPLE_EXISTS | SAMPLE_DEVICE;
	if (syncs && pread(device, block, sizeof block, 0) < 0) {
		sample->traits &= ~(unsigned)SAMPLE_EXISTS;
		note_error(sample, errno);
	}
	(void)close(device);
}

/* --- a file system */

struct mount_facts {
	bool is_read_only; /* the file system itself, not only one mount of it */
	dev_t source;      /* its block device, or 0 */
};

/* `fields` is the end of a line of mountinfo: the type, the source and the options. */
static struct mount_facts read_mount(char *fields)
{
	char *rest = nullptr;

	(void)strtok_r(fields, " ", &rest);
	const char *source = strtok_r(nullptr, " ", &rest);
	const char *options = strtok_r(nullptr, " ", &rest);

	if (source == nullptr || options == nullptr)
		return (struct mount_facts){};
	return (struct mount_facts){strncmp(options, "ro", 2) == 0 ||
	                                strstr(options, ",emergency_ro") != nullptr,
	                            find_device(source)};
}

static struct mount_facts find_mount(const struct statx *facts)
{
	struct mount_facts found = {};
	char wanted[32];
	char *line = nullptr;
	size_t size = 0;
	/* The subvolumes of Btrfs have device numbers that mountinfo does not list. */
	const bool has_id = (facts->stx_mask & STATX_MNT_ID) != 0;
	FILE *mounts = fopen("/proc/self/mountinfo", "re");

	if (mounts == nullptr)
		return found;
	if (has_id)
		(void)snprintf(wanted, sizeof wanted, "%" PRIu64 " ", (uint64_t)facts->stx_mnt_id);
	else
		(void)snprintf(wanted, sizeof wanted, " %u:%u /", facts->stx_dev_major,
		               facts->stx_dev_minor);
	while (getline(&line, &size, mounts) > 0) {
		const char *at = strstr(line, wanted);
		char *fields = strstr(line, " - ");

		if (at != nullptr && (!has_id || at == line) && fields != nullptr) {
			found = read_mount(fields + strlen(" - "));
			break;
		}
	}
	free(line);
	(void)fclose(mounts);
	return found;
}

static bool is_read_only(int directory)
{
	struct statvfs facts;

	return fstatvfs(directory, &facts) != 0 || (facts.f_flag & ST_RDONLY) != 0;
}

static bool is_usable(int directory, bool must_write)
{
	return must_write ? faccessat(directory, ".", W_OK, 0) == 0 : !is_read_only(directory);
}

/* Replaces the directory by the highest usable one of its file system, to keep away from the role's
 * files. Returns whether there was a higher one. */
static bool climb(int *directory, bool must_write)
{
	struct stat here, above;
	bool has_climbed = false;

	while (fstat(*directory, &here) == 0 && fstatat(*directory, "..", &above, 0) == 0 &&
	       above.st_dev == here.st_dev && above.st_ino != here.st_ino) {
		const int parent = openat(*directory, "..", DIRECTORY_FLAGS);

		if (parent < 0)
			break;
		if (!is_usable(parent, must_write)) {
			(void)close(parent);
			break;
		}
		(void)close(*directory);
		*directory = parent;
		has_climbed = true;
	}
	return has_climbed;
}

static bool write_block(int directory, struct disk_sample *sample)
{
	static const char block[BLOCK_BYTES] = "failoverd";
	const int file = openat(directory, ".", O_TMPFILE | O_WRONLY | O_EXCL | O_CLOEXEC, 0);

	if (file < 0)
		return false;
	const bool is_written = write(file, block, sizeof block) >= 0 && fdatasync(file) == 0;

	if (!is_written)
		note_error(sample, errno);
	(void)close(file);
	return is_written;
}

/* A read-only mount, such as a sandbox has, still waits for a frozen file system. Returns whether
 * data was written. */
static bool synchronize(const char *path, struct disk_sample *sample)
{
	int directory = open(path, DIRECTORY_FLAGS);

	if (directory < 0) {
		if (chown(path, (uid_t)-1, (gid_t)-1) != 0)
			note_error(sample, errno);
		return false;
	}
	const bool is_aside = climb(&directory, true) || (sample->traits & SAMPLE_MOUNT_POINT) != 0;
	const bool is_written = is_aside && write_block(directory, sample);

	if (!is_written) {
		(void)climb(&directory, false);
		if (fchown(directory, (uid_t)-1, (gid_t)-1) != 0)
			note_error(sample, errno);
		if (fsync(directory) != 0)
			note_error(sample, errno);
	}
	(void)close(directory);
	return is_written;
}

static bool is_mount_point(const char *path, const struct statx *facts, dev_t device)
{
	char parent[CONFIG_PATH_BYTES + sizeof "/.."];
	struct stat above;

	if ((facts->stx_attributes_mask & STATX_ATTR_MOUNT_ROOT) != 0)
		return (facts->stx_attributes & STATX_ATTR_MOUNT_ROOT) != 0;
	(void)snprintf(parent, sizeof parent, "%s/..", path);
	return stat(parent, &above) == 0 && above.st_dev != device;
}

static void probe_directory(const char *path, const struct statx *facts, bool syncs,
                            struct disk_sample *sample)
{
	struct statvfs room;
	struct stat root;

	if (statvfs(path, &room) != 0) {
		note_error(sample, errno);
		return;
	}
	const bool is_closed = (room.f_flag & ST_RDONLY) != 0;
	const struct mount_facts mount =
	    is_closed || facts->stx_dev_major == 0 ? find_mount(facts) : (struct mount_facts){};

	sample->traits |= SAMPLE_EXISTS;
	sample->block_device = facts->stx_dev_major != 0 ? sample->file_system : mount.source;
	sample->bytes = (struct disk_room){(uint64_t)room.f_bavail * room.f_frsize,
	                                   (uint64_t)room.f_blocks * room.f_frsize};
	sample->inodes = (struct disk_room){room.f_favail, room.f_files};
	if (is_closed)
		sample->traits |= mount.is_read_only ? SAMPLE_READ_ONLY : SAMPLE_CONFINED;
	if (is_mount_point(path, facts, sample->file_system))
		sample->traits |= SAMPLE_MOUNT_POINT;
	if (stat("/", &root) == 0 && root.st_dev == sample->file_system)
		sample->traits |= SAMPLE_SYSTEM;
	if (access(path, W_OK) == 0)
		sample->traits |= SAMPLE_WRITABLE;
	if (syncs && !synchronize(path, sample))
		await_device(sample->block_device);
}

/* Lists the types that only one host can mount at a time. ext2 and ext3 have the number of ext4. */
static bool is_private(const char *path)
{
	static const uint32_t types[] = {
	    EXT4_SUPER_MAGIC,      XFS_SUPER_MAGIC,   BTRFS_SUPER_MAGIC, F2FS_SUPER_MAGIC,
	    NILFS_SUPER_MAGIC,     MSDOS_SUPER_MAGIC, SQUASHFS_MAGIC,    EROFS_SUPER_MAGIC_V1,
	    OVERLAYFS_SUPER_MAGIC, TMPFS_MAGIC,       RAMFS_MAGIC,       HUGETLBFS_MAGIC,
	    0x2fc1'2fc1, /* ZFS */
	    0xca45'1a4e, /* bcachefs */
	    0x3153'464a, /* JFS */
	    0x7366'746e, /* NTFS */
	    0x2011'bab0, /* exFAT */
	    0x2405'1905, /* UBIFS */
	};
	struct statfs facts;

	if (statfs(path, &facts) != 0)
		return false;
	for (size_t i = 0; i < sizeof types / sizeof *types; i++)
		if ((uint32_t)facts.f_type == types[i])
			return true;
	return false;
}

static bool examine(const char *path, struct statx *facts, struct disk_sample *sample)
{
	if (statx(AT_FDCWD, path, AT_NO_AUTOMOUNT, STATX_TYPE | STATX_MNT_ID, facts) == 0)
		return true;
	/* A device that is missing here may only be hidden by the sandbox. */
	if (errno == ENOENT && strncmp(path, "/dev/", strlen("/dev/")) != 0)
		sample->traits |= SAMPLE_PRIVATE;
	note_error(sample, errno);
	return false;
}

struct disk_sample platform_disk_probe(const char *path, bool syncs)
{
	struct disk_sample sample = {};
	char directory[CONFIG_PATH_BYTES];
	struct statx facts;

	if (!examine(path, &facts, &sample))
		return sample;
	if (S_ISBLK(facts.stx_mode)) {
		sample.block_device = makedev(facts.stx_rdev_major, facts.stx_rdev_minor);
		sample.file_system = sample.block_device;
		probe_device(path, syncs, &sample);
		return sample;
	}
	(void)snprintf(directory, sizeof directory, "%s", path);
	char *slash = strrchr(directory, '/');

	if (S_ISREG(facts.stx_mode) && slash != nullptr) {
		slash[1] = '\0';
		if (!examine(directory, &facts, &sample))
			return sample;
	}
	sample.file_system = makedev(facts.stx_dev_major, facts.stx_dev_minor);
	if (is_private(path))
		sample.traits |= SAMPLE_PRIVATE;
	if (S_ISDIR(facts.stx_mode))
		probe_directory(directory, &facts, syncs, &sample);
	return sample;
}

bool platform_disk_completions(const struct disk_sample *sample, uint64_t *count)
{
	uint64_t counters[COUNTERS];

	if (!read_counters(sample->block_device, counters))
		return false;
	*count = counters[WRITES] + ((sample->traits & SAMPLE_DEVICE) != 0 ? counters[READS] : 0);
	return true;
}
