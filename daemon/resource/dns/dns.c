/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Kind `dns`: a name in the DNS that leads to the owner. A script whose commands are acts of this
 * program (dns/acts.h).
 *
 * When the role stops, the name stays as it is: the next owner replaces it, and a removal that
 * arrives late would take it from that one. The commands under way are killed, so that of the old
 * owner at most one datagram is left that is on its way already. If the server takes it after the
 * update of the new owner, the name leads to the old one until the `watch` of the new one notices.
 */
#include "daemon/check/resource.h"
#include "daemon/resource/kinds.h"
#include "daemon/resource/script/script.h"

/* Nothing of it runs, whatever the name leads to. */
static enum verdict_of_status verdict(bool exited, int number, const char *last_line)
{
	(void)exited;
	(void)number;
	(void)last_line;
	return STATUS_SAYS_NOT_UP;
}

static const struct dialect dialect = {
    .is_plain = true, .verdict = verdict, .ends_with_commands = true};

const struct resource_ops dns_ops = {
    SCRIPT_OPS,
    .dialect = &dialect,
    .check = dns_check,
};
