/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Small programs that the kernel runs for a packet before it costs a wake-up: they drop what lacks
 * some bytes at their places, or choose a socket by them. Knows no protocol.
 */
#pragma once

#include <linux/filter.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "proto/base/error.h"

/* Two for each address of a configuration and of the one before it, and some to begin with. */
enum { FILTER_STEPS_MAX = 528, FILTER_WORD_BYTES = 4 };

struct filter {
	struct sock_filter steps[FILTER_STEPS_MAX];
	unsigned short length;
};

void filter_begin(struct filter *filter);
/* Packets longer than this are dropped. */
void filter_at_most(struct filter *filter, uint32_t length);
/* Packets without these bytes at `offset` are dropped, also those too short to have them. */
void filter_require(struct filter *filter, uint32_t offset, const uint8_t *bytes, size_t length);
/* What is left passes. */
enum code filter_attach(struct filter *filter, int fd, struct error *error);

/* Takes the word at `offset` for filter_pass_if; packets too short to have it are dropped. */
void filter_look_at(struct filter *filter, uint32_t offset);
/* Packets with this word there pass. False: the filter is full. */
bool filter_pass_if(struct filter *filter, const uint8_t word[FILTER_WORD_BYTES]);
/* What is left is dropped. */
enum code filter_attach_strict(struct filter *filter, int fd, struct error *error);

/* Packets with these bytes, whole words of four, at `offset` go to socket number `chosen`. */
void filter_choose(struct filter *filter, uint32_t offset, const uint8_t *bytes, size_t length,
                   uint32_t chosen);
/* What is left goes to the first of the sockets that share the address of `fd`. */
enum code filter_attach_choice(struct filter *filter, int fd, struct error *error);
