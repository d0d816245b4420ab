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
	struct replication_secret saved; /* what the file has, or was last asked to have */
	char text[DRIVER_SECRET_BYTES];  /* for the driver; "" if there is none */
	struct writer *file;             /* owned; NULL if the secret is not open */
};

/* Reads the secret of the role's replicated resource, or draws one if its file is missing or
 * damaged. Blocks while it reads. The errors are those of writer_open. */
enum code copy_secret_open(struct copy_secret *secret, const struct copies_settings *settings,
                           const char *resource, uint8_t role, struct error *error);
/* Only fills in `text` from the file, for a copy that is no longer configured here: its `demote`
 * may still have to reach the replicas. Blocks. The secret is not open afterwards. */
void copy_secret_read(struct copy_secret *secret, const struct copies_settings *settings,
                      const char *resource);

/* The remaining functions do not block, and accept a secret that is not open. */
void copy_secret_close(struct copy_secret *secret);

/* Tells the exchange of the present order, before that is carried out. */
void copy_secret_update(struct copy_secret *secret, const struct copy_order *order);
/* Takes any authentic message. Returns whether it has changed or first confirmed the secret. */
bool copy_secret_receive(struct copy_secret *secret, const struct message *message);
