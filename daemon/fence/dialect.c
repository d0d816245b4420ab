/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Wherever a mistake could make a running node count as off, an agent is recognized by its metadata
 * as well as by its name, because a link or a script may hide the name.
 */
#include "daemon/fence/dialect.h"

#include <inttypes.h>
#include <string.h>

#include "config/fence.h"
#include "config/option.h"
#include "config/text.h"
#include "config/xml.h"

/* --- the method */

/* How each method is recognized in the metadata. The fence-agents library takes the agent's name
 * from the file name, so its agents are recognized by an option that no other agent has. `required`
 * is what older agents write for `automatic`. */
static const struct sign {
	enum fence_method method;
	const char *element, *name, *flag;
} signs[] = {
    {FENCE_FABRIC, "action", "on", "automatic"},
    {FENCE_FABRIC, "action", "on", "required"},
    {FENCE_SBD, "parameter", "sbd_path", NULL},
    {FENCE_KDUMP, "resource-agent", "fence_kdump", NULL},
    {FENCE_CONDITION, "parameter", "ping_targets", NULL},
};

static bool has_sign(const char *text, const struct sign *sign)
{
	struct xml_piece rest = {text, text + strlen(text)};

	for (struct xml_piece tag; xml_next_tag(&rest, &tag);)
		if (xml_equals(xml_name(tag), sign->element) &&
		    xml_equals(xml_attribute(tag, "name"), sign->name) &&
		    (sign->flag == nullptr || xml_is_true(xml_attribute(tag, sign->flag))))
			return true;
	return false;
}

enum fence_method metadata_method(const char *text)
{
	for (size_t i = 0; i < sizeof signs / sizeof *signs; i++)
		if (has_sign(text, &signs[i]))
			return signs[i].method;
	return FENCE_POWER;
}

/* The agents listed here must not be taken for power switches when they are missing or broken. A
 * locally written script that does not know `status` may power the node off whatever the action, so
 * it is not asked for metadata. An agent with the option `devices` is not such a script. */
enum fence_method metadata_assumed(const struct config_fence *fence)
{
	static const struct {
		const char *name;
		enum fence_method method;
	} known[] = {
	    {"fence_scsi", FENCE_FABRIC},
	    {"fence_mpath", FENCE_FABRIC},
	    {"fence_sbd", FENCE_SBD},
	    {"fence_kdump", FENCE_KDUMP},
	    {"fence_heuristics_ping", FENCE_CONDITION},
	};
	const char *name = fence_agent_name(fence);
	const bool has_metadata = fence->verify || strncmp(name, "fence_", strlen("fence_")) == 0 ||
	                          option_find(&fence->options, "devices", NULL) != NULL;

	for (size_t i = 0; i < sizeof known / sizeof *known; i++)
		if (strcmp(name, known[i].name) == 0)
			return known[i].method;
	return has_metadata && strcmp(fence->agent, "command") != 0 ? FENCE_UNKNOWN : FENCE_POWER;
}

/* The `off` of fence_sbd succeeds at once if a message is in the slot, although an earlier attempt
 * or another node may have written it a moment ago. Its `reboot`, which Pacemaker uses, always
 * writes the message and waits for msgwait, provided that the option `method` is cycle. */
const char *dialect_action(enum fence_method method, const char *action)
{
	return method == FENCE_SBD && strcmp(action, "off") == 0 ? "reboot" : action;
}

/* The status of fence_sbd shows only the message, which a node clears when it boots. fence_kdump
 * has no status. */
bool dialect_has_proof(enum fence_method method)
{
	return method != FENCE_SBD && method != FENCE_KDUMP;
}

const char *dialect_success(enum fence_method method, bool verify)
{
	if (method == FENCE_SBD)
		return "reset by sbd, and msgwait has passed, so the node counts as fenced";
	if (method == FENCE_KDUMP)
		return "found that the node has crashed, and its crash kernel (kdump) runs";
	if (method == FENCE_FABRIC)
		return verify ? "cut off from the storage and verified"
		              : "cut off from the storage, not verified";
	return verify ? "powered off and verified" : "powered off, not verified";
}

/* --- timeouts */

static const char *const LIMITS[] = {"power_timeout", "shell_timeout", "login_timeout"};

/* The fence-agents library disables a timeout by setting it to 0, which some agents take literally.
 * Other agents use a timeout as a pause, which must not be made longer. */
static const struct quirk {
	const char *agent;
	bool misreads_zero;
	const char *pause;
} quirks[] = {
    {"fence_alom", false, "power_timeout"},
    {"fence_compute", true, ""},
    {"fence_ldom", true, "shell_timeout"},
    {"fence_raritan_px3", true, "power_timeout"},
};

static struct quirk quirk_of(const struct config_fence *fence)
{
	for (size_t i = 0; i < sizeof quirks / sizeof *quirks; i++)
		if (strcmp(fence_agent_name(fence), quirks[i].agent) == 0)
			return quirks[i];
	return (struct quirk){.pause = ""};
}

/* Returns whether the agent's timeouts must be set to numbers instead of being disabled. The
 * fence-agents library can only disable all three at once, which would override a timeout that the
 * section sets. */
static bool needs_numbers(const struct config_fence *fence)
{
	bool needs =
	    quirk_of(fence).misreads_zero || fence_setting(fence, "disable_timeout") != NULL;

	for (size_t i = 0; i < sizeof LIMITS / sizeof *LIMITS; i++)
		needs |= fence_setting(fence, LIMITS[i]) != NULL;
	return needs && strcmp(fence->agent, "command") != 0;
}

void dialect_lines(const struct config_fence *fence, enum fence_method method,
                   char out[DIALECT_LINES_BYTES])
{
	const int64_t seconds = (fence->timeout.ns + 999999999) / 1000000000;

	out[0] = '\0';
	if (method == FENCE_KDUMP) { /* fence_kdump does not use the fence-agents library */
		if (fence_setting(fence, "param.timeout") == NULL)
			text_append(out, DIALECT_LINES_BYTES, "timeout=%" PRId64 "\n", seconds);
		return;
	}
	if (method == FENCE_SBD)
		text_append(out, DIALECT_LINES_BYTES, "method=cycle\n");
	for (size_t i = 0; needs_numbers(fence) && i < sizeof LIMITS / sizeof *LIMITS; i++)
		if (fence_setting(fence, LIMITS[i]) == NULL &&
		    strcmp(quirk_of(fence).pause, LIMITS[i]) != 0)
			text_append(out, DIALECT_LINES_BYTES, "%s=%" PRId64 "\n", LIMITS[i],
			            seconds);
}

/* The option disable_timeout would have the same effect as this variable, but an agent that does
 * not use the fence-agents library may reject that option. */
const char *dialect_timeout_variable(const struct config_fence *fence)
{
	return needs_numbers(fence) || strcmp(fence->agent, "command") == 0
	           ? NULL
	           : "PCMK_service=pacemaker-fenced";
}
