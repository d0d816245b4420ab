/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The member that is replaced keeps its place in memory.
 */
#include "tests/world/copy.h"

#include <stdlib.h>
#include <string.h>

#include "proto/record/image.h"
#include "tests/world/world.h"

struct copy {
	struct setup setup;
	struct member member;
	uint8_t bytes[IMAGE_BYTES_MAX];
};

void copy_replace(struct world *world, uint8_t h)
{
	struct host *host = &world->hosts[h];
	struct copy *copy = world->copy;
	struct error error;
	if (copy == NULL)
		copy = world->copy = calloc(1, sizeof *copy);
	size_t length = image_write(host->member, copy->bytes, sizeof copy->bytes);
	memset(&copy->setup, 0, sizeof copy->setup);
	memset(&copy->member, 0, sizeof copy->member);
	if (image_read(copy->bytes, length, &copy->setup, &copy->member, &error) != CODE_OK) {
		check_violation(world, "a copy of %s: %s", story_host(world, h), error.text);
		return;
	}
	host->setup = copy->setup;
	*host->member = copy->member;
	host->member->setup = &host->setup;
}

void copy_free(struct copy *copy)
{
	free(copy);
}
