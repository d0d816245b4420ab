/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Probes a volume by setting the change time of a directory and flushing it. That creates no file,
 * and makes NTFS write its log. The counters of a volume can be read only through the storage
 * drivers, which may block, so they are not used.
 */
#include "daemon/platform/disks.h"

#include <uv.h>
#include <wchar.h>
#include <windows.h>

#include "config/sizes.h"
#include "daemon/platform/windows/system.h"

/* Other errors say something about the path or about this process, not about the volume. */
static void note_error(struct disk_sample *sample)
{
	const DWORD number = GetLastError();

	if (sample->traits == 0 &&
	    (number == ERROR_FILE_NOT_FOUND || number == ERROR_PATH_NOT_FOUND))
		sample->traits |= SAMPLE_PRIVATE;
	if (number == ERROR_WRITE_PROTECT)
		sample->traits |= SAMPLE_READ_ONLY;
	if (number == ERROR_IO_DEVICE || number == ERROR_CRC || number == ERROR_DISK_CORRUPT ||
	    number == ERROR_SEM_TIMEOUT) {
		sample->traits |= SAMPLE_FAILS;
		sample->error = UV_EIO;
	}
}

static HANDLE open_path(const wchar_t *path, DWORD rights)
{
	return CreateFileW(path, rights, FILE_SHARE_READ | FILE_SHARE_WRITE | FILE_SHARE_DELETE,
	                   nullptr, OPEN_EXISTING, FILE_FLAG_BACKUP_SEMANTICS, nullptr);
}

static bool read_volume(const wchar_t *path, DWORD *serial, DWORD *flags)
{
	wchar_t root[CONFIG_PATH_BYTES + 1];

	return GetVolumePathNameW(path, root, CONFIG_PATH_BYTES + 1) != 0 &&
	       GetVolumeInformationW(root, nullptr, 0, serial, nullptr, flags, nullptr, 0) != 0;
}

/* A share has the name of the server's file system. A Cluster Shared Volume has its own. */
static bool is_private(const wchar_t *path)
{
	wchar_t root[CONFIG_PATH_BYTES + 1], name[MAX_PATH + 1];

	return GetVolumePathNameW(path, root, CONFIG_PATH_BYTES + 1) != 0 &&
	       GetDriveTypeW(root) == DRIVE_FIXED &&
	       GetVolumeInformationW(root, nullptr, 0, nullptr, nullptr, nullptr, name,
	                             MAX_PATH + 1) != 0 &&
	       (wcscmp(name, L"NTFS") == 0 || wcscmp(name, L"ReFS") == 0);
}

static bool is_system(DWORD serial)
{
	wchar_t path[MAX_PATH];
	const UINT length = GetSystemDirectoryW(path, MAX_PATH);
	DWORD own, flags;

	return length > 0 && length < MAX_PATH && read_volume(path, &own, &flags) && own == serial;
}

static void synchronize(HANDLE directory, struct disk_sample *sample)
{
	constexpr int64_t TICKS_PER_SECOND = 10'000'000, SECONDS_TO_1970 = 11'644'473'600;
	uv_timeval64_t now;

	if (uv_gettimeofday(&now) != 0)
		return;
	FILE_BASIC_INFO times = {.ChangeTime.QuadPart =
	                             (now.tv_sec + SECONDS_TO_1970) * TICKS_PER_SECOND};

	if (SetFileInformationByHandle(directory, FileBasicInfo, &times, sizeof times) == 0 ||
	    FlushFileBuffers(directory) == 0)
		note_error(sample);
}

struct disk_sample platform_disk_probe(const char *path, bool syncs)
{
	struct disk_sample sample = {};
	wchar_t wide[CONFIG_PATH_BYTES];
	ULARGE_INTEGER available, total;
	DWORD serial, flags;

	if (MultiByteToWideChar(CP_UTF8, 0, path, -1, wide, CONFIG_PATH_BYTES) == 0)
		return sample;
	if (GetDiskFreeSpaceExW(wide, &available, &total, nullptr) == 0 ||
	    !read_volume(wide, &serial, &flags)) {
		note_error(&sample);
		return sample;
	}
	sample.traits = SAMPLE_EXISTS | (is_system(serial) ? SAMPLE_SYSTEM : 0U) |
	                (is_private(wide) ? SAMPLE_PRIVATE : 0U) |
	                ((flags & FILE_READ_ONLY_VOLUME) != 0 ? SAMPLE_READ_ONLY : 0U);
	sample.file_system = serial;
	sample.bytes = (struct disk_room){available.QuadPart, total.QuadPart};
	HANDLE directory = open_path(wide, FILE_ADD_FILE | FILE_WRITE_ATTRIBUTES);

	if (directory == INVALID_HANDLE_VALUE) {
		note_error(&sample);
		return sample;
	}
	sample.traits |= SAMPLE_WRITABLE;
	if (syncs)
		synchronize(directory, &sample);
	(void)CloseHandle(directory);
	return sample;
}

bool platform_disk_completions(const struct disk_sample *, uint64_t *count)
{
	*count = 0;
	return false;
}

/* The definition of a Windows service names no place for its data. */
const bool SERVICES_NAME_PATHS = false;

enum code platform_service_paths(const char *, disk_path_found *, void *, struct error *)
{
	return CODE_OK;
}
