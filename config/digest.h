/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Short fingerprints of what a configuration means: equal when every printed line is equal,
 * whatever order of keys, defaults, comments and blanks the files had. By them members notice that
 * their files differ. Knows nothing of what a difference leads to.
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

/* Of a text as it stands, comments and all. */
uint64_t digest_bytes(const char *text, size_t length);
/* What the resource is, whatever it is called and whatever else is set of it: the identity of its
 * type, one of those below. */
uint32_t digest_identity(const struct config_resource *resource);
/* A resource stays the same one when its command changes, as long as it keeps its name. */
uint32_t digest_name(const struct config_resource *resource);
/* Fills setup.roles[i].identities with both. What one file has in two roles is meant to run twice:
 * there the name of the role belongs to it. */
void digest_identities(struct config *config);
/* Of what a process or script starts: the command, its user, directory and environment. What this
 * says must end before it can be as the file now says; everything else of a resource can change
 * under it. */
uint64_t digest_program(const struct config_resource *resource);
/* Of what its `stop` does: that command, its user, directory and environment. */
uint64_t digest_stop(const struct config_resource *resource);
/* Likewise. */
uint64_t digest_status(const struct config_resource *resource);
/* Of the name of a unit. */
uint64_t digest_unit(const struct config_resource *resource);
/* Of what it follows. */
uint64_t digest_follow(const struct config_resource *resource);
/* Of a name in the DNS, whatever it leads to. */
uint64_t digest_record(const struct config_resource *resource);
/* Of a virtual address, wherever it is. */
uint64_t digest_address(const struct config_resource *resource);
/* A MAC address for it: the same on every member, another one in another cluster. Locally
 * administered (IEEE 802, the second bit), of a single station. */
void digest_station(uint64_t cluster, const struct config_resource *resource,
                    uint8_t station[STATION_BYTES]);
