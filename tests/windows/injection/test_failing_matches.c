/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What [match] reads on Windows, while calls of Windows fail. A wrong value, or one that counts as
 * missing, would make a sound node differ from the others.
 */
#include <check.h>
#include <stdio.h>
#include <string.h>

#include "daemon/platform/service_check.h"
#include "daemon/platform/x509.h"
#include "tests/suite.h"
#include "tests/windows/injection/injector.h"
#include "tests/windows/injection/sweep.h"

struct value {
	size_t length;
	uint8_t bytes[8192];
};

static enum code read_registry_value(struct value *value, struct error *error)
{
	return platform_registry_read(
	    "HKLM\\SOFTWARE\\Microsoft\\Windows NT\\CurrentVersion\\ProductName", value->bytes,
	    sizeof value->bytes, &value->length, error);
}

static void fold(void *context, const uint8_t *bytes, size_t length)
{
	struct value *value = context;
	for (size_t i = 0; i < length; i++)
		value->bytes[value->length++ % sizeof value->bytes] ^= bytes[i];
}

static enum code read_registry_key(struct value *value, struct error *error)
{
	struct registry_walk walk = {.found = fold, .context = value};
	return platform_registry_walk(
	    "HKLM\\SOFTWARE\\Microsoft\\Windows NT\\CurrentVersion\\ProfileList", &walk, error);
}

static enum code read_account(struct value *value, struct error *error)
{
	return platform_service_account("Spooler", value->bytes, sizeof value->bytes,
	                                &value->length, error);
}

static enum code read_version(struct value *value, struct error *error)
{
	uint32_t version[FILE_VERSION_WORDS] = {0};
	const enum code code =
	    platform_file_version("C:\\windows\\system32\\kernel32.dll", version, error);
	fold(value, (const uint8_t *)version, sizeof version);
	return code;
}

static void fold_part(void *context, enum certificate_part part, struct der der)
{
	(void)part;
	fold(context, der.bytes, der.length);
}

static enum code read_certificate(const char *place, struct value *value, struct error *error)
{
	struct value found = {0};
	int64_t ends_ms;
	const enum code code =
	    platform_certificate_find(place, found.bytes, sizeof found.bytes, &found.length, error);
	return code != CODE_OK ? code
	                       : platform_certificate_read((struct der){found.bytes, found.length},
	                                                   fold_part, value, &ends_ms, error);
}

/* Wine puts this root certificate of Microsoft into every store of roots. */
static enum code read_by_name(struct value *value, struct error *error)
{
	return read_certificate("Root\\Microsoft Root Authority", value, error);
}

static enum code read_by_thumbprint(struct value *value, struct error *error)
{
	return read_certificate("Root\\A43489159A520F0D93D032CCAF37E7FE20A8B419", value, error);
}

static enum code (*const readers[])(struct value *value, struct error *error) = {
    read_registry_value, read_registry_key, read_account,
    read_version,        read_by_name,      read_by_thumbprint,
};

START_TEST(a_value_is_right_or_the_cause_is_named)
{
	struct value truth = {0};
	struct error error = {0};
	ck_assert_msg(readers[_i](&truth, &error) == CODE_OK, "%s", error.text);
	ck_assert_uint_gt(truth.length, 0);
	while (sweep_next()) {
		struct value found = {0};
		error = (struct error){0};
		sweep_begin();
		const enum code code = readers[_i](&found, &error);
		sweep_end();
		if (code == CODE_OK)
			sweep_expect(memcmp(&found, &truth, sizeof found) == 0,
			             "the value differs");
		else
			sweep_expect(code != CODE_NOT_FOUND && code != CODE_INVALID &&
			                 sweep_is_named(error.text),
			             error.text);
	}
}
END_TEST

int main(void)
{
	const struct suite suite = {
	    .name = "failing matches",
	    .teardown = sweep_judge,
	    .loops = {{a_value_is_right_or_the_cause_is_named, sizeof readers / sizeof *readers}}};
	injector_install();
	return suite_run(&suite, NULL);
}
