/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The table of resource kinds by type.
 */
#include "daemon/resource/kinds/table.h"

const struct resource_ops *resource_kind(enum resource_type type)
{
	static const struct resource_ops *const kinds[] = {
	    [RESOURCE_VIP] = &vip_ops,
	    [RESOURCE_PROCESS] = &process_ops,
	    [RESOURCE_SCRIPT] = &script_ops,
	    [RESOURCE_OCF] = &ocf_ops,
	    [RESOURCE_SERVICE] = &service_ops,
	    [RESOURCE_FOLLOW] = &follow_ops,
	    [RESOURCE_DNS] = &dns_ops,
	    [RESOURCE_PROBE] = &inert_ops,
	    [RESOURCE_HEALTH_PORT] = &health_port_ops,
	    [RESOURCE_REPLICATED] = &replicated_ops,
	    [RESOURCE_ROUTE] = &route_ops,
	};
	return kinds[type];
}
