/* SPDX-License-Identifier: Apache-2.0 */
/*
 * File systems that come with a role. A node that has not mounted one cannot tell what is on it.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <uv.h>

#include "config/option.h"
#include "daemon/io/file.h"
#include "daemon/resource/check/subject.h"

static bool ends_with(const char *text, const char *end)
{
	return strlen(text) >= strlen(end) && strcmp(text + strlen(text) - strlen(end), end) == 0;
}

/* "srv-my\\x2ddata.mount" is /srv/my-data. */
static void place_of_unit(const char *unit, char place[FILE_PATH_BYTES])
{
	const char *end = strrchr(unit, '.');
	size_t length = 0;

	place[length++] = '/';
	for (const char *at = unit; at < end && length < FILE_PATH_BYTES - 1; at++) {
		if (at[0] == '\\' && end - at > 3) {
			const char digits[] = {at[2], at[3], '\0'};

			place[length++] = (char)strtoul(digits, NULL, 16);
			at += 3;
		} else {
			place[length++] = *at == '-' ? '/' : *at;
		}
	}
	place[length] = '\0';
}

/* Of the agent Filesystem, of a mount unit, or of mount(8). "": it is none of these. */
static void find_place(const struct config_resource *resource, char place[FILE_PATH_BYTES])
{
	const char *name = NULL, *value, *word = resource->start.words;

	place[0] = '\0';
	while (ends_with(resource->agent, ":Filesystem") &&
	       option_next(&resource->parameters, &name, &value))
		if (strcmp(name, "directory") == 0)
			(void)snprintf(place, FILE_PATH_BYTES, "%s", value);
	for (uint8_t i = 1; i < resource->start.word_count; i++) {
		word += strlen(word) + 1;
		if (word[0] == '/' && ends_with(resource->start.words, "/mount"))
			(void)snprintf(place, FILE_PATH_BYTES, "%s", word);
		else if (word[0] != '/' && ends_with(word, ".mount"))
			place_of_unit(word, place);
	}
	while (ends_with(place, "/"))
		place[strlen(place) - 1] = '\0';
}

/* 0: not known. */
static uint64_t device_of(const char *path)
{
	uv_fs_t request;
	const uint64_t device =
	    uv_fs_stat(NULL, &request, path, NULL) == 0 ? request.statbuf.st_dev : 0;

	uv_fs_req_cleanup(&request);
	return device;
}

/* A bind mount within one file system is not noticed. */
static bool is_mounted(const char *place)
{
	char parent[FILE_PATH_BYTES];

	(void)snprintf(parent, sizeof parent, "%.*s", (int)(strrchr(place, '/') - place) + 1,
	               place);
	return device_of(place) != 0 && device_of(place) != device_of(parent);
}

bool check_is_unmounted(const struct check *check, const char *path, struct error *why)
{
	for (uint8_t i = 0; i < check->config->resource_count; i++) {
		const struct config_resource *resource = &check->config->resources[i];
		char place[FILE_PATH_BYTES];

		find_place(resource, place);
		const size_t length = strlen(place);
		if (place[0] != '/' || strncmp(path, place, length) != 0 ||
		    (path[length] != '/' && path[length] != '\0') || is_mounted(place))
			continue;
		(void)error_set(why, CODE_NOT_FOUND, "resource %s has not mounted %s here",
		                resource->name, place);
		return true;
	}
	return false;
}
