/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The replication secret of one copy: its file in the state directory, and its datagrams.
 * proto/replica/secret.h makes the decisions. This header is private to its folder.
 */
#pragma once

#include "daemon/replica/copies.h"
#include "proto/replica/secret.h"

struct copy_secret {
	const struct copies_settings *settings; /* borrowed */
	struct secret_exchange exchange;
	/* the secret that the file holds, or that is being written to it */
	struct replication_secret saved;
	char text[DRIVER_SECRET_BYTES]; /* the secret as text for the driver; "" if there is none */
	struct writer *file;            /* owned; NULL if the secret is not open */
};

/* Reads the secret of the role's replicated resource, or generates a random one if the file is
 * missing or damaged. Blocks while reading. Returns the errors of writer_open. */
enum code copy_secret_open(struct copy_secret *secret, const struct copies_settings *settings,
                           const char *resource, uint8_t role, struct error *error);
/* Only fills in `text` from the file, for a copy that is no longer configured here: its `demote`
 * may still have to reach the replicas. Blocks. The secret is not open afterwards. */
void copy_secret_read(struct copy_secret *secret, const struct copies_settings *settings,
                      const char *resource);

/* The remaining functions do not block, and accept a secret that is not open. */
void copy_secret_close(struct copy_secret *secret);

/* Passes the current order to the secret exchange. Must be called before the order is carried
 * out. */
void copy_secret_update(struct copy_secret *secret, const struct copy_order *order);
/* Accepts any authenticated message. Returns whether the message changed the secret, or confirmed
 * it for the first time. */
bool copy_secret_receive(struct copy_secret *secret, const struct message *message);
