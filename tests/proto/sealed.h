/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A cluster of three with keys made of fixed seeds, and what its members derive from them.
 */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "proto/wire/admission.h"
#include "proto/wire/auth.h"
#include "proto/wire/heartbeat.h"
#include "proto/wire/wire.h"

enum { SEALED_MEMBERS = 3 };

struct keys {
	struct public_key public;
	struct secret_key secret;
};

struct datagram {
	size_t length;
	uint8_t bytes[DATAGRAM_BYTES];
};

/* The same key for the same number, on every machine. */
struct keys sealed_keys(uint8_t number);

/* The session of member `self` with `peer` in cluster "test". Member i has the name 'a' + i, the
 * id 10 + i and sealed_keys(i). */
struct session sealed_session(uint8_t self, uint8_t peer);

/* Admission of member `self` of that cluster, whose id is 1. */
void sealed_admission(struct admission *admission, uint8_t self);

/* Undoes all that it has heard; much quicker than to derive the keys again. */
void sealed_restart(struct admission *admission);

/* The datagram for a message. */
struct datagram sealed_message(const struct channel *channel, const uint8_t *message,
                               size_t length);
