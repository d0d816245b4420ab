/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Compares what it takes to stop a resource with what the configuration provides for the stop.
 */
#include "config/overlap.h"

#include <stdio.h>
#include <string.h>

#include "config/command.h"
#include "config/ocf.h"
#include "config/print.h"
#include "config/resource_type.h"

enum { RELEASE_MAX_MS = 10 * 60 * 1000, GUARD_GRACE_MS = 100 };

/* Returns the shortest `release`, in milliseconds, that covers a stop of this length. The guard
 * waits for a quarter of `release`, and at least for GUARD_GRACE_MS, before it replaces a hung
 * worker. */
static int64_t covering_release_ms(struct span stop)
{
	const int64_t ms = stop.ns / 1000000;
	if (ms == 0) /* only the agent knows the stop timeout */
		return INT64_MAX;
	return ms + (ms / 3 > GUARD_GRACE_MS ? ms / 3 : GUARD_GRACE_MS);
}

/* Returns the name of a role that lists the resource and that another node can take over without
 * fencing, or NULL. */
static const char *find_unfenced_role(const struct config *config,
                                      const struct config_resource *resource)
{
	for (uint8_t r = 0; r < config->setup.role_count; r++) {
		const struct setup_role *role = &config->setup.roles[r];
		if (memchr(config->roles[r].resources, (int)(resource - config->resources),
		           config->roles[r].resource_count) != NULL &&
		    role->node_count > 1 && !role->retired && !role->fences &&
		    !ocf_is_on_drbd(config, r, resource))
			return role->name;
	}
	return NULL;
}

bool overlap_find(const struct config *config, const struct config_resource *resource,
                  struct span unit_stop, char text[OVERLAP_TEXT_BYTES])
{
	char release[SPAN_TEXT_BYTES] = "";
	if (type_key(resource->type, "kill_suffices") == NULL ||
	    resource->kill_suffices == KILL_SUFFICES ||
	    (resource->type == RESOURCE_SERVICE && unit_stop.ns == 0))
		return false;
	if (resource->everywhere || resource->accepts_overlap || config->accepts_overlap ||
	    config->watchdog == USE_REQUIRED || config->setup.is_pair)
		return false;
	const char *role = find_unfenced_role(config, resource);
	const int64_t needed_ms =
	    covering_release_ms(resource->stop_timeout.ns > 0 ? resource->stop_timeout : unit_stop);
	if (role == NULL || needed_ms <= config->setup.timing.release.ns / 1000000)
		return false;
	if (needed_ms <= RELEASE_MAX_MS)
		span_text(span_ms(needed_ms), release);
	(void)snprintf(text, OVERLAP_TEXT_BYTES,
	               "%s may run twice in a partition, as only a stop command ends resource "
	               "%s: set fence, watchdog = required, %s%s, accept_overlap or kill_suffices",
	               role, resource->name,
	               release[0] != '\0' ? "release = " : "stop_timeout and release", release);
	return true;
}

/* Returns the file name of the command's program. The program of an OCF agent has its name. */
static const char *program_of(const struct command *command)
{
	const char *slash = strrchr(command->words, '/');
	return slash == NULL ? command->words : slash + 1;
}

static bool stop_does_not_wait(const struct subject *on, struct evidence *evidence)
{
	const struct command *stop = &on->draft->config->resources[on->a->index].stop;
	(void)evidence;
	return strcmp(program_of(stop), "systemctl") == 0 && command_has_word(stop, "--no-block");
}

/* Detects kill_suffices = yes for an agent or a program whose work is done by the kernel or by
 * another daemon. */
static bool kill_cannot_suffice(const struct subject *on, struct evidence *evidence)
{
	static const char *const agents[] = {"Filesystem",     "LVM",    "LVM-activate", "Raid1",
	                                     "VirtualDomain",  "Xen",    "ZFS",          "docker",
	                                     "docker-compose", "mdraid", "podman",       NULL};
	static const char *const programs[] = {"docker", "docker-compose", "mount", "virsh", NULL};
	const struct config_resource *resource = &on->draft->config->resources[on->a->index];
	const char *program = program_of(&resource->start);
	const char *const *name = resource->type == RESOURCE_OCF ? agents : programs;
	while (*name != NULL && strcmp(*name, program) != 0)
		name++;
	evidence_add(evidence, 'x', program);
	return resource->kill_suffices == KILL_SUFFICES && *name != NULL;
}

const struct rule overlap_rules[] = {
    {RULE_ERROR, kill_cannot_suffice, .a = IN_RESOURCE,
     .keys = {{SECTION_RESOURCE, "kill_suffices"}},
     .sentence = "{a} has kill_suffices = yes, but killing processes does not stop what the "
                 "program {x} starts; remove kill_suffices"},
    {RULE_ERROR, stop_does_not_wait, .a = IN_RESOURCE, .keys = {{SECTION_RESOURCE, "stop"}},
     .sentence = "{a}: with --no-block in the stop command, systemctl returns while the unit still "
                 "runs, and another node would start the unit too; remove --no-block"},
    {.sentence = NULL},
};
