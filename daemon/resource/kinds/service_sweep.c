/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Chooses between the ordinary stop of a service and a run of its stop commands alone.
 */
#include "daemon/resource/kinds/service_sweep.h"

#include <stdio.h>

#include "daemon/platform/service_manager.h"

enum service_result service_sweep(const char *name)
{
	struct service_manager *manager = NULL;
	struct service_view view;
	struct error error;
	enum code code = service_manager_open(&manager, name, &error);
	if (code == CODE_OK)
		code = service_query(manager, &view, &error);
	const bool runs =
	    code == CODE_OK && (view.has_processes || service_judge_stop(&view) != JUDGED_FINE);
	if (code == CODE_OK && !runs)
		code = view.state == SERVICE_ABSENT
		           ? error_set(&error, CODE_NOT_FOUND, "%s", view.text)
		           : service_order(manager, ORDER_SWEEP, &error);
	service_manager_close(manager);
	if (code == CODE_OK)
		return runs ? service_stop(name) : SERVICE_IS_FINE;
	(void)puts(code == CODE_DENIED
	               ? "only root may run ExecStop= of an inactive unit: set user = root"
	               : error.text);
	return SERVICE_IS_NOT;
}
