/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Reads all values and subkeys of a registry key, within limits. What another program changes
 * meanwhile may be missed or be seen twice; the next walk corrects that.
 */
#include <stdlib.h>
#include <string.h>
#include <wchar.h>
#include <windows.h>

#include "daemon/platform/service_check.h"
#include "daemon/platform/windows/system.h"

/* The name limits are those of Microsoft's "Registry element size limits", plus the terminating
 * zero. */
enum {
	KEY_UNITS = 256,
	VALUE_UNITS = 16384,
	PATH_UNITS = (REGISTRY_DEPTH_MAX + 1) * KEY_UNITS,
	ENTRY_BYTES =
	    (PATH_UNITS + VALUE_UNITS) * sizeof(wchar_t) + sizeof(DWORD) + REGISTRY_BYTES_MAX,
};

/* The buffers of a walk. An `entry` is the path of a subkey; for a value, the path is followed by a
 * zero, the name, a zero, the type and the data. Only the pages that are used take up memory. */
struct reader {
	struct registry_walk *walk;
	size_t data_bytes; /* the size of the value data read so far */
	wchar_t path[PATH_UNITS];
	wchar_t name[VALUE_UNITS];
	uint8_t data[REGISTRY_BYTES_MAX];
	uint8_t entry[ENTRY_BYTES];
};

static bool is_full(const struct registry_walk *walk)
{
	return walk->values + walk->subkeys == REGISTRY_ENTRIES_MAX;
}

static size_t append(struct reader *reader, size_t at, const void *bytes, size_t length)
{
	memcpy(reader->entry + at, bytes, length);
	return at + length;
}

/* Appends a name in lower case, since Windows ignores the case of names. Only ASCII letters are
 * folded, because the table for other letters varies between Windows versions. */
static size_t append_name(struct reader *reader, size_t at, const wchar_t *name, size_t units)
{
	for (size_t i = 0; i < units; i++) {
		const bool is_capital = name[i] >= L'A' && name[i] <= L'Z';
		const wchar_t unit = is_capital ? (wchar_t)(name[i] - L'A' + L'a') : name[i];
		at = append(reader, at, &unit, sizeof unit);
	}
	return append(reader, at, L"", sizeof(wchar_t));
}

static void note_write(struct reader *reader, HKEY key)
{
	static const int64_t TICKS_A_SECOND = 10000000, S_BEFORE_1970 = 11644473600;
	struct registry_walk *walk = reader->walk;
	wchar_t cut[REGISTRY_NAME_BYTES / 3]; /* a UTF-16 unit takes at most three bytes of UTF-8 */
	FILETIME time;
	if (RegQueryInfoKeyW(key, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL,
	                     &time) != ERROR_SUCCESS)
		return;
	const int64_t at_s =
	    (int64_t)((uint64_t)time.dwHighDateTime << 32 | time.dwLowDateTime) / TICKS_A_SECOND -
	    S_BEFORE_1970;
	if (at_s < walk->written_s)
		return;
	walk->written_s = at_s;
	(void)wide_format(cut, sizeof cut / sizeof *cut, L"%ls",
	                  reader->path + (reader->path[0] == L'\\'));
	(void)text_from_wide(cut, walk->written, sizeof walk->written);
}

static LSTATUS read_values(struct reader *reader, HKEY key)
{
	for (DWORD i = 0;; i++) {
		DWORD units = VALUE_UNITS, type = 0;
		DWORD length = (DWORD)(REGISTRY_BYTES_MAX - reader->data_bytes);
		const LSTATUS failed =
		    RegEnumValueW(key, i, reader->name, &units, NULL, &type, reader->data, &length);
		if (failed != ERROR_SUCCESS)
			return failed == ERROR_NO_MORE_ITEMS ? ERROR_SUCCESS : failed;
		if (is_full(reader->walk))
			return ERROR_MORE_DATA;
		size_t at = append_name(reader, 0, reader->path, wcslen(reader->path));
		at = append_name(reader, at, reader->name, units);
		at = append(reader, at, &type, sizeof type);
		at = append(reader, at, reader->data, length);
		reader->data_bytes += length;
		reader->walk->values++;
		reader->walk->found(reader->walk->context, reader->entry, at);
		SecureZeroMemory(reader->entry, at); /* the data may be a secret */
		SecureZeroMemory(reader->data, length);
	}
}

