/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The stub for builds that are static or lack the headers of libcrypto.
 */
#include "daemon/platform/x509.h"

static const char ABSENT[] = "this build of failoverd cannot read certificates: it lacks libcrypto";

enum code platform_certificate_read(struct der certificate,
                                    void (*visit)(void *context, enum certificate_part part,
                                                  struct der bytes),
                                    void *context, int64_t *ends_ms, struct error *error)
{
	(void)certificate, (void)visit, (void)context, (void)ends_ms;
	return error_set(error, CODE_UNSUPPORTED, "%s", ABSENT);
}

enum code platform_certificate_check_key(struct der certificate, struct der key,
                                         struct error *error)
{
	(void)certificate, (void)key;
	return error_set(error, CODE_UNSUPPORTED, "%s", ABSENT);
}
