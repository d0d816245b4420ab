/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The last change of a role in the status, as it was recorded.
 */
#include <string.h>

#include "config/text.h"
#include "daemon/base/json.h"
#include "daemon/status/sections.h"
#include "daemon/status/status.h"

void status_change(cJSON *role, const struct status_sources *from, uint8_t index,
                   struct instant now)
{
	const struct setup *setup = &from->config->setup;
	const struct cause *cause =
	    index < setup->role_count ? causes_last(from->causes, index) : nullptr;
	char text[CAUSE_TEXT_BYTES];

	if (cause == nullptr) {
		json_null(role, "change");
		return;
	}
	cJSON *json = cJSON_AddObjectToObject(role, "change");
	const struct span age = span_longer(instant_since(now, cause->at), span_ms(0));

	memcpy(text, cause->text, sizeof text);
	plain_make(text); /* it may come from another member, and may have been cut */
	json_text(json, "cause", cause_row(cause->code)->word, true);
	json_bool(json, "planned", cause->is_planned);
	json_bool(json, "recorded", cause->code != CAUSE_UNKNOWN);
	(void)cJSON_AddStringToObject(json, "text", text);
	json_member(json, "node", setup, cause->owner);
	json_member(json, "asked_on", setup, cause->asked_on);
	json_exact(json, "epoch_text", cause->epoch);
	json_ms(json, "ago_ms", (struct span){age.ns - (age.ns % span_ms(1000).ns)});
}
