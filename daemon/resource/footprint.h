/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The footprint of a script, an agent or a unit: whether it may be up, and which containers
 * (platform/containers.h) it may have started. Unlike a run record it is kept in the state
 * directory, because a reboot ends processes but not what an engine starts again.
 *
 * Nothing says whom a container belongs to, so that is concluded from time. A container belongs to
 * the resources that were starting when it appeared. If none was, it is a suspect for those that
 * were up, since a start may return before its work is done. The stop then decides: a container
 * that ends with it is the resource's alone, and one that keeps outliving it is not. A wrong guess
 * can make a stop run needlessly, but nothing is ever done to a container itself.
 */
#pragma once

#include "daemon/platform/containers.h"
#include "daemon/resource/resource.h"

enum { FOOTPRINT_CONTAINERS_MAX = 32 };

struct container {
	char name[CONTAINER_NAME_BYTES];
	bool is_suspect;
	bool runs;        /* as of the last footprints_scan */
	bool ran_at_stop; /* the container ran when the last stop began */
	uint8_t outlived; /* how many stops the container has outlived */
};

/* What a stop may still have to end. These letters are stored in the file. */
enum footprint_work { WORK_NONE = 'n', WORK_ANY = 'a', WORK_PROCESSES = 'p' };

/* What the resource is doing, which decides what a new container is to it. */
enum footprint_phase { FOOTPRINT_IDLE, FOOTPRINT_STARTING, FOOTPRINT_UP, FOOTPRINT_STOPPING };

struct footprint {
	const struct config_resource *config;
	char stored_as[NAME_BYTES]; /* the resource's name in the file, which an edit may change */
	enum footprint_work work;
	enum footprint_phase phase; /* the caller may switch between "starting" and "up" */
	/* The resource may have been up when the host went down, and was not stopped since. */
	bool owes_stop;
	uint8_t count;
	struct container containers[FOOTPRINT_CONTAINERS_MAX];
};

struct footprints;

/* Loads the footprints; blocks while reading. Leaves *footprints NULL if no resource can have one.
 * Borrows `context` until footprints_close. */
enum code footprints_open(struct footprints **footprints, const struct resource_context *context,
                          const char *state_dir, struct error *error);
/* The last change is still written before the event loop ends. Accepts NULL. */
void footprints_close(struct footprints *footprints);
/* Marks the resources of `config` whose stop is owed, from the files alone. Blocks. */
void footprints_find_owed(const struct config *config, const char *state_dir, const char *run_dir,
                          struct handover *handover, bool owes_stop[CONFIG_RESOURCES_MAX]);
/* Returns the footprint of the resource with this name, or NULL. Accepts NULL. */
struct footprint *footprint_find(const struct footprints *footprints, const char *name);

/* Looks at the host's containers, and assigns the new ones. Returns false if they cannot be
 * seen. */
bool footprints_scan(struct footprints *footprints);

/* The next functions record what happens to a resource. They do not wait for the disk. */
void footprint_starts(struct footprints *footprints, struct footprint *footprint);
/* Ends a start. With WORK_NONE the resource is known to leave nothing that outlasts a reboot. */
void footprint_is_up(struct footprints *footprints, struct footprint *footprint,
                     enum footprint_work work);
/* Continues with a resource that an earlier worker has started. `work` applies if that worker has
 * left no footprint. */
void footprint_adopt(struct footprints *footprints, struct footprint *footprint,
                     enum footprint_work work);
void footprint_stops(struct footprints *footprints, struct footprint *footprint);
void footprint_stopped(struct footprints *footprints, struct footprint *footprint,
                       bool has_succeeded);
/* Sets what a stop may have to end. WORK_NONE also cancels a stop that is owed. */
void footprint_set_work(struct footprints *footprints, struct footprint *footprint,
                        enum footprint_work work);
/* Returns whether another resource that lists the container is being stopped. */
bool footprint_is_stopped_by_other(const struct footprints *footprints,
                                   const struct footprint *footprint, const char *container);
