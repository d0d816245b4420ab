/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Saves and loads the worker's observations. One list serves both directions, so nothing can be
 * saved without also being loaded.
 */
#include "daemon/worker/observations.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "daemon/base/endpoint.h"
#include "daemon/fence/fencer.h"
#include "daemon/notify/notifier.h"
#include "daemon/platform/platform.h"
#include "daemon/readiness/host_role.h"
#include "daemon/readiness/match/matcher.h"
#include "daemon/replica/copies.h"
#include "daemon/resource/engine/reannounce.h"
#include "daemon/worker/refused_log.h"
#include "proto/wire/admission.h"

static const struct keyvalue_field pause_fields[] = {
    {"count", KEYVALUE_NUMBER, offsetof(struct reannounce, pauses), 8},
    {"last", KEYVALUE_NUMBER, offsetof(struct reannounce, last_pause), 8},
    {"longest", KEYVALUE_NUMBER, offsetof(struct reannounce, longest_pause), 8},
    {"announced", KEYVALUE_NUMBER, offsetof(struct reannounce, announced), 8},
    {"at", KEYVALUE_BYTES, offsetof(struct reannounce, paused_at), 8},
};
static const struct keyvalue_format pauses = {"pauses 1", pause_fields, 5, 5};

static const struct keyvalue_field fencing_fields[] = {
    {"off", KEYVALUE_FLAG, offsetof(struct fencer_run, is_off), sizeof(bool)},
    {"cut-off", KEYVALUE_FLAG, offsetof(struct fencer_run, is_cut_off), sizeof(bool)},
    {"ended", KEYVALUE_NUMBER, offsetof(struct fencer_run, ended), 8},
    {"took", KEYVALUE_NUMBER, offsetof(struct fencer_run, took), 8},
    {"text", KEYVALUE_TEXT, offsetof(struct fencer_run, text), FENCE_TEXT_BYTES},
    {"known", KEYVALUE_FLAG, offsetof(struct fencer_run, is_known), sizeof(bool)},
    {"disproved", KEYVALUE_FLAG, offsetof(struct fencer_run, is_disproved), sizeof(bool)},
};
static const struct keyvalue_format fencing = {"fencing 1", fencing_fields, 7, 6};
static_assert(3 * FENCE_TEXT_BYTES + 128 < HANDOVER_TEXT_BYTES, "the text fits when escaped");

static const struct keyvalue_field refusal_field = {"counts", KEYVALUE_BYTES, 0,
                                                    REFUSALS * sizeof(uint64_t)};
static const struct keyvalue_format refusals = {"refusals 1", &refusal_field, 1, 1};

static const struct keyvalue_field failure_field = {"text", KEYVALUE_TEXT, 0, HOST_ROLE_WHY_BYTES};
static const struct keyvalue_format failure = {"failure 1", &failure_field, 1, 1};

/* Carries the counts of refused datagrams and the failures of roles. Their keys include the
 * configuration's digest, because an edit may have fixed their cause. */
static void carry_faults(const struct observed_parts *parts, enum handover_direction direction)
{
	const struct setup *setup = parts->setup;
	struct handover *record = parts->handover;
	char key[NAME_BYTES];

	for (unsigned i = 0; i <= setup->member_count; i++) {
		const bool is_member = i < setup->member_count;
		uint64_t *counts = is_member ? parts->admission->peers[i].refused
		                             : parts->admission->refused_strangers;

		(void)snprintf(key, sizeof key, "%" PRIx64,
		               setup->config_digest ^ (is_member ? setup->members[i].id : 0));
		handover_carry(record, direction, key, &refusals, counts);
		memcpy(is_member ? parts->refused_log->logged[i]
		                 : parts->refused_log->logged_strangers,
		       counts, refusal_field.size);
	}
	for (uint8_t r = 0; r < setup->role_count; r++) {
		(void)snprintf(key, sizeof key, "%" PRIx64,
		               setup->config_digest ^ setup->roles[r].id);
		handover_carry(record, direction, key, &failure, parts->roles[r].failure);
	}
}

static const struct keyvalue_field endpoint_fields[] = {
    {"family", KEYVALUE_BYTES, offsetof(struct roaming_memory, endpoint.family), 1},
    {"address", KEYVALUE_BYTES, offsetof(struct roaming_memory, endpoint.bytes), ADDRESS_BYTES},
    {"port", KEYVALUE_BYTES, offsetof(struct roaming_memory, endpoint.port), 2},
    {"rival", KEYVALUE_BYTES, offsetof(struct roaming_memory, rival.process), 4},
    {"rival_family", KEYVALUE_BYTES, offsetof(struct roaming_memory, rival.from.family), 1},
    {"rival_address", KEYVALUE_BYTES, offsetof(struct roaming_memory, rival.from.bytes),
     ADDRESS_BYTES},
    {"rival_port", KEYVALUE_BYTES, offsetof(struct roaming_memory, rival.from.port), 2},
    {"rival_until", KEYVALUE_BYTES, offsetof(struct roaming_memory, rival.heard_until), 8},
};
static const struct keyvalue_format endpoint_format = {"endpoint 1", endpoint_fields, 8, 3};

/* Carries the endpoints learned for a peer behind NAT, so that the peer need not prove its endpoint
 * again, and its rival stays refused. The key contains the configured endpoint, so an edit of that
 * endpoint takes effect at once. */
static void carry_endpoints(const struct observed_parts *parts, uint8_t member,
                            enum handover_direction direction)
{
	const struct setup_member *setup = &parts->setup->members[member];
	struct admission_peer *peer = &parts->admission->peers[member];
	char key[NAME_BYTES];

	for (uint8_t path = 0; peer->roams && path < setup->path_count; path++) {
		struct roaming *roaming = &peer->paths[path];
		struct roaming_memory memory = roaming_remember(roaming, platform_now());

		(void)snprintf(key, sizeof key, "%" PRIx64 "-%u",
		               setup->id ^ name_id(endpoint_string(&roaming->configured).text),
		               path);
		handover_carry(parts->handover, direction, key, &endpoint_format, &memory);
		if (direction == HANDOVER_LOAD)
			roaming_resume(roaming, &memory);
	}
}

void observations_carry(const struct observed_parts *parts, enum handover_direction direction)
{
	const struct setup *setup = parts->setup;

	handover_carry(parts->handover, direction, "", &pauses, parts->reannounce);
	for (uint8_t i = 0; i < setup->member_count; i++)
		handover_carry(parts->handover, direction, setup->members[i].name, &fencing,
		               &parts->fencer->runs[i]);
	for (uint8_t i = 0; i < setup->member_count; i++)
		carry_endpoints(parts, i, direction);
	matcher_carry(parts->matcher, parts->handover, direction);
	notifier_carry(parts->notifier, parts->handover, direction);
	copies_carry(parts->copies, parts->handover, direction);
	carry_faults(parts, direction);
}
