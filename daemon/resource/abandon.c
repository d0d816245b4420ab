/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The one rule for all kinds whose processes can be found.
 */
#include "daemon/resource/abandon.h"

#include <stdlib.h>

#include "daemon/base/timer.h"
#include "daemon/io/handover.h"
#include "daemon/platform/process_group.h"
#include "daemon/resource/callbacks.h"

constexpr int LOOK_AGAIN_MS = 500;

/* The paths of an orphan are not watched, so nothing is known about them. */
bool abandon_is_allowed(const struct resource *resource)
{
	const struct resource_context *context = resource->context;

	if (context->hooks == nullptr || context->hooks->abandons == nullptr ||
	    resource->recorded != nullptr || resource->stop_mode != STOP_RECORDED)
		return false;
	const uint8_t role = resource_role(resource);

	return role < context->config->setup.role_count &&
	       context->hooks->abandons(context->hooks->context, role);
}

bool abandon_processes(const struct resource *resource, const struct child_id *id, bool do_its_work)
{
	if (!abandon_is_allowed(resource))
		return false;
	const struct group_fate fate = process_group_fate_of_child(id);

	if (fate.may_run || !fate.has_killed)
		return false;
	if (!do_its_work)
		return true;
	log_write(resource->context->log, LEVEL_WARNING,
	          "resource %s: killed; it exits when its disk answers, and counts as stopped",
	          resource->config->name);
	handover_put(resource->context->handover, HANDOVER_ABANDONED, resource->config->name, id,
	             sizeof *id);
	return true;
}

struct remains {
	struct resource *resource;
	struct timer *timer; /* owned */
	bool objects;
};

static bool do_remain(const struct resource *resource)
{
	struct handover *handover = resource->context->handover;
	struct child_id id;

	if (!handover_get(handover, HANDOVER_ABANDONED, resource->config->name, &id, sizeof id))
		return false;
	id.group[sizeof id.group - 1] = '\0';
	if (process_group_fate_of_child(&id).has_killed)
		return true;
	handover_remove(handover, HANDOVER_ABANDONED, resource->config->name);
	return false;
}

/* An objection of the kind itself, such as a missing user, lasts as long as the worker. */
void remains_look(struct remains *remains)
{
	struct resource *resource = remains->resource;

	if (resource->recorded != nullptr || resource->context->hooks == nullptr ||
	    (!remains->objects && resource->objections[OBJECTOR_KIND].holds))
		return;
	const bool objects = do_remain(resource);

	if (objects)
		timer_set(remains->timer, span_ms(LOOK_AGAIN_MS));
	if (objects == remains->objects)
		return;
	remains->objects = objects;
	resource_set_fit(resource, !objects, "its killed processes still wait for their disk");
}

static void look_again(void *context)
{
	remains_look(context);
}

struct remains *remains_open(struct resource *resource)
{
	struct remains *remains = calloc(1, sizeof *remains);

	if (remains == nullptr)
		return nullptr;
	remains->resource = resource;
	remains->timer = timer_open(resource->context->loop, look_again, remains);
	if (remains->timer == nullptr) {
		free(remains);
		return nullptr;
	}
	remains_look(remains);
	return remains;
}

void remains_close(struct remains *remains)
{
	if (remains != nullptr)
		timer_close(remains->timer);
	free(remains);
}
