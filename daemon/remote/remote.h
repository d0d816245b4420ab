/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Questions between members over the heartbeat port: who may ask whom, the keys, and the way of
 * both datagrams. Only for reading: no question changes anything. Knows neither what documents say
 * nor who wants them.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <uv.h>

#include "config/config.h"
#include "daemon/remote/answers.h"
#include "daemon/remote/fetches.h"
#include "proto/base/error.h"
#include "proto/wire/admission.h"

/* What has to be known of a member to ask it. */
struct remote_peer {
	bool is_heard;
	bool is_reachable; /* heard, and it hears this member */
	bool is_expected;  /* not reachable, but it is too early to tell: questions wait */
	uint8_t minor;     /* version of the protocol that it speaks */
	uint32_t incarnation;
};

struct remote_hooks {
	void *context; /* borrowed until closed */
	/* Of any member, also this one. */
	struct remote_peer (*peer)(void *context, uint8_t member);
	void (*send)(void *context, uint8_t member, uint8_t path, const uint8_t *datagram,
	             size_t length);
	/* See documents.h and fetches.h. */
	char *(*make)(void *context, enum question_document document, bool *is_later);
	void (*done)(void *context, void *asker, const struct fetch_result *result);
};

struct remote_settings {
	const struct config *config; /* this and the next: borrowed until closed */
	struct admission *admission; /* for its keys, and to count what is refused */
	uv_loop_t *loop;
	struct remote_hooks hooks;
};

struct remote_keys {
	struct tag_key to[SEAL_KEYS_MAX], from[SEAL_KEYS_MAX];
	struct instant full_at; /* credit for datagrams that are decrypted */
};

struct remote {
	struct remote_settings settings;
	struct remote_keys keys[MEMBERS_MAX];
	uint64_t seq; /* of the last question from here */
	struct answers answers;
	struct fetches fetches;
};

enum code remote_open(struct remote *remote, const struct remote_settings *settings,
                      struct error *error);

/* Takes what arrived. False: it is something else than a question or an answer. */
bool remote_receive(struct remote *remote, struct arrival arrival, const uint8_t *datagram,
                    size_t length);

/* Asks a member; this one, too, which takes no datagrams. `done` is called once, never from
 * here, unless remote_forget comes first. On failure it is not called: *error says why the
 * member cannot be asked. */
enum code remote_ask(struct remote *remote, void *asker, uint8_t member,
                     enum question_document document, struct span limit, struct error *error);
void remote_forget(struct remote *remote, const void *asker);

void remote_close(struct remote *remote); /* accepts one that is not open */
