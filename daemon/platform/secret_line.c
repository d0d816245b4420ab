/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A secret as one line of printable text: the half of secret.h that is the same on every system.
 */
#include "daemon/platform/secret.h"

#include <sodium.h>

static enum code check_line(const char *path, const char *line, size_t length, struct error *error)
{
	if (length == 0)
		return error_set(error, CODE_INVALID, "%s: contains no secret", path);
	for (size_t i = 0; i < length; i++)
		if ((unsigned char)line[i] < ' ' || line[i] == 0x7f)
			return error_set(error, CODE_INVALID,
			                 "%s: expected one line of printable characters", path);
	return CODE_OK;
}

/* `got` == `size`: there may be more. */
static enum code take_line(const char *path, char *secret, size_t size, size_t got, size_t *length,
                           struct error *error)
{
	size_t end = got;
	if (end > 0 && secret[end - 1] == '\n')
		end--;
	if (end < got && end > 0 && secret[end - 1] == '\r')
		end--;
	if (end == size)
		return error_set(error, CODE_INVALID, "%s: a secret has at most %zu characters",
		                 path, size - 2);
	enum code code = check_line(path, secret, end, error);
	if (code != CODE_OK)
		return code;
	sodium_memzero(secret + end, size - end);
	*length = end;
	return CODE_OK;
}

enum code platform_secret_read(const char *path, char *secret, size_t size, size_t *length,
                               struct error *error)
{
	size_t got = 0;
	enum code code = platform_secret_bytes(path, secret, size, &got, error);
	if (code == CODE_OK)
		code = take_line(path, secret, size, got, length, error);
	if (code != CODE_OK)
		sodium_memzero(secret, size);
	return code;
}
