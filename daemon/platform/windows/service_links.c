/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Windows starts what a service depends on, and stop orders include its dependants: see
 * service_order.c. A dependency on a load order group starts no service on demand.
 */
#include "daemon/platform/windows/service_links.h"

#include <stdlib.h>

enum { CONFIG_BYTES = 8 * 1024 /* the most Windows has */, DEPENDANTS_BYTES = 64 * 1024 };

static void report(const struct service_link_sink *sink, const wchar_t *name, unsigned effects)
{
	char unit[SERVICE_ID_BYTES];
	if (name[0] != SC_GROUP_IDENTIFIERW && scm_unit_of(name, unit))
		sink->found(sink->context, unit, effects, "DependOnService");
}

/* Only `check` uses them, so a manager that does not list them is no error. */
static void report_dependants(SC_HANDLE service, const struct service_link_sink *sink)
{
	ENUM_SERVICE_STATUSW *all = malloc(DEPENDANTS_BYTES);
	DWORD size, count = 0;
	if (all != NULL && EnumDependentServicesW(service, SERVICE_STATE_ALL, all, DEPENDANTS_BYTES,
	                                          &size, &count))
		for (DWORD i = 0; i < count; i++)
			report(sink, all[i].lpServiceName, LINK_STARTED_BY);
	free(all);
}

enum code service_links_ask(SC_HANDLE manager, const char *unit,
                            const struct service_link_sink *sink, struct service_traits *traits,
                            struct error *error)
{
	union {
		QUERY_SERVICE_CONFIGW config;
		BYTE room[CONFIG_BYTES];
	} answer;
	wchar_t name[SCM_NAME_UNITS];
	DWORD size;
	*traits = (struct service_traits){0};
	if (!scm_name_of(unit, name))
		return CODE_OK;
	wchar_t *needs = scm_copy_needs(name);
	if (needs == NULL)
		return error_set(error, CODE_SYSTEM, "out of memory");
	for (const wchar_t *at = needs; *at != L'\0'; at += wcslen(at) + 1)
		report(sink, at, LINK_STARTS | LINK_STOPS_WITH);
	free(needs);
	SC_HANDLE service =
	    OpenServiceW(manager, name, SERVICE_QUERY_CONFIG | SERVICE_ENUMERATE_DEPENDENTS);
	/* Windows hides some of its own services. */
	if (service == NULL)
		return CODE_OK;
	traits->is_automatic = QueryServiceConfigW(service, &answer.config, sizeof answer, &size) &&
	                       answer.config.dwStartType <= SERVICE_AUTO_START;
	/* What is automatic may have hundreds, and needs no other reason to start. */
	if (!traits->is_automatic)
		report_dependants(service, sink);
	CloseServiceHandle(service);
	return CODE_OK;
}
