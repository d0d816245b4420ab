/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Keeps the list of the watched paths. They come from the configuration, from the statuses of
 * drivers, from the service manager, and from the previous worker.
 */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "daemon/child/program.h"
#include "daemon/io/handover.h"
#include "daemon/io/log.h"
#include "daemon/readiness/disks/watcher_state.h"
#include "proto/base/count.h"

constexpr int LISTING_LIMIT_MS = 30'000;
constexpr size_t LISTED_BYTES = 16'384;

/* --- what a worker passes on about a path */

struct carried {
	bool was_writable, was_read_write, was_unconfined;
	uint64_t file_system, block_device;
	uint64_t traits;
	uint64_t first; /* an enum first_probe */
	/* For a probe that waits: its start and last progress, and its process. Otherwise 0. */
	int64_t began_ns, moved_ns;
	struct child_id process;
};

static const struct keyvalue_field carried_fields[] = {
    {"was-writable", KEYVALUE_FLAG, offsetof(struct carried, was_writable), 1},
    {"was-read-write", KEYVALUE_FLAG, offsetof(struct carried, was_read_write), 1},
    {"was-unconfined", KEYVALUE_FLAG, offsetof(struct carried, was_unconfined), 1},
    {"file-system", KEYVALUE_SERIAL, offsetof(struct carried, file_system), 8},
    {"block-device", KEYVALUE_SERIAL, offsetof(struct carried, block_device), 8},
    {"traits", KEYVALUE_NUMBER, offsetof(struct carried, traits), 8},
    {"first", KEYVALUE_NUMBER, offsetof(struct carried, first), 8},
    {"began", KEYVALUE_NUMBER, offsetof(struct carried, began_ns), 8},
    {"moved", KEYVALUE_NUMBER, offsetof(struct carried, moved_ns), 8},
    {"pid", KEYVALUE_NUMBER, offsetof(struct carried, process.pid), 8},
    {"started", KEYVALUE_SERIAL, offsetof(struct carried, process.started), 8},
};
static const struct keyvalue_format carried_format = {
    "failoverd disk 1", carried_fields, COUNT_OF(carried_fields), COUNT_OF(carried_fields)};

static void carry(struct watch_path *path, enum handover_direction direction,
                  struct carried *carried)
{
	const struct disk_watcher_settings *settings = &path->source->watcher->settings;
	char subject[HANDOVER_KEY_BYTES];

	(void)snprintf(subject, sizeof subject, "disk %s %" PRIx64,
	               settings->config->resources[path->source->resource].name,
	               name_id(path->path));
	handover_carry(settings->handover, direction, subject, &carried_format, carried);
}

static void save_path(struct watch_path *path)
{
	const struct disk_record *record = &path->record;
	struct carried carried = {.was_writable = record->was_writable,
	                          .was_read_write = record->was_read_write,
	                          .was_unconfined = record->was_unconfined,
	                          .file_system = record->sample.file_system,
	                          .block_device = record->sample.block_device,
	                          .first = path->first,
	                          .traits = record->sample.traits & ~(unsigned)SAMPLE_FAILS};
	const struct child_id *process = nullptr;

	if (record->is_probing)
		process = path->earlier != nullptr
		              ? platform_child_id(path->earlier)
		              : prober_process(path->leader->source->account->prober);
	if (process != nullptr) {
		carried.began_ns = record->began_at.ns;
		carried.moved_ns = record->moved_at.ns;
		carried.process = *process;
	}
	carry(path, HANDOVER_SAVE, &carried);
}

static void ignore_output(void *, const char *, size_t)
{
}

static void earlier_ended(void *context, struct child_end)
{
	struct watch_path *path = context;

	platform_child_close(path->earlier);
	path->earlier = nullptr;
	disk_record_abandon(&path->record);
	timer_set(path->source->watcher->timer, (struct span){});
}

/* A prober that was killed ends when its probe returns. Until then that probe stands for a new one,
 * so reloads neither reset the verdict nor add processes that cannot be killed. */
