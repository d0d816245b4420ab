/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The histogram is sparse: pairs of an upper limit in milliseconds and a count.
 */
#include "daemon/control/status_timing.h"

#include "daemon/base/json.h"

static void add_classes(cJSON *to, const struct margin *margin)
{
	cJSON *classes = cJSON_AddArrayToObject(to, "classes");

	for (unsigned i = 0; i < MARGIN_CLASSES; i++) {
		cJSON *class;

		if (margin->classes[i] == 0)
			continue;
		class = cJSON_CreateArray();
		(void)cJSON_AddItemToArray(class,
		                           cJSON_CreateNumber((double)margin_limit(i).ns / 1e6));
		(void)cJSON_AddItemToArray(class, cJSON_CreateNumber(margin->classes[i]));
		(void)cJSON_AddItemToArray(classes, class);
	}
}

void status_timing(cJSON *json, const struct timing *timing, const struct margin *margin)
{
	cJSON *to = cJSON_AddObjectToObject(json, "timing");
	cJSON *renewals;

	json_ms(to, "heartbeat_ms", timing->heartbeat);
	json_ms(to, "lease_ms", timing->lease);
	json_ms(to, "release_ms", timing->release);
	json_ms(to, "promise_ms", timing_promise(*timing));
	renewals = cJSON_AddObjectToObject(to, "renewals");
	json_number(renewals, "count", margin->count);
	add_classes(renewals, margin);
}
