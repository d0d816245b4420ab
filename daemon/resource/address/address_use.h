/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Duplicate address detection for roles that are down everywhere: probes the link and reports the
 * MAC address that answers. An address with an owner is not probed, because the owner's answer
 * looks like a foreign host's, and the owner probes for itself.
 *
 * This never delays or prevents a takeover: the answer may come from a frozen former owner or from
 * proxy ARP, and a foreign host obstructs every node alike.
 */
#pragma once

#include <stdint.h>
#include <uv.h>

#include "config/config.h"
#include "daemon/io/log.h"
#include "proto/base/error.h"
#include "proto/member.h"

enum { ADDRESS_USE_TEXT_BYTES = 128 };

struct address_use;

struct address_use_settings {
	const struct config *config; /* borrowed until address_use_close, like all these pointers */
	const struct member *member;
	struct log *log;
	uv_loop_t *loop;
	struct guard_channel *guard; /* NULL if there is no guard */
};

/* Starts duplicate address detection. Leaves *use unchanged if no role of this node has an
 * address. */
enum code address_use_open(struct address_use **use, const struct address_use_settings *settings,
                           struct error *error);
/* Returns true if another host is known to use the resource's address, and writes a text such as
 * "10.0.0.100 is in use by MAC address 02:00:5e:00:53:01". Accepts NULL. */
bool address_use_find(const struct address_use *use, uint8_t resource,
                      char text[ADDRESS_USE_TEXT_BYTES]);
void address_use_close(struct address_use *use); /* accepts NULL */
