/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A keytab of version 0x502 is a series of entries, each preceded by its signed length; a negative
 * length marks a hole. An entry begins with the number of components, the realm and the components.
 * See https://web.mit.edu/kerberos/krb5-latest/doc/formats/keytab_file_format.html
 */
#include "daemon/resource/kinds/keytab.h"

#include <sodium.h>
#include <stdio.h>
#include <string.h>
#include <uv.h>

#include "daemon/io/file.h"

enum { KEYTAB_BYTES = 128 * 1024, VERSION = 0x502, HEAD_BYTES = 2 };

static uint32_t read16(const uint8_t *at)
{
	return (uint32_t)at[0] << 8 | at[1];
}

static bool read_account(const uint8_t *entry, size_t size, char account[KERBEROS_NAME_BYTES])
{
	if (size < 4 || read16(entry) != 1)
		return false;
	const size_t name = 4 + read16(entry + 2) + 2;
	if (name > size || read16(entry + name - 2) > size - name)
		return false;
	(void)snprintf(account, KERBEROS_NAME_BYTES, "%.*s", (int)read16(entry + name - 2),
	               (const char *)entry + name);
	return true;
}

/* Returns the offset of the first entry whose principal is an account, or 0 if there is none. */
static size_t find_account(const uint8_t *bytes, size_t length, char account[KERBEROS_NAME_BYTES])
{
	if (length < HEAD_BYTES || read16(bytes) != VERSION)
		return 0;
	for (size_t at = HEAD_BYTES; length - at >= 4;) {
		const uint32_t field = read16(bytes + at) << 16 | read16(bytes + at + 2);
		const bool is_hole = field > INT32_MAX;
		const uint32_t size = is_hole ? ~field + 1 : field;
		if (size == 0 || size > length - at - 4)
			break;
		if (!is_hole && read_account(bytes + at + 4, size, account))
			return at;
		at += 4 + (size_t)size;
	}
	return 0;
}

/* Makes this process log in with the keytab's first account principal. The keytab is read at each
 * use, because a domain member changes its keys from time to time. */
enum code keytab_use(const char *path, char account[KERBEROS_NAME_BYTES], struct error *error)
{
	uint8_t bytes[KEYTAB_BYTES];
	size_t length = 0;
	*account = '\0';
	(void)uv_os_setenv("KRB5_CLIENT_KTNAME", path);
	(void)uv_os_setenv("KRB5CCNAME", "MEMORY:");
	enum code code = file_read(path, bytes, sizeof bytes, &length, error);
	const size_t first = code == CODE_OK ? find_account(bytes, length, account) : 0;
	if (first > HEAD_BYTES) {
		memmove(bytes + HEAD_BYTES, bytes + first, length - first);
		code = kerberos_use_keys(bytes, HEAD_BYTES + length - first, error);
	}
	sodium_memzero(bytes, sizeof bytes);
	return code;
}
