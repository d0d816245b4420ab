/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Each member's identity and keys, and one pairing with each of the others.
 */
#include "daemon/member_keys.h"

#include <string.h>

void member_keys_load(struct admission *admission, const struct config *config,
                      const struct secret_key *secret)
{
	const struct config_member *self = &config->members[config->setup.self];

	admission->cluster = config->setup.cluster_id;
	admission->self = config->setup.self;
	admission->lease = config->setup.timing.lease;
	admission->trusts_pairs = !config->setup.members[config->setup.self].is_node;
	admission->member_count = config->setup.member_count;
	for (uint8_t i = 0; i < config->setup.member_count; i++) {
		admission->ids[i] = config->setup.members[i].id;
		admission->key_count[i] = config->members[i].key_count;
		memcpy(admission->keys[i], config->members[i].keys, sizeof admission->keys[i]);
		if (i != config->setup.self && !config->setup.members[i].is_passive)
			pairing_begin(&admission->pairs[i], config->cluster, secret,
			              config->members[i].keys, config->members[i].key_count,
			              config->setup.timing.heartbeat);
	}
	admission->tag_key_count = self->key_count;
	for (uint8_t i = 0; i < self->key_count; i++)
		admission->tag_keys[i] = auth_tag_key(config->cluster, &self->keys[i]);
}
