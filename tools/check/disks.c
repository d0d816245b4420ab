/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Looks at each path in the key `disks` as the daemon's prober does, but writes nothing.
 */
#include "tools/check/disks.h"

#include <stdio.h>
#include <string.h>
#include <sys/stat.h>

#include "config/command.h"
#include "daemon/child/account.h"
#include "daemon/io/file.h"
#include "daemon/platform/disks.h"
#include "tools/check/checks.h"
#include "tools/check/program.h"

/* Returns what the status says about a disk of the role on this host, or nullptr. */
static const char *fault_of(const struct check *check, const struct status *status, uint8_t role)
{
	const struct setup *setup = &check->config->setup;
	const struct text_list lists[] = {status->problems, status->risks};
	char start[ROW_BYTES];

	(void)snprintf(start, sizeof start, "%s: on %s, ", setup->roles[role].name,
	               setup->members[setup->self].name);
	const size_t length = strlen(start);

	for (size_t k = 0; k < sizeof lists / sizeof *lists; k++)
		for (size_t i = 0; i < lists[k].count; i++)
			if (strncmp(lists[k].at[i], start, length) == 0 &&
			    strncmp(lists[k].at[i] + length, "the disk ", strlen("the disk ")) == 0)
				return lists[k].at[i] + length;
	return nullptr;
}

void check_disk_faults(struct check *check)
{
	const struct setup *setup = &check->config->setup;

	if (check->is_periodic)
		return;
	[[gnu::cleanup(cleanup_status)]] struct status *status = check_ask_status(check);

	for (uint8_t r = 0; r < setup->role_count; r++) {
		const char *fault = fault_of(check, status, r);

		if (fault != nullptr)
			check_warning(check, check_name(setup->roles[r].name, "disk").text, "%s",
			              fault);
	}
}

static bool does_any_disk_wait(const struct check *check)
{
	[[gnu::cleanup(cleanup_status)]] struct status *status = check_ask_status(check);

	for (uint8_t r = 0; r < check->config->setup.role_count; r++) {
		const char *fault = fault_of(check, status, r);

		if (fault != nullptr && (strstr(fault, " is hung") != nullptr ||
		                         strstr(fault, " has not answered") != nullptr))
			return true;
	}
	return false;
}

struct look {
	const char *path;
	int error; /* of libuv, or 0 */
	unsigned kind;
	struct disk_sample sample;
};

static void take_look(void *data)
{
	struct look *look = data;
	uv_stat_t facts = {};

	look->error = file_stat(look->path, &facts);
	look->kind = (unsigned)facts.st_mode & S_IFMT;
	look->sample = platform_disk_probe(look->path, false);
}

/* Returns what is wrong with a path that exists, or nullptr. */
static const char *flaw_of(const struct look *look)
{
	if ((look->sample.traits & SAMPLE_DEVICE) != 0)
		return nullptr;
	if (look->kind == S_IFREG)
		return "is a file: name the directory in which the resource stores its data";
	if (look->kind == S_IFBLK)
		return "is not watched, because the resource's user cannot read the device";
	if (look->kind != S_IFDIR)
		return "is not watched, because it is neither a directory nor a block device";
	if ((look->sample.traits & SAMPLE_EXISTS) == 0)
		return "is not watched, because its file system cannot be examined";
	if (look->sample.bytes.total == 0)
		return "is on a file system without a size, which probably stores no data";
	return nullptr;
}

static void check_path(const struct check_subject *on, const char *path)
{
	const struct check_name row = check_name(on->resource, "disks");
	struct look look = {.path = path};
	struct error unmounted;

	if (check_is_unmounted(on->check, path, &unmounted)) {
		check_unknown(on->check, row.text, "%s: %s", path, unmounted.text);
		return;
	}
	if (!platform_as_user(on->user, take_look, &look, sizeof look))
		take_look(&look);
	if (look.error == UV_EACCES && !subject_can_act(on))
		check_unknown(on->check, row.text, "%s: cannot be checked as the resource's user",
		              path);
	else if (look.error != 0)
		check_warning(on->check, row.text,
		              "%s is not watched: %s; correct the path, unless the role creates or "
		              "mounts it",
		              path, uv_strerror(look.error));
	else if (flaw_of(&look) != nullptr)
		check_warning(on->check, row.text, "%s %s", path, flaw_of(&look));
	else
		check_ok(on->check, row.text, "%s", path);
}

void check_disk_paths(struct check *check, const struct config_resource *resource)
{
	struct check_subject on = {.check = check, .resource = resource->name};
	struct user user;

	if (check->is_periodic || resource->disks.word_count == 0)
		return;
	const bool may_block = does_any_disk_wait(check);

	/* Another row reports an unknown user. */
	if (resource->user[0] != '\0' &&
	    account_find(resource->user, &user, &(struct error){}) == CODE_OK)
		on.user = &user;
	for (unsigned i = 0; i < resource->disks.word_count; i++) {
		const char *path = command_word(&resource->disks, i);

		if (may_block)
			check_unknown(check, check_name(resource->name, "disks").text,
			              "%s: not checked while a disk of this host does not answer",
			              path);
		else
			check_path(&on, path);
	}
}
