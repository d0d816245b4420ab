/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The file `footprints` has a line for each resource: its name, the digest of its stop command, by
 * which it is found after a renaming, the letter of its work, and its containers, with "?" before a
 * suspect. The hand-over record lists the resources that were started or stopped since the host
 * booted.
 */
#include "daemon/resource/footprint.h"

#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "config/digest.h"
#include "config/text.h"
#include "daemon/base/keyvalue.h"
#include "daemon/io/file.h"
#include "daemon/io/handover.h"
#include "daemon/io/writer.h"
#include "daemon/resource/run_record.h"
#include "proto/base/count.h"

enum {
	CONTAINERS_BYTES = FOOTPRINT_CONTAINERS_MAX * (CONTAINER_NAME_BYTES + 1) + 1,
	LINE_BYTES = NAME_BYTES + 32 + 3 * CONTAINERS_BYTES, /* an escaped byte takes three */
	FILE_BYTES = CONFIG_RESOURCES_MAX * LINE_BYTES,
	HOST_CONTAINERS_MAX = 1024,
	/* A stop may seem to succeed while the engine does not answer yet, so one is no proof. */
	OUTLIVED_MAX = 3,
};

static const char FILE_NAME[] = "footprints";

/* The running containers of the host, as hashes of their names. */
struct sighting {
	unsigned count;
	uint64_t ids[HOST_CONTAINERS_MAX];
};

struct footprints {
	const struct resource_context *context;
	struct writer *writer; /* owned */
	struct sighting before, now;
	bool is_changed;
	unsigned count;
	struct footprint all[];
};

/* --- lists of containers */

static int place_of(const struct footprint *footprint, const char *name)
{
	for (int i = 0; i < footprint->count; i++)
		if (strcmp(footprint->containers[i].name, name) == 0)
			return i;
	return -1;
}

static void drop(struct footprints *footprints, struct footprint *footprint, int place)
{
	footprint->containers[place] = footprint->containers[--footprint->count];
	footprints->is_changed = true;
}

static bool is_in(const struct sighting *sighting, const char *name)
{
	const uint64_t id = name_id(name);
	for (unsigned i = 0; i < sighting->count; i++)
		if (sighting->ids[i] == id)
			return true;
	return false;
}

/* Adds a running container. In a full list it replaces a suspect: one that has ended or, unless it
 * is a suspect itself, any. */
static void add(struct footprints *footprints, struct footprint *footprint, const char *name,
                bool is_suspect)
{
	int place = place_of(footprint, name);
	if (place >= 0 && (is_suspect || !footprint->containers[place].is_suspect))
		return;
	if (place < 0 && footprint->count < FOOTPRINT_CONTAINERS_MAX)
		place = footprint->count++;
	for (int i = 0; place < 0 && i < footprint->count; i++)
		if (footprint->containers[i].is_suspect &&
		    (!is_suspect || !footprint->containers[i].runs))
			place = i;
	if (place < 0)
		return;
	footprint->containers[place] =
	    (struct container){.is_suspect = is_suspect, .runs = is_in(&footprints->now, name)};
	(void)snprintf(footprint->containers[place].name, CONTAINER_NAME_BYTES, "%s", name);
	footprints->is_changed = true;
}

static void drop_ended(struct footprints *footprints, struct footprint *footprint)
{
	for (int i = footprint->count; i-- > 0;)
		if (!footprint->containers[i].runs)
			drop(footprints, footprint, i);
}

/* Returns whether a resource other than `own`, in one of the `phases` (bits), has started the
 * container. */
static bool is_of_other(const struct footprints *footprints, const struct footprint *own,
                        const char *name, unsigned phases)
{
	for (unsigned f = 0; f < footprints->count; f++) {
		const struct footprint *other = &footprints->all[f];
		const int place = place_of(other, name);
		if (other != own && (phases >> other->phase & 1) != 0 && place >= 0 &&
		    !other->containers[place].is_suspect)
			return true;
	}
	return false;
}

bool footprint_is_stopped_by_other(const struct footprints *footprints,
                                   const struct footprint *footprint, const char *container)
{
	return is_of_other(footprints, footprint, container, 1U << FOOTPRINT_STOPPING);
}

/* --- the file and the hand-over record */

/* A line of the file. */
struct line {
	char name[NAME_BYTES];
	uint64_t digest;
	char work;
	char containers[CONTAINERS_BYTES]; /* separated by blanks */
};

