/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Writes and reads the probes of the path MTU, and counts those that get no echo.
 */
#include "proto/wire/mtu.h"

#include <string.h>

#include "proto/base/bytes.h"

static void write_message(enum message_kind kind, struct stamp stamp, uint8_t out[MESSAGE_BYTES])
{
	struct writer writer = {out, MESSAGE_BYTES, 0};

	memset(out, 0, MESSAGE_BYTES);
	writer_put(&writer, kind, 1);
	writer_put(&writer, stamp.incarnation, 4);
	writer_put(&writer, stamp.seq, 8);
}

bool mtu_is_prober(const struct setup *setup, uint8_t peer)
{
	const struct setup_member *self = &setup->members[setup->self];
	const struct setup_member *other = &setup->members[peer];

	return self->is_node && !other->is_passive && (!other->is_node || self->id < other->id);
}

/* The echo of the last probe may still be on its way, so that probe does not count as lost. */
bool mtu_is_too_small(const struct mtu_path *path)
{
	return path->unanswered > MTU_PROBES_LOST;
}

bool mtu_probe(struct mtu_path *path, bool works, struct span silence, uint32_t incarnation,
               struct instant now, uint8_t probe[MESSAGE_BYTES])
{
	const bool retries = path->unanswered > 0 && !mtu_is_too_small(path);

	if (!works || path->sent.incarnation != incarnation) {
		path->sent.incarnation = incarnation;
		path->sent_at = now;
		path->unanswered = 0;
	}
	const struct span waited = instant_since(now, path->sent_at);

	/* A path that is cut seems to work for a lease, which may outlast all the retries. So a
	 * probe counts as lost only once later heartbeats have passed in both directions. */
	if (waited.ns < span_ms(retries ? MTU_RETRY_MS : MTU_PROBE_MS).ns || silence.ns > waited.ns)
		return false;
	path->sent.seq++;
	path->sent_at = now;
	if (!mtu_is_too_small(path))
		path->unanswered++;
	write_message(MESSAGE_MTU_PROBE, path->sent, probe);
	return true;
}

/* A replayed probe gets no echo, and a replayed echo proves nothing. */
bool mtu_receive(struct mtu_path *path, const struct message *message, uint32_t incarnation,
                 uint8_t echo[MESSAGE_BYTES])
{
	if (message->length != MESSAGE_BYTES)
		return false;
	struct reader reader = {message->bytes, message->length, false};
	const uint64_t kind = reader_take(&reader, 1);
	struct stamp stamp = {.incarnation = (uint32_t)reader_take(&reader, 4)};

	stamp.seq = reader_take(&reader, 8);
	if (kind == MESSAGE_MTU_ECHO && stamp.incarnation == path->sent.incarnation &&
	    stamp.seq <= path->sent.seq && path->sent.seq - stamp.seq < path->unanswered)
		path->unanswered = 0;
	if (kind != MESSAGE_MTU_PROBE || stamp.incarnation != incarnation ||
	    (path->echoed.incarnation == incarnation && stamp.seq <= path->echoed.seq))
		return false;
	path->echoed = stamp;
	write_message(MESSAGE_MTU_ECHO, stamp, echo);
	return true;
}