static void load_path(struct watch_path *path)
{
	const struct child_events events = {
	    .context = path, .output = ignore_output, .ended = earlier_ended};
	struct disk_record *record = &path->record;
	struct carried carried = {};
	const struct child_before before = {.id = &carried.process, .mark = "FAILOVERD_PROBER"};

	carry(path, HANDOVER_LOAD, &carried);
	path->first = carried.first < FIRST_OVER ? (enum first_probe)carried.first : FIRST_OVER;
	record->was_writable = carried.was_writable;
	record->was_read_write = carried.was_read_write;
	record->was_unconfined = carried.was_unconfined;
	record->sample = (struct disk_sample){.traits = (uint16_t)carried.traits,
	                                      .file_system = carried.file_system,
	                                      .block_device = carried.block_device};
	if (disk_record_fault(record, platform_now()) >= DISK_FULL)
		record->sick_since = platform_now();
	if (carried.process.pid <= 0 || carried.began_ns > carried.moved_ns ||
	    carried.moved_ns > platform_now().ns ||
	    platform_child_adopt(&path->earlier, path->source->watcher->settings.loop, &before,
	                         &events, &(struct error){}) != CODE_OK) {
		path->earlier = nullptr;
		return;
	}
	path->leader = path;
	disk_record_begin(record, false, (struct instant){carried.began_ns});
	disk_record_progress(record, (struct instant){carried.moved_ns});
}

/* --- paths */

void disk_sources_free_path(struct disk_watcher *watcher, unsigned slot)
{
	if (watcher->paths[slot] != nullptr)
		platform_child_close(watcher->paths[slot]->earlier);
	free(watcher->paths[slot]);
	watcher->paths[slot] = nullptr;
}

static void add_path(struct watch_source *source, enum disk_use use, const char *name)
{
	struct disk_watcher *watcher = source->watcher;
	unsigned slot = PROBER_SLOTS;

	for (unsigned i = PROBER_SLOTS; i-- > 0;) {
		struct watch_path *known = watcher->paths[i];

		if (known == nullptr) {
			slot = i;
		} else if (known->source == source && strcmp(known->path, name) == 0) {
			if (known->is_dropped || use > known->record.use)
				known->record.use = use;
			known->is_dropped = false;
			return;
		}
	}
	struct watch_path *path = slot < PROBER_SLOTS ? calloc(1, sizeof *path) : nullptr;

	if (path == nullptr) {
		log_write(watcher->settings.log, LEVEL_WARNING,
		          "the file system of %s is not watched: the roles name more than %u paths",
		          name, PROBER_SLOTS);
		return;
	}
	*path = (struct watch_path){.source = source,
	                            .record = disk_record_make(use),
	                            .is_unsure = true,
	                            .added_at = platform_now(),
	                            .due_at = INSTANT_PAST,
	                            .asked_at = INSTANT_PAST};
	(void)snprintf(path->path, sizeof path->path, "%s", name);
	watcher->paths[slot] = path;
	watcher->slot_count = slot < watcher->slot_count ? watcher->slot_count : slot + 1;
	load_path(path);
}

static void add_paths(struct watch_source *source, const struct disk_paths *list)
{
	for (unsigned i = 0; i < list->count; i++)
		add_path(source, source->roles != 0 ? (enum disk_use)list->uses[i] : ROLE_READS,
		         list->paths[i]);
}

static void update_paths(struct watch_source *source)
{
	struct disk_watcher *watcher = source->watcher;
	struct disk_paths configured = {};

	for (unsigned i = 0; i < watcher->slot_count; i++)
		if (watcher->paths[i] != nullptr && watcher->paths[i]->source == source)
			watcher->paths[i]->is_dropped = true;
	disk_paths_of_config(&configured, &watcher->settings.config->resources[source->resource]);
	add_paths(source, &configured);
	add_paths(source, &source->learned);
	timer_set(watcher->timer, (struct span){});
}

static const char *name_of(const struct watch_source *source)
{
	return source->watcher->settings.config->resources[source->resource].name;
}

static void learn(struct watch_source *source, const struct disk_paths *paths)
{
	if (memcmp(&source->learned, paths, sizeof *paths) == 0)
		return;
	source->learned = *paths;
	handover_put(source->watcher->settings.handover, HANDOVER_DISK_PATHS, name_of(source),
	             paths, sizeof *paths);
	update_paths(source);
}

static void recall(struct watch_source *source)
{
	struct disk_paths stored;

	if (!handover_get(source->watcher->settings.handover, HANDOVER_DISK_PATHS, name_of(source),
	                  &stored, sizeof stored))
		return;
	for (unsigned i = 0; i < stored.count && i < DISK_PATHS_MAX; i++) {
		stored.paths[i][CONFIG_PATH_BYTES - 1] = '\0';
		if (stored.uses[i] < DISK_USES)
			(void)disk_paths_add(&source->learned, (enum disk_use)stored.uses[i],
			                     stored.paths[i]);
	}
}

void disk_watcher_learn(struct disk_watcher *watcher, uint8_t resource,
                        const struct disk_paths *paths)
{
	for (unsigned i = 0; watcher != nullptr && i < watcher->source_count; i++)
		if (watcher->sources[i]->resource == resource)
			learn(watcher->sources[i], paths);
}

/* --- services */

