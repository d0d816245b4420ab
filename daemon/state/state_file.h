/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The encoding of a state. In version 1 it was the whole state file; since version 2 it is stored
 * in slots (slot_file.h). The decoder accepts truncated, corrupt and forged input.
 *
 * All integers are big-endian:
 *   0  8  "failover"
 *   8  2  version
 *  10  2  length of the body
 *  12  8  hash of cluster name  whose state this is: a cloned disk must not
 *  20  8  member id             make two members out of one
 *  28  -  body: incarnation 4, reserved epoch 8, longest promise in ns 8, flags 1 (1 paused), pause
 *         counter 4, voter count 1, and for each voter: id 8, state id 4; role count 1, and for
 *         each role: id 8, record epoch 8, record counter 4, wanted 1, the in-sync set as on a
 *         page, failures 1, and a vote that does not expire (holder 8, epoch 8, incarnation 4,
 *         sequence number 8);
 *         the highest version of the passive witness's votes that was read 8; the state id 4; the
 *         generation (force 4, tag 4, number 4), flags 1 (1 unsettled, 2 joining, 4 the others were
 *         off, 8 contested), promised ballot 8, accepted ballot 8, accepted change (kind 1, member
 *         8, state id 4), and of the last force its maker 8, the generation that it replaced 12,
 *         and its reason 80; since version 2, which has no flag for joining, the id of the last
 *         unclean recovery 4 and the cluster id 8; in version 3, a bit for each role with a long
 *         promise 8, the digest of the list of roles 8, each of those promises in ns 8, and for
 *         each other node that is paused: id 8, pause counter 4
 *   -  32 BLAKE2b-256 of everything before
 */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "proto/base/error.h"
#include "proto/state/snapshot_state.h"

enum {
	STATE_FILE_VERSION = 3,
	STATE_FILE_OLDEST_VERSION = 1,
	STATE_FILE_SUCCESSION_BYTES = 74 + FORCE_REASON_BYTES,
	STATE_FILE_HEAD_BYTES = 28,
	STATE_FILE_SUM_BYTES = 32,
	STATE_FILE_BODY_BYTES = 39 + 12 * MEMBERS_MAX + (50 + IN_SYNC_SET_BYTES) * ROLES_MAX +
	                        STATE_FILE_SUCCESSION_BYTES + 16 + 8 * ROLES_MAX + 12 * MEMBERS_MAX,
	STATE_FILE_BYTES = STATE_FILE_HEAD_BYTES + STATE_FILE_BODY_BYTES + STATE_FILE_SUM_BYTES,
};

struct state_owner {
	uint64_t cluster;
	uint64_t member;
};

/* Encodes the state into `bytes`, and returns the encoded length. */
size_t state_file_encode(const struct state_owner *owner, const struct durable *durable,
                         uint8_t bytes[STATE_FILE_BYTES]);

/* Decodes a state. Returns CODE_DAMAGED if the bytes are truncated, corrupt or not a state at all,
 * and CODE_UNSUPPORTED if they are of a later version. The outputs are untouched unless the result
 * is CODE_OK. */
enum code state_file_decode(const uint8_t *bytes, size_t length, struct state_owner *owner,
                            struct durable *durable, struct error *error);