static const struct keyvalue_field fields[] = {
    {"name", KEYVALUE_TEXT, offsetof(struct line, name), NAME_BYTES},
    {"digest", KEYVALUE_HEX, offsetof(struct line, digest), 8},
    {"work", KEYVALUE_BYTES, offsetof(struct line, work), 1},
    {"containers", KEYVALUE_TEXT, offsetof(struct line, containers), CONTAINERS_BYTES},
};
static const struct keyvalue_format row = {nullptr, fields, COUNT_OF(fields), COUNT_OF(fields)};

static void encode(void *context, struct buffer *content)
{
	const struct footprints *footprints = context;
	for (unsigned f = 0; f < footprints->count; f++) {
		const struct footprint *footprint = &footprints->all[f];
		if (footprint->work == WORK_NONE && footprint->count == 0)
			continue;
		struct line line = {.digest = digest_stop(footprint->config),
		                    .work = (char)footprint->work};
		struct text list = text_begin(line.containers, sizeof line.containers);
		memcpy(line.name, footprint->config->name, sizeof line.name);
		for (const struct container *one = footprint->containers;
		     one < footprint->containers + footprint->count; one++)
			text_format(&list, "%s%s%s", list.length > 0 ? " " : "",
			            one->is_suspect ? "?" : "", one->name);
		keyvalue_add(&row, &line, content);
	}
}

static void save(struct footprints *footprints)
{
	if (footprints->is_changed)
		writer_save(footprints->writer);
	footprints->is_changed = false;
}

static void make_key(const char *name, char key[HANDOVER_KEY_BYTES])
{
	(void)snprintf(key, HANDOVER_KEY_BYTES, "started %s", name);
}

/* Reads the next valid line of the text, which it destroys. Returns false at the end. */
static bool next_line(char **text, struct line *line)
{
	while (*text != nullptr)
		if (keyvalue_read(&row, text, line))
			return true;
	return false;
}

static bool has_run_record(const char *run_dir, const char *name)
{
	return run_record_find(run_dir, "script", name, &(struct run_record){0}, NULL) == CODE_OK;
}

/* Returns whether work that the file lists under this name is from before the host booted. */
static bool is_of_earlier_boot(const char *run_dir, struct handover *handover, const char *name)
{
	char key[HANDOVER_KEY_BYTES];
	make_key(name, key);
	return !has_run_record(run_dir, name) &&
	       !handover_get(handover, HANDOVER_STRAYS, key, &(char){0}, 1);
}

static void take_line(struct footprints *footprints, const struct line *line)
{
	char name[CONTAINER_NAME_BYTES + 1];
	int used = 0;
	static_assert(CONTAINER_NAME_BYTES == 64, "the format below fits");
	struct footprint *footprint = footprint_find(footprints, line->name);
	for (unsigned f = 0; footprint == NULL && f < footprints->count; f++)
		if (digest_stop(footprints->all[f].config) == line->digest &&
		    footprints->all[f].work == WORK_NONE)
			footprint = &footprints->all[f];
	if (footprint == NULL)
		return;
	footprint->work = line->work == WORK_NONE || line->work == WORK_PROCESSES
	                      ? (enum footprint_work)line->work
	                      : WORK_ANY;
	memcpy(footprint->stored_as, line->name, NAME_BYTES);
	for (const char *at = line->containers; sscanf(at, "%64s%n", name, &used) == 1; at += used)
		add(footprints, footprint, name + (name[0] == '?'), name[0] == '?');
}

/* Decides about work that the file lists. Without a run record, work of this boot has been stopped
 * by a cleanup. */
static void judge_work(struct footprints *footprints, struct footprint *footprint)
{
	const struct resource_context *context = footprints->context;
	const char *name = footprint->stored_as;
	if (footprint->work == WORK_NONE)
		return;
	footprint->owes_stop = !footprint->config->everywhere &&
	                       is_of_earlier_boot(context->run_dir, context->handover, name);
	if (!footprint->owes_stop)
		footprint_set_work(footprints, footprint,
		                   has_run_record(context->run_dir, name) ? footprint->work
		                                                          : WORK_NONE);
}

static enum code load(struct footprints *footprints, struct error *error)
{
	char *text = writer_load(footprints->writer, FILE_BYTES, NULL), *rest = text;
	if (text == NULL)
		return error_set(error, CODE_SYSTEM, "out of memory");
	for (struct line line; next_line(&rest, &line);)
		take_line(footprints, &line);
	free(text);
	footprints->is_changed = false;
	for (unsigned f = 0; f < footprints->count; f++)
		judge_work(footprints, &footprints->all[f]);
	(void)footprints_scan(footprints);
	return CODE_OK;
}

