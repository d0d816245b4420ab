/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What an operating system must provide, part fourteen: a host that answers sooner, at the price of
 * power. For an owner whose lease is so short that the sleep of a processor counts. Knows no lease.
 * Nothing here logs or blocks.
 */
#pragma once

#include <uv.h>

#include "proto/base/error.h"

struct latency;

/*
 * Until latency_release no processor of this host enters a sleep that it needs long to leave, and
 * `loop` looks for datagrams for a moment before it sleeps. CODE_DENIED, CODE_UNSUPPORTED: a phrase
 * says what is lacking; the rest is done, and *latency is to be released all the same.
 */
enum code latency_hold(struct latency **latency, uv_loop_t *loop, struct error *error);
void latency_release(struct latency *latency); /* accepts NULL */

/* A question of `check`: whether latency_hold would lack nothing. Changes nothing. */
enum code latency_probe(struct error *error);
