/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Windows has no connection tracking table that the daemon could edit.
 */
#include "daemon/platform/conntrack.h"

bool conntrack_has_entries(void)
{
	return false;
}

enum code conntrack_delete(const struct conntrack_filter *filter, size_t *deleted,
                           struct error *error)
{
	(void)filter, (void)error;
	*deleted = 0;
	return CODE_OK;
}