void footprints_find_owed(const struct config *config, const char *state_dir, const char *run_dir,
                          struct handover *handover, bool owes_stop[CONFIG_RESOURCES_MAX])
{
	char path[FILE_PATH_BYTES], *text = calloc(1, FILE_BYTES + 1), *rest = text;
	size_t length = 0;
	if (text != NULL && file_path(path, state_dir, FILE_NAME, NULL) == CODE_OK)
		(void)file_read_own(path, (uint8_t *)text, FILE_BYTES, &length, NULL);
	for (struct line line; text != NULL && next_line(&rest, &line);)
		for (uint8_t i = 0; line.work != WORK_NONE && i < config->resource_count; i++)
			if (strcmp(config->resources[i].name, line.name) == 0)
				owes_stop[i] = !config->resources[i].everywhere &&
				               is_of_earlier_boot(run_dir, handover, line.name);
	free(text);
}

static bool has_footprint(const struct config *config, const struct config_resource *resource)
{
	return config->setup.members[config->setup.self].is_node &&
	       type_key(resource->type, "stray") != NULL;
}

enum code footprints_open(struct footprints **footprints, const struct resource_context *context,
                          const char *state_dir, struct error *error)
{
	const struct config *config = context->config;
	unsigned count = 0;
	for (uint8_t i = 0; i < config->resource_count; i++)
		count += has_footprint(config, &config->resources[i]);
	if (count == 0)
		return CODE_OK;
	struct footprints *made = calloc(1, sizeof *made + count * sizeof *made->all);
	if (made == NULL)
		return error_set(error, CODE_SYSTEM, "out of memory");
	made->context = context;
	for (uint8_t i = 0; i < config->resource_count; i++)
		if (has_footprint(config, &config->resources[i]) &&
		    footprint_find(made, config->resources[i].name) == NULL)
			made->all[made->count++] =
			    (struct footprint){.config = &config->resources[i], .work = WORK_NONE};
	const struct writer_settings file = {
	    .loop = context->loop,
	    .log = context->log,
	    .topic = "footprints",
	    .consequence = "after a power cut, a container of a role may return unnoticed",
	    .context = made,
	    .encode = encode};
	enum code code = writer_open(&made->writer, state_dir, FILE_NAME, &file, error);
	if (code == CODE_OK)
		code = load(made, error);
	if (code == CODE_OK)
		*footprints = made;
	else
		footprints_close(made);
	return code;
}

void footprints_close(struct footprints *footprints)
{
	if (footprints == NULL)
		return;
	writer_close(footprints->writer);
	free(footprints);
}

struct footprint *footprint_find(const struct footprints *footprints, const char *name)
{
	for (unsigned f = 0; footprints != NULL && f < footprints->count; f++)
		if (strcmp(footprints->all[f].config->name, name) == 0)
			return (struct footprint *)(uintptr_t)&footprints->all[f];
	return NULL;
}

/* --- the host's containers */

/* Gives a container that has just appeared to the resources that may have started it. A container
 * that returns stays with the resources that have it. */
static void assign(struct footprints *footprints, const char *name)
{
	bool is_any_starting = false;
	if (is_of_other(footprints, NULL, name, ~0U))
		return;
	for (unsigned f = 0; f < footprints->count; f++)
		is_any_starting |= footprints->all[f].phase == FOOTPRINT_STARTING;
	for (unsigned f = 0; f < footprints->count; f++) {
		struct footprint *footprint = &footprints->all[f];
		if (footprint->phase == FOOTPRINT_STARTING) {
			/* It may replace a container that was recreated. */
			drop_ended(footprints, footprint);
			add(footprints, footprint, name, false);
		} else if (footprint->phase == FOOTPRINT_UP && footprint->work != WORK_NONE &&
		           (!is_any_starting || footprint->work == WORK_PROCESSES)) {
			add(footprints, footprint, name, true);
		}
	}
}

static void on_running(void *context, const char *name)
{
	struct footprints *footprints = context;
	if (footprints->now.count < HOST_CONTAINERS_MAX)
		footprints->now.ids[footprints->now.count++] = name_id(name);
}

static void on_candidate(void *context, const char *name)
{
	struct footprints *footprints = context;
	if (is_in(&footprints->now, name) && !is_in(&footprints->before, name))
		assign(footprints, name);
}

bool footprints_scan(struct footprints *footprints)
{
	footprints->before = footprints->now;
	footprints->now.count = 0;
	if (!containers_list(on_running, footprints)) {
		footprints->now = footprints->before;
		return false;
	}
	for (unsigned f = 0; f < footprints->count; f++)
		for (struct container *one = footprints->all[f].containers;
		     one < footprints->all[f].containers + footprints->all[f].count; one++)
			one->runs = is_in(&footprints->now, one->name);
	/* The names are read again, because keeping them all would cost more than that. */
	if (footprints->now.count != footprints->before.count ||
	    memcmp(footprints->now.ids, footprints->before.ids,
	           footprints->now.count * sizeof *footprints->now.ids) != 0)
		(void)containers_list(on_candidate, footprints);
	save(footprints);
	return true;
}

