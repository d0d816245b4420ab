/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Kind `service`: a unit of the host's own manager of services. A script whose commands are acts of
 * this program (service_acts.h); and since its processes can be found without asking anybody, what
 * does not end in time is killed.
 */
#include "daemon/resource/kinds.h"
#include "daemon/resource/script/script.h"
#include "daemon/resource/service/acts.h"
#include "daemon/resource/service/check.h"

static enum verdict_of_status verdict(bool exited, int number, const char *last_line)
{
	(void)last_line;
	if (exited && number == SERVICE_IS_DOWN)
		return STATUS_SAYS_NOT_UP;
	return exited && (number == SERVICE_IS_FINE || number == SERVICE_IS_NOT)
	           ? STATUS_SAYS_UP
	           : STATUS_PROVES_NOTHING;
}

static const struct dialect dialect = {.is_plain = true, .verdict = verdict};

const struct resource_ops service_ops = {
    SCRIPT_OPS,
    .basis = BASIS_UNIT,
    .dialect = &dialect,
    .check = service_check,
};
