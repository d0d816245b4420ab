/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Connects the probes of the path MTU to the sockets.
 */
#include "daemon/peers/mtu_prober.h"

/* On a path that loses more heartbeats than this, a lost probe says nothing about the MTU. */
enum { LOSS_PERCENT_MAX = 25 };

static void send_sealed(const struct mtu_prober *prober, uint8_t peer, uint8_t path,
                        const uint8_t message[MESSAGE_BYTES])
{
	const struct session *session = &prober->admission->peers[peer].session;
	uint8_t datagram[DATAGRAM_BYTES];

	net_send_one(prober->net, peer, path, datagram,
	             envelope_seal(&session->to[session->key], message, MESSAGE_BYTES, datagram));
}

void mtu_prober_send(struct mtu_prober *prober, struct instant now)
{
	const struct member *member = prober->member;
	uint8_t probe[MESSAGE_BYTES];
	struct peer_view view;

	for (uint8_t peer = 0; peer < member->setup->member_count; peer++) {
		if (!mtu_is_prober(member->setup, peer))
			continue;
		member_view_peer(member, peer, now, &view);
		for (uint8_t i = 0; i < view.path_count; i++) {
			const struct path_view *path = &view.paths[i];
			const bool works = view.fresh && path->heard &&
			                   path->loss_in <= LOSS_PERCENT_MAX &&
			                   path->loss_out <= LOSS_PERCENT_MAX;

			if (mtu_probe(&prober->paths[peer][i], works, path->two_way_age,
			              member->incarnation, now, probe))
				send_sealed(prober, peer, i, probe);
		}
	}
}

void mtu_prober_receive(struct mtu_prober *prober, const struct message *message)
{
	const uint8_t peer = message->arrival.source, path = message->arrival.path;
	uint8_t echo[MESSAGE_BYTES];

	if (mtu_receive(&prober->paths[peer][path], message,
	                member_heard(prober->member)[peer].newest.incarnation, echo))
		send_sealed(prober, peer, path, echo);
}
