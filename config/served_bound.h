/* SPDX-License-Identifier: Apache-2.0 */
/*
 * How long the clients of a role wait at most when its owner is sick: the heartbeats continue, but
 * a disk, the port to the clients or a program has failed. failoverd.ini(5) has the formula, under
 * SICK HOSTS. The starts of resources are not counted.
 */
#pragma once

#include "config/config.h"
#include "config/resource_type.h"

/* What only a host with the agent or the unit knows about a resource. All zero if nothing is. */
struct resource_advice {
	struct action_times times;
	bool needs_stop_command; /* killing the unit's processes does not stop it */
};

/* The way from a fault inside one resource to the failure of its role. */
struct served_failure {
	const struct config_resource *resource; /* nullptr if the role has no critical resource */
	struct span notice;  /* until the probes or the status report the fault */
	struct span stop;    /* of the failed resource */
	uint8_t restarts;    /* in place, before the role moves */
	struct span between; /* the delays of all restarts, and the stops of the dependents */
	struct span others;  /* the last stops of the other resources, and the hooks */
	struct span total;   /* (restarts + 1) * (notice + stop) + between + others */
	/* The failures may come too slowly to use up `restart`, so the role may never move. */
	bool may_stay;
};

struct served_bound {
	struct span disk, port;        /* until the verdict; 0 if the role cannot have that fault */
	struct span stops;             /* of all resources after such a verdict, and the hooks */
	struct served_failure failure; /* the slowest one */
	struct span total;
};

/* `advice` has an element for each resource of the configuration. `takeover` is the role's bound
 * for a dead owner, which also covers the election after a release. */
struct served_bound served_bound(const struct config *config, uint8_t role,
                                 const struct resource_advice *advice, struct span takeover);

/* Returns how long the processes of a resource may take to exit after its probes have failed it,
 * if killing is enough to stop it. A program that does not answer its clients seldom answers a
 * signal, and a lost lease would end it sooner. */
struct span served_hung_stop(const struct config *config, const struct config_resource *resource);

/* Returns a critical program of the role if nothing would notice a fault inside any of them, and
 * otherwise nullptr. */
const struct config_resource *served_unprobed(const struct config *config, uint8_t role);
