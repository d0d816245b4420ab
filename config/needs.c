/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Resources that refer to resources.
 */
#include "config/needs.h"

#include <string.h>

#include "config/nearest.h"
#include "config/value.h"

static const char NONE[] = "none";

static enum code add(struct config_resource *resource, uint8_t index, const char *text,
                     struct error *error)
{
	if (memchr(resource->needs, index, resource->need_count) != NULL)
		return error_set(error, CODE_INVALID, "'%s' is listed twice", text);
	if (resource->need_count == CONFIG_ROLE_RESOURCES_MAX)
		return error_set(error, CODE_TOO_LARGE, "there are more than %d resources",
		                 CONFIG_ROLE_RESOURCES_MAX);
	resource->needs[resource->need_count++] = index;
	return CODE_OK;
}

enum code take_need(const struct field *field, void *at, const char *text, struct error *error)
{
	const struct config *config = field->config;
	struct config_resource *resource = at;
	struct guess guess = guess_of(text);
	char sentence[GUESS_SENTENCE_BYTES];
	const bool is_none = strcmp(text, NONE) == 0;
	if (resource->has_needs && (is_none || resource->need_count == 0))
		return error_set(error, CODE_INVALID, "none cannot be combined with others");
	resource->has_needs = true;
	if (is_none)
		return CODE_OK;
	for (uint8_t i = 0; i < config->resource_count; i++) {
		if (i != field->index)
			guess_offer(&guess, config->resources[i].name);
		if (strcmp(config->resources[i].name, text) == 0)
			return add(resource, i, text, error);
	}
	guess_sentence(&guess, sentence);
	return error_set(error, CODE_INVALID, "there is no [resource %s]; %s",
	                 excerpt_of(text).text, sentence);
}

bool format_needs(const void *at, const struct config *config, struct text *out)
{
	const struct config_resource *resource = at;
	const size_t start = out->length;
	if (resource->has_needs && resource->need_count == 0)
		text_add(out, NONE);
	for (uint8_t i = 0; i < resource->need_count; i++)
		if (config->resources[resource->needs[i]].turn == 0)
			text_add_item(out, start, config->resources[resource->needs[i]].name);
	return resource->has_needs;
}

static bool has(uint16_t places, uint8_t place)
{
	return (places >> place & 1) != 0;
}

/* What it says itself. */
static uint16_t needs_directly(const struct config *config, const struct config_role *role,
                               uint8_t place)
{
	const struct config_resource *resource = &config->resources[role->resources[place]];
	uint16_t needs = 0;
	if (!resource->has_needs)
		return (uint16_t)((1U << place) - 1);
	for (uint8_t i = 0; i < role->resource_count; i++)
		if (memchr(resource->needs, role->resources[i], resource->need_count) != NULL)
			needs |= (uint16_t)(1U << i);
	return needs;
}

uint16_t needs_of(const struct config *config, uint8_t role, uint8_t place)
{
	const struct config_role *of = &config->roles[role];
	uint16_t needs = needs_directly(config, of, place), before;
	do {
		before = needs;
		for (uint8_t i = 0; i < of->resource_count; i++)
			if (has(before, i))
				needs |= needs_directly(config, of, i);
	} while (needs != before);
	return needs;
}

uint16_t needs_dependents(const struct config *config, uint8_t role, uint8_t place)
{
	const struct config_role *of = &config->roles[role];
	uint16_t dependents = 0;
	if (!config->resources[of->resources[place]].restart_dependents)
		return 0;
	for (uint8_t i = 0; i < of->resource_count; i++) {
		const bool names_it = config->resources[of->resources[i]].has_needs &&
		                      has(needs_directly(config, of, i), place);
		if (has(needs_of(config, role, i), place) &&
		    (names_it || config_is_critical(config, role, place) ||
		     !config_is_critical(config, role, i)))
			dependents |= (uint16_t)(1U << i);
	}
	return dependents;
}

static const char *name_at(const struct config *config, const struct config_role *role,
                           uint8_t place)
{
	return config->resources[role->resources[place]].name;
}

/* The first of its needs that the role does not have; NULL: it has all. */
static const char *find_foreign(const struct config *config, const struct config_role *role,
                                uint8_t place)
{
	const struct config_resource *resource = &config->resources[role->resources[place]];
	for (uint8_t i = 0; i < resource->need_count; i++)
		if (memchr(role->resources, resource->needs[i], role->resource_count) == NULL)
			return config->resources[resource->needs[i]].name;
	return NULL;
}

/* Another that needs `place` and is needed by it; `place` itself: there is no other. */
static uint8_t find_opposite(const struct config *config, uint8_t role, uint8_t place)
{
	for (uint8_t i = 0; i < config->roles[role].resource_count; i++)
		if (i != place && has(needs_of(config, role, place), i) &&
		    has(needs_of(config, role, i), place))
			return i;
	return place;
}

bool needs_are_impossible(const struct subject *on, struct evidence *evidence)
{
	const struct config *config = on->draft->config;
	const struct config_role *role = &config->roles[on->a->index];
	for (uint8_t i = 0; i < role->resource_count; i++) {
		const char *foreign = find_foreign(config, role, i);
		const bool is_ring = has(needs_of(config, on->a->index, i), i);
		if (foreign == NULL && !is_ring)
			continue;
		note(evidence, 'x', name_at(config, role, i));
		note(evidence, 'y',
		     foreign != NULL
		         ? foreign
		         : name_at(config, role, find_opposite(config, on->a->index, i)));
		note(evidence, 'z',
		     foreign != NULL ? "which is none of its resources"
		                     : "which needs it; one without a key 'needs' needs all "
		                       "that precede it");
		return true;
	}
	return false;
}
