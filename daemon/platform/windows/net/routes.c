/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Roles have no routes on Windows.
 */
#include "daemon/platform/routes.h"

enum code routes_are_supported(struct error *error)
{
	return error_set(error, CODE_UNSUPPORTED,
	                 "resources of type route need Linux; use a resource of type script, or "
	                 "the value none for this node");
}

enum code routes_follow(struct network *network, struct error *error)
{
	(void)network;
	return routes_are_supported(error);
}

enum code routes_resolve(char text[ROUTE_TEXT_BYTES], struct error *error)
{
	(void)text, (void)error;
	return CODE_OK;
}

unsigned routes_interface(struct network *network, const struct route_entry *entry)
{
	(void)network, (void)entry;
	return 0;
}

enum code routes_add(struct network *network, const struct route_entry *entry, bool *is_new,
                     struct error *error)
{
	(void)network, (void)entry;
	*is_new = false;
	return routes_are_supported(error);
}

enum code routes_remove(struct network *network, const struct route_entry *entry, bool *was_present,
                        struct error *error)
{
	(void)network, (void)entry, (void)error;
	*was_present = false;
	return CODE_OK;
}