static LSTATUS read_key(struct reader *reader, HKEY parent, const wchar_t *name, unsigned depth);

static LSTATUS read_subkeys(struct reader *reader, HKEY key, unsigned depth)
{
	const size_t used = wcslen(reader->path);
	wchar_t *name = reader->path + used + 1;
	for (DWORD i = 0;; i++) {
		DWORD units = KEY_UNITS;
		LSTATUS failed =
		    RegEnumKeyExW(key, i, reader->name, &units, NULL, NULL, NULL, NULL);
		if (failed != ERROR_SUCCESS)
			return failed == ERROR_NO_MORE_ITEMS ? ERROR_SUCCESS : failed;
		if (depth == REGISTRY_DEPTH_MAX || is_full(reader->walk))
			return ERROR_MORE_DATA;
		reader->path[used] = L'\\';
		memcpy(name, reader->name, (units + 1) * sizeof *name);
		reader->walk->subkeys++;
		reader->walk->found(reader->walk->context, reader->entry,
		                    append_name(reader, 0, reader->path, used + 1 + units));
		failed = read_key(reader, key, name, depth + 1);
		/* A subkey that was deleted meanwhile does not make the whole key missing. */
		if (failed != ERROR_SUCCESS && failed != ERROR_FILE_NOT_FOUND &&
		    failed != ERROR_KEY_DELETED)
			return failed;
		reader->path[used] = L'\0';
	}
}

/* After a failure, reader->path names the subkey that caused it. */
static LSTATUS read_key(struct reader *reader, HKEY parent, const wchar_t *name, unsigned depth)
{
	HKEY key;
	LSTATUS failed = RegOpenKeyExW(parent, name, 0, KEY_READ, &key);
	if (failed != ERROR_SUCCESS)
		return failed;
	note_write(reader, key);
	failed = read_values(reader, key);
	if (failed == ERROR_SUCCESS)
		failed = read_subkeys(reader, key, depth);
	(void)RegCloseKey(key);
	return failed;
}

enum code platform_registry_walk(const char *path, struct registry_walk *walk, struct error *error)
{
	wchar_t key[TEXT_PATH_UNITS];
	char subkey[REGISTRY_NAME_BYTES];
	if (!text_to_wide(path + strlen("HKLM\\"), key, TEXT_PATH_UNITS))
		return error_set(error, CODE_INVALID, "%s: not UTF-8", path);
	struct reader *reader = malloc(sizeof *reader);
	if (reader == NULL)
		return error_set(error, CODE_SYSTEM, "out of memory");
	reader->walk = walk;
	reader->data_bytes = 0;
	reader->path[0] = L'\0';
	const LSTATUS failed = read_key(reader, HKEY_LOCAL_MACHINE, key, 0);
	(void)text_from_wide(reader->path, subkey, sizeof subkey);
	free(reader);
	if (failed == ERROR_MORE_DATA)
		return error_set(error, CODE_TOO_LARGE,
		                 "registry key %s has more than %d values and subkeys, %d levels "
		                 "or %d KiB: compare a smaller key",
		                 path, REGISTRY_ENTRIES_MAX, REGISTRY_DEPTH_MAX,
		                 REGISTRY_BYTES_MAX / 1024);
	if (failed == ERROR_FILE_NOT_FOUND || failed == ERROR_KEY_DELETED)
		return error_set(error, CODE_NOT_FOUND,
		                 "%s: there is no such value or key in the registry", path);
	return failed == ERROR_SUCCESS
	           ? CODE_OK
	           : system_failure(error, (uint32_t)failed,
	                            "%s%s: cannot be read from the registry", path, subkey);
}
