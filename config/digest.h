/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Short hashes that identify resources, whatever they are called. For the digests of whole files
 * and roles see print.h.
 *
 * Whoever has a digest of a command can test guesses at a password in it. So private values
 * (redact.h) enter what leaves the host only through digest_keyed. Its key is `digest_key` in the
 * file itself, so that only those who could read the values have it. The key of a pair of members
 * would not do: the other member has it, and a third cannot compare two such digests, as a voter
 * must. Without a key, private values are left out.
 */
#pragma once

#include <sodium.h>
#include <stddef.h>
#include <stdint.h>

#include "config/config.h"

/* A digest in the making. digest_write takes it as `context`, to serve as a sink. */
struct digest {
	crypto_generichash_state state;
};
void digest_begin(struct digest *hash);
void digest_write(void *context, const char *text, size_t length);
uint64_t digest_end(struct digest *hash);

/* For field.c. */
enum code parse_digest_key(const char *text, char *key, struct error *error);
/* What other hosts may know in place of a digest of private values. 0 without a digest_key. */
uint32_t digest_keyed(const struct config *config, uint64_t digest);

/* Of raw text, including comments. */
uint64_t digest_bytes(const char *text, size_t length);
/* What the resource is, regardless of its name and settings. Its type chooses one of the digests
 * below. */
uint32_t digest_identity(const struct config_resource *resource);
/* The same for other hosts. Without a digest_key, commands that differ only in private values are
 * the same. */
uint32_t digest_public_identity(const struct config *config,
                                const struct config_resource *resource);
/* A resource that keeps its name stays the same when its command changes. */
uint32_t digest_name(const struct config_resource *resource);
/* Fills setup.roles[i].identities with the last two. Something that one file has in two roles is
 * meant to run twice, so the role's name becomes part of its identity. What runs everywhere
 * has none. */
void digest_identities(struct config *config);
/* CODE_INVALID: without a digest_key, different commands of two roles would pass for one that is
 * meant to run twice, and voters would not recognize either in a third role. A daemon must not use
 * such a file. Call it before local_apply. */
enum code digest_check_identities(const struct config *config, struct error *error);
/* Of the start command with its user, directory and environment. If this changes, the resource must
 * be restarted; all other settings can change while it runs. */
uint64_t digest_program(const struct config_resource *resource);
/* The same for the stop command. */
uint64_t digest_stop(const struct config_resource *resource);
/* The same for the status command. */
uint64_t digest_status(const struct config_resource *resource);
/* Of the name of a unit. */
uint64_t digest_unit(const struct config_resource *resource);
/* Of what it follows. */
uint64_t digest_follow(const struct config_resource *resource);
uint64_t digest_by_name(const struct config_resource *resource);
/* Of the DNS name, without its target. */
uint64_t digest_record(const struct config_resource *resource);
/* Of the virtual address, without its interface. */
uint64_t digest_address(const struct config_resource *resource);
/* A locally administered unicast MAC address (IEEE 802) for the resource: the same on every member,
 * different between clusters. */
void digest_station(uint64_t cluster, const struct config_resource *resource,
                    uint8_t station[STATION_BYTES]);
