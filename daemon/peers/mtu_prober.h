/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Sends and answers the probes of proto/wire/mtu.h on every path to every peer. Nothing blocks.
 */
#pragma once

#include "daemon/peers/udp/net.h"
#include "proto/member.h"
#include "proto/wire/mtu.h"

/* The owner sets the three pointers, which are borrowed. The rest is initially zero. */
struct mtu_prober {
	const struct member *member;
	const struct admission *admission;
	struct net *net;
	struct mtu_path paths[MEMBERS_MAX][PATHS_MAX];
};

/* Sends the probes that are due. */
void mtu_prober_send(struct mtu_prober *prober, struct instant now);
/* Takes any authentic message, and ignores it unless it is a probe or an echo. */
void mtu_prober_receive(struct mtu_prober *prober, const struct message *message);