static void take_listed(void *context, const char *bytes, size_t length)
{
	struct watch_source *source = context;

	if (source->listed_length + length >= LISTED_BYTES)
		return;
	memcpy(source->listed + source->listed_length, bytes, length);
	source->listed_length += length;
}

static void end_listing(struct watch_source *source)
{
	program_close(source->listing);
	source->listing = nullptr;
	free(source->listed);
	source->listed = nullptr;
	source->listed_length = 0;
}

/* A service that is not installed, and a manager that does not answer, are reported elsewhere. */
static void listed(void *context, const struct program_end *end)
{
	struct watch_source *source = context;
	struct disk_paths paths = {};

	for (char *line = source->listed, *stop; (stop = strchr(line, '\n')) != nullptr;
	     line = stop + 1) {
		const unsigned use = (unsigned)(line[0] - '0');

		line[strcspn(line, "\r\n")] = '\0';
		if (use < DISK_USES && line[1] == ' ')
			(void)disk_paths_add(&paths, (enum disk_use)use, line + 2);
	}
	if (program_status(end) == 0)
		learn(source, &paths);
	end_listing(source);
}

void disk_sources_list(struct disk_watcher *watcher, struct instant now)
{
	for (unsigned i = 0; i < watcher->source_count; i++) {
		struct watch_source *source = watcher->sources[i];
		const struct program_events events = {
		    .context = source, .output = take_listed, .ended = listed};
		struct command command;

		if (source->listing != nullptr || instant_before(now, source->list_at))
			continue;
		source->list_at = INSTANT_NEVER;
		struct child_options options = prober_options(
		    &command, watcher->settings.config->resources[source->resource].unit);

		options.user = account_user(&source->account->account);
		source->listed = calloc(1, LISTED_BYTES);
		if (source->listed == nullptr || source->account->account.error.code != CODE_OK ||
		    program_start(&source->listing, watcher->settings.loop, &options,
		                  span_ms(LISTING_LIMIT_MS), &events, &(struct error){}) != CODE_OK)
			end_listing(source);
	}
}

/* --- opening and closing */

static struct watch_account *find_account(struct disk_watcher *watcher, const char *name,
                                          struct prober_events events)
{
	struct user self;

	for (unsigned i = 0; i < watcher->account_count; i++)
		if (strcmp(watcher->accounts[i]->name, name) == 0)
			return watcher->accounts[i];
	struct watch_account *made = calloc(1, sizeof *made);

	if (made == nullptr)
		return nullptr;
	watcher->accounts[watcher->account_count++] = made;
	made->watcher = watcher;
	made->name = name;
	account_choose(&made->account, name,
	               platform_self(&self, nullptr) == CODE_OK ? &self : nullptr);
	events.context = made;
	made->prober = prober_open(watcher->settings.loop, &made->account, &events);
	return made->prober != nullptr ? made : nullptr;
}

enum code disk_sources_open(struct disk_watcher *watcher, const struct prober_events *events,
                            struct error *error)
{
	const struct config *config = watcher->settings.config;

	for (uint8_t i = 0; i < config->resource_count; i++)
		watcher->roles |= disk_paths_roles(config, i);
	for (uint8_t i = 0; i < config->resource_count; i++) {
		const struct config_resource *resource = &config->resources[i];
		const uint64_t users = disk_paths_users(config, i) & watcher->roles;

		if (users == 0)
			continue;
		struct watch_account *account = find_account(watcher, resource->user, *events);
		struct watch_source *source =
		    account != nullptr ? calloc(1, sizeof *source) : nullptr;

		if (source == nullptr)
			return error_set(error, CODE_SYSTEM, "out of memory");
		watcher->sources[watcher->source_count++] = source;
		source->watcher = watcher;
		source->resource = i;
		source->roles = disk_paths_roles(config, i);
		source->users = users;
		source->account = account;
		source->list_at = disk_paths_are_listed(resource) ? INSTANT_PAST : INSTANT_NEVER;
		if (disk_paths_are_listed(resource) || resource->driver[0] != '\0')
			recall(source);
		update_paths(source);
	}
	return CODE_OK;
}

void disk_sources_close(struct disk_watcher *watcher)
{
	for (unsigned i = 0; i < watcher->slot_count; i++)
		if (watcher->paths[i] != nullptr)
			save_path(watcher->paths[i]);
	for (unsigned i = 0; i < watcher->slot_count; i++)
		disk_sources_free_path(watcher, i);
	for (unsigned i = 0; i < watcher->source_count; i++) {
		end_listing(watcher->sources[i]);
		free(watcher->sources[i]);
	}
	for (unsigned i = 0; i < watcher->account_count; i++) {
		prober_close(watcher->accounts[i]->prober);
		free(watcher->accounts[i]);
	}
}