/* --- starts and stops */

void footprint_set_work(struct footprints *footprints, struct footprint *footprint,
                        enum footprint_work work)
{
	char key[HANDOVER_KEY_BYTES];
	make_key(footprint->config->name, key);
	handover_put(footprints->context->handover, HANDOVER_STRAYS, key, "", 1);
	/* A command that judges an edit reads the record as soon as the status shows the stop. */
	if (footprint->owes_stop)
		handover_flush(footprints->context->handover);
	footprints->is_changed |= footprint->work != work;
	footprint->work = work;
	footprint->owes_stop = false;
	save(footprints);
}

void footprint_starts(struct footprints *footprints, struct footprint *footprint)
{
	(void)footprints_scan(footprints);
	footprint->phase = FOOTPRINT_STARTING;
	footprint_set_work(footprints, footprint, WORK_ANY);
}

void footprint_is_up(struct footprints *footprints, struct footprint *footprint,
                     enum footprint_work work)
{
	(void)footprints_scan(footprints);
	footprint->phase = FOOTPRINT_UP;
	drop_ended(footprints, footprint);
	while (work == WORK_NONE && footprint->count > 0)
		drop(footprints, footprint, 0);
	footprint_set_work(footprints, footprint, work);
}

struct adoption {
	struct footprints *footprints;
	struct footprint *footprint;
};

static void on_suspect(void *context, const char *name)
{
	const struct adoption *adoption = context;
	if (!is_of_other(adoption->footprints, adoption->footprint, name, ~0U))
		add(adoption->footprints, adoption->footprint, name, true);
}

void footprint_adopt(struct footprints *footprints, struct footprint *footprint,
                     enum footprint_work work)
{
	/* Nobody has watched the start, so any container may come from it. */
	if (footprint->work == WORK_NONE && work != WORK_NONE)
		(void)containers_list(on_suspect, &(struct adoption){footprints, footprint});
	footprint->phase = FOOTPRINT_UP;
	footprint_set_work(footprints, footprint,
	                   footprint->work == WORK_NONE ? work : footprint->work);
}

void footprint_stops(struct footprints *footprints, struct footprint *footprint)
{
	if (footprint->phase == FOOTPRINT_STOPPING)
		return;
	(void)footprints_scan(footprints);
	footprint->phase = FOOTPRINT_STOPPING;
	for (int i = 0; i < footprint->count; i++)
		footprint->containers[i].ran_at_stop = footprint->containers[i].runs;
}

/* Takes a container that is down after the resource's stop from the resources that stay up. */
static void disown(struct footprints *footprints, const char *name)
{
	for (unsigned f = 0; f < footprints->count; f++) {
		const int place = place_of(&footprints->all[f], name);
		if (footprints->all[f].phase == FOOTPRINT_UP && place >= 0)
			drop(footprints, &footprints->all[f], place);
	}
}

/* Returns whether a container that has outlived the resource's stop is not the resource's. */
static bool is_foreign(const struct footprints *footprints, const struct footprint *footprint,
                       struct container *one, bool has_succeeded)
{
	if (has_succeeded && (one->is_suspect || is_of_other(footprints, footprint, one->name,
	                                                     ~(1U << FOOTPRINT_IDLE))))
		return true;
	if (has_succeeded || one->is_suspect)
		one->outlived++;
	if (one->outlived < OUTLIVED_MAX)
		return false;
	log_write(footprints->context->log, LEVEL_WARNING,
	          "resource %s: container %s has outlived %d stops, and no longer counts as part "
	          "of the resource",
	          footprint->config->name, one->name, OUTLIVED_MAX);
	return true;
}

void footprint_stopped(struct footprints *footprints, struct footprint *footprint,
                       bool has_succeeded)
{
	(void)footprints_scan(footprints);
	footprint->phase = FOOTPRINT_IDLE;
	for (int i = footprint->count; i-- > 0;) {
		struct container *one = &footprint->containers[i];
		if (one->runs) {
			if (one->ran_at_stop &&
			    is_foreign(footprints, footprint, one, has_succeeded))
				drop(footprints, footprint, i);
		} else if (has_succeeded && (one->ran_at_stop || !one->is_suspect)) {
			footprints->is_changed |= one->is_suspect;
			one->is_suspect = false;
			one->outlived = 0;
			disown(footprints, one->name);
		}
	}
	if (has_succeeded)
		footprint_set_work(footprints, footprint, WORK_NONE);
	save(footprints);
}
