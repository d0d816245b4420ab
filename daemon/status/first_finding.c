/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Measures how long the status has had findings, or has had none.
 */
#include "daemon/status/first_finding.h"

#include <stdio.h>

constexpr int LASTING_MS = 3 * FINDING_INTERVAL_MS;

void first_finding_set(struct first_finding *finding, const char *text, struct instant now)
{
	if (finding->since.ns == 0 || (text[0] == '\0') != (finding->text[0] == '\0'))
		finding->since = now;
	(void)snprintf(finding->text, sizeof finding->text, "%s", text);
}

static bool has_lasted(const struct first_finding *finding, struct instant now)
{
	return finding->since.ns != 0 &&
	       instant_since(now, finding->since).ns >= span_ms(LASTING_MS).ns;
}

const char *first_finding_lasting(const struct first_finding *finding, struct instant now)
{
	return has_lasted(finding, now) ? finding->text : "";
}

bool first_finding_is_long_absent(const struct first_finding *finding, struct span lease,
                                  struct instant now)
{
	return finding->text[0] == '\0' && has_lasted(finding, instant_minus(now, lease));
}
