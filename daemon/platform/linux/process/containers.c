/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Finds containers by the names that their engines give to their control groups, with systemd as
 * the manager of the groups or without it.
 */
#include "daemon/platform/containers.h"

#include <dirent.h>
#include <fnmatch.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>

#include "daemon/platform/linux/process/cgroup.h"

enum { DEPTH_MAX = 8 };

/* The first row whose pattern matches "PARENT/GROUP" applies. The lasting part of the name follows
 * `prefix`. libvirt puts a new number and `separator` before it at each start, and cuts a long name
 * to make room. */
static const struct form {
	const char *pattern, *engine, *prefix, *separator;
	int length;
} forms[] = {
    {"*/docker-????????????*.scope", "docker", "docker-", "", 12},
    {"docker/????????????*", "docker", "", "", 12},
    {"*/nerdctl-*.scope", "nerdctl", "nerdctl-", "", 12},
    {"*/libpod-[0-9a-f][0-9a-f]*", "podman", "libpod-", "", 12},
    {"*/machine-qemu?x2d*.scope", "qemu", "machine-qemu\\x2d", "\\x2d", 40},
    {"*/machine-lxc?x2d*.scope", "libvirt-lxc", "machine-lxc\\x2d", "\\x2d", 40},
    {"machine/qemu-*.libvirt-qemu", "qemu", "qemu-", "-", 40},
    {"*/lxc.payload.*", "lxc", "lxc.payload.", "", 40},
};

/* The groups that may have containers below them. */
static const char *const parents[] = {"*.slice", "user@*.service", "docker", "libpod_parent",
                                      "machine"};

struct search {
	void (*found)(void *context, const char *name);
	void *context;
	char path[CHILD_PATH_BYTES];
};

static bool name_container(const char *parent, const char *group, char name[CONTAINER_NAME_BYTES])
{
	char both[2 * NAME_MAX + 2];
	const struct form *form = forms, *end = forms + sizeof forms / sizeof *forms;
	(void)snprintf(both, sizeof both, "%s/%s", parent, group);
	while (form < end && fnmatch(form->pattern, both, 0) != 0)
		form++;
	if (form == end)
		return false;
	const char *id = group + strlen(form->prefix), *separator = strstr(id, form->separator);
	if (separator == NULL)
		return false;
	id = separator + strlen(form->separator);
	/* A dot begins the suffix, except in the rows that have none. */
	const char *suffix = strchr(form->prefix, '.') == NULL ? strrchr(id, '.') : NULL;
	const int length = suffix != NULL ? (int)(suffix - id) : (int)strlen(id);
	return snprintf(name, CONTAINER_NAME_BYTES, "%s:%.*s", form->engine,
	                length < form->length ? length : form->length, id) < CONTAINER_NAME_BYTES &&
	       strpbrk(name, " \t\n") == NULL;
}

static bool is_parent(const char *group)
{
	/* Kubernetes starts and ends containers all the time, and none of them for a resource. */
	if (fnmatch("kubepods*", group, 0) == 0)
		return false;
	for (size_t i = 0; i < sizeof parents / sizeof *parents; i++)
		if (fnmatch(parents[i], group, 0) == 0)
			return true;
	return false;
}

static bool search_below(struct search *search, const char *parent, int depth)
{
	const size_t length = strlen(search->path), room = sizeof search->path - length;
	char name[CONTAINER_NAME_BYTES];
	DIR *stream = opendir(search->path);
	if (stream == NULL)
		return false;
	for (const struct dirent *entry; (entry = readdir(stream)) != NULL;) {
		if (entry->d_type != DT_DIR ||
		    (size_t)snprintf(search->path + length, room, "/%s", entry->d_name) >= room)
			continue;
		if (name_container(parent, entry->d_name, name)) {
			if (!cgroup_is_empty(search->path))
				search->found(search->context, name);
		} else if (depth > 0 && is_parent(entry->d_name)) {
			(void)search_below(search, entry->d_name, depth - 1);
		}
	}
	(void)closedir(stream);
	return true;
}

bool containers_list(void (*found)(void *context, const char *name), void *context)
{
	struct search search = {.found = found, .context = context};
	return cgroup_top(search.path) && search_below(&search, "", DEPTH_MAX);
}
