/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Addresses that move to other slots of the packet gate, because the roles stand in another order
 * in the file than at the last start. The gate is a stand-in of memory, which is looked at after
 * each call.
 */
#include "daemon/enforce/gatekeeper.h"

#include <check.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "daemon/platform/gate.h"
#include "daemon/platform/platform.h"
#include "tests/suite.h"

enum { ROLES = 3 };

struct gate {
	struct instant ends[GATE_SLOTS]; /* INSTANT_PAST: nothing leaves */
	struct guarded {
		struct address address;
		unsigned slot;
		bool is_used;
	} guarded[ROLES]; /* by the last byte of the address */
};

static struct stage {
	struct gate gate;
	struct config config;
	struct leases leases;
	unsigned looks;
} stage;

/* The last byte of a role's address tells which it is, wherever the role stands. */
static uint8_t number_of(uint8_t role)
{
	return stage.config.resources[stage.config.roles[role].resources[0]].address.bytes[3];
}

static void look(void)
{
	const struct instant now = platform_now();
	for (uint8_t r = 0; r < ROLES; r++) {
		const struct guarded *guarded = &stage.gate.guarded[number_of(r)];
		bool passes =
		    guarded->is_used && !instant_reached(now, stage.gate.ends[guarded->slot]);
		ck_assert_msg(!passes || !instant_reached(now, stage.leases.end[r]),
		              "address %u passes under the lease of role %u", number_of(r),
		              guarded->slot);
	}
	stage.looks++;
}

/* --- the gate */

void gate_name(const char *cluster, const char *run_dir, char name[GATE_NAME_BYTES])
{
	(void)run_dir;
	(void)snprintf(name, GATE_NAME_BYTES, "%s", cluster);
}

enum code gate_remove_others(const char *run_dir, const char *keep, unsigned *removed,
                             struct error *error)
{
	(void)run_dir, (void)keep, (void)error;
	*removed = 0;
	return CODE_OK;
}

unsigned gate_unguard_abandoned(const struct address *addresses, size_t count)
{
	(void)addresses, (void)count;
	return 0;
}

enum code gate_open(struct gate **gate, const char *name, struct error *error)
{
	(void)name, (void)error;
	*gate = &stage.gate;
	return CODE_OK;
}

void gate_close(struct gate *gate)
{
	(void)gate;
}

bool gate_slot_of(const struct gate *gate, const struct address *address, unsigned *slot)
{
	const struct guarded *guarded = &gate->guarded[address->bytes[3]];
	*slot = guarded->slot;
	return guarded->is_used;
}

enum code gate_guard(struct gate *gate, const struct network_address *address, unsigned slot,
                     struct error *error)
{
	(void)error;
	gate->guarded[address->address.bytes[3]] = (struct guarded){address->address, slot, true};
	look();
	return CODE_OK;
}

enum code gate_cover(struct gate *gate, unsigned index, struct error *error)
{
	(void)gate, (void)index, (void)error;
	return CODE_OK;
}

enum code gate_guard_processes(struct gate *gate, const struct gate_processes *processes,
                               uint64_t slots, struct error *error)
{
	(void)gate, (void)processes, (void)slots, (void)error;
	return CODE_OK;
}

void gate_doubt(struct gate *gate, unsigned index)
{
	(void)gate, (void)index;
}

enum code gate_forget_rest(struct gate *gate, struct error *error)
{
	(void)gate, (void)error;
	return CODE_OK;
}

void gate_lease_end(struct gate *gate, unsigned slot, struct instant end)
{
	gate->ends[slot] = end;
	look();
}

void gate_disclaim(struct gate *gate, unsigned slot)
{
	gate_lease_end(gate, slot, INSTANT_PAST);
}

uint64_t gate_dropped(const struct gate *gate, unsigned slot)
{
	(void)gate, (void)slot;
	return 0;
}

/* --- its keeper */

/* One life of the daemon. `order`: the number of the address of each role. The role with address
 * `owned` has a lease. */
static void live(const uint8_t order[ROLES], uint8_t owned)
{
	struct gatekeeper keeper;
	uv_loop_t loop;
	struct log *log = NULL;
	ck_assert_int_eq(log_open(&log, STDERR_FILENO, LEVEL_ERROR, NULL), CODE_OK);
	const struct layer_settings settings = {
	    .config = &stage.config,
	    .leases = &stage.leases,
	    .run_dir = "/nowhere",
	    .log = log,
	    .loop = &loop,
	};
	for (uint8_t r = 0; r < ROLES; r++) {
		stage.config.roles[r].resources[0] = order[r];
		stage.leases.end[r] = order[r] == owned
		                          ? instant_plus(platform_now(), span_ms(3600000))
		                          : INSTANT_PAST;
	}
	ck_assert_int_eq(uv_loop_init(&loop), 0);
	keeper = (struct gatekeeper){0};
	ck_assert_int_eq(gatekeeper_open(&keeper, &settings, NULL), CODE_OK);
	gatekeeper_close(&keeper);
	(void)uv_run(&loop, UV_RUN_DEFAULT);
	ck_assert_int_eq(uv_loop_close(&loop), 0);
	log_close(log);
}

static void set_up(void)
{
	struct config *config = &stage.config;
	memset(&stage, 0, sizeof stage);
	config->gate = USE_AUTO;
	config->setup.role_count = config->resource_count = ROLES;
	for (uint8_t i = 0; i < ROLES; i++) {
		config->setup.roles[i].node_count = 1;
		config->roles[i].resource_count = 1;
		config->resources[i].type = RESOURCE_VIP;
		config->resources[i].address =
		    (struct address){.family = ADDRESS_IPV4, .bytes = {10, 9, 0, i}};
	}
}

/* Each order after each other one, and each of the addresses owned. */
START_TEST(no_address_passes_under_the_lease_of_another_role)
{
	static const uint8_t orders[][ROLES] = {{0, 1, 2}, {0, 2, 1}, {1, 0, 2},
	                                        {1, 2, 0}, {2, 0, 1}, {2, 1, 0}};
	enum { ORDERS = sizeof orders / sizeof orders[0] };
	for (unsigned i = 0; i < ORDERS * ORDERS * ROLES; i++) {
		const uint8_t owned = (uint8_t)(i % ROLES);
		set_up();
		live(orders[i / ROLES % ORDERS], owned);
		live(orders[i / ROLES / ORDERS], owned);
		ck_assert_uint_gt(stage.looks, 0);
		ck_assert(!instant_reached(platform_now(),
		                           stage.gate.ends[stage.gate.guarded[owned].slot]));
	}
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    no_address_passes_under_the_lease_of_another_role,
	};
	return suite_run(&(struct suite){.name = "gate_moves"}, tests);
}
