/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Short hashes that identify resources, whatever they are called. For the digests of whole files
 * and roles see print.h.
 *
 * Anyone who has the digest of a command can test guesses at a password in the command. So private
 * values (private.h) leave the host only through digest_keyed. The key for that is `digest_key` in
 * the file itself, so only users who could read the values have the key. The key of a pair of
 * members would not do: the other member has that key, and a third member cannot compare two such
 * digests, as a voter must. Without a key, private values are left out.
 */
#pragma once

#include <sodium.h>
#include <stddef.h>
#include <stdint.h>

#include "config/config.h"

/* A digest that is being computed. digest_write takes it as `context`, so it can serve as a
 * sink. */
struct digest {
	crypto_generichash_state state;
};
void digest_begin(struct digest *hash);
void digest_write(void *context, const char *text, size_t length);
uint64_t digest_end(struct digest *hash);

/* Parses the value of the key `digest_key`; called by field.c. */
enum code parse_digest_key(const char *text, char *key, struct error *error);
/* Returns a keyed hash of a digest of private values, which other hosts may see in place of that
 * digest. Returns 0 if the file has no digest_key. */
uint32_t digest_keyed(const struct config *config, uint64_t digest);

/* Returns the digest of raw text, including any comments in it. */
uint64_t digest_bytes(const char *text, size_t length);
/* Returns a digest of what the resource is, regardless of its name and settings. The resource type
 * chooses the digest function. */
uint32_t digest_identity(const struct config_resource *resource);
/* Returns the identity digest of the resource in the form that other hosts may see. Without a
 * digest_key, commands that differ only in private values get the same digest. */
uint32_t digest_public_identity(const struct config *config,
                                const struct config_resource *resource);
/* Returns the digest of the resource's name, by which a resource stays the same when its command
 * changes. */
uint32_t digest_name(const struct config_resource *resource);
/* Fills setup.roles[i].identities with the public identity and the name digest of each resource. A
 * resource that one file has in two roles is meant to run twice, so the role's name becomes part of
 * its identity. A resource that runs everywhere has no identity. */
void digest_identities(struct config *config);
/* Returns CODE_INVALID if, for lack of a digest_key, different commands of two roles would pass for
 * one command that is meant to run twice. Voters would then recognize neither command in a third
 * role, so a daemon must not use such a file. Call this before local_apply. */
enum code digest_check_identities(const struct config *config, struct error *error);
/* Returns the digest of the start command with its user, directory and environment. If this digest
 * changes, the resource must be restarted; all other settings can change while it runs. */
uint64_t digest_program(const struct config_resource *resource);
/* Returns the digest of the stop command with its user, directory and environment. */
uint64_t digest_stop(const struct config_resource *resource);
/* Returns the digest of the status command with its user, directory and environment. */
uint64_t digest_status(const struct config_resource *resource);
/* Returns the digest of the resource's unit name. */
uint64_t digest_unit(const struct config_resource *resource);
/* Returns the digest of the service, address or command that a `follow` resource follows. */
uint64_t digest_follow(const struct config_resource *resource);
uint64_t digest_by_name(const struct config_resource *resource);
/* Returns the digest of the resource's DNS name, without its target. */
uint64_t digest_record(const struct config_resource *resource);
/* Returns the digest of the virtual address, without its interface. */
uint64_t digest_address(const struct config_resource *resource);
/* Derives a locally administered unicast MAC address (IEEE 802) for the resource. The address is
 * the same on every member, and differs between clusters. */
void digest_mac(uint64_t cluster, const struct config_resource *resource,
                uint8_t mac[MAC_ADDRESS_BYTES]);
