/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Tests whether each path carries the longest datagram. At rest members exchange only short
 * renewals, so a path that drops long datagrams would otherwise fail first in a takeover. A probe
 * and its echo are padded to the length of the longest page. They travel beside the heartbeats, so
 * that their loss costs no lease.
 *
 *   1 kind   4 incarnation of the member that probes   8 number of the probe   zeros
 */
#pragma once

#include "proto/base/setup.h"
#include "proto/wire/admission.h"

enum {
	MTU_PROBE_MS = 5000, /* the interval between probes while they are answered */
	MTU_RETRY_MS = 200, /* the interval between unanswered probes, until the path is reported */
	MTU_PROBES_LOST = 12, /* ordinary loss does not explain this many lost probes in a row */
};

/* The state of the MTU probes on one path to one peer. It is initially all zero. */
struct mtu_path {
	struct stamp sent; /* names the last probe of this member */
	struct instant sent_at;
	uint8_t unanswered;  /* probes since the last echo, clamped */
	struct stamp echoed; /* names the last probe of the peer that was answered */
};

/* Returns whether this member, rather than `peer`, sends the MTU probes between the two. */
bool mtu_is_prober(const struct setup *setup, uint8_t peer);
/* If a probe is due, writes it and returns true. `works` says whether heartbeats pass in both
 * directions; while they do not, nothing is sent or reported. `silence` is the time since
 * heartbeats were last known to pass both ways on the path. */
bool mtu_probe(struct mtu_path *path, bool works, struct span silence, uint32_t incarnation,
               struct instant now, uint8_t probe[MESSAGE_BYTES]);
/* Takes any authentic message that arrived on the path from a peer in that incarnation. Returns
 * true if the message is a new probe, and has then written the echo. */
bool mtu_receive(struct mtu_path *path, const struct message *message, uint32_t incarnation,
                 uint8_t echo[MESSAGE_BYTES]);
/* Returns whether the path carries heartbeats but drops long datagrams. */
bool mtu_is_too_small(const struct mtu_path *path);
