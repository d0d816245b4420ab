/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Socket addresses, and classic BPF filters that drop a packet or choose its socket before it costs
 * a wake-up.
 */
#pragma once

#include <linux/filter.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/socket.h>

#include "config/config.h"
#include "proto/base/error.h"

socklen_t sockaddr_fill(const struct address *address, uint16_t port,
                        struct sockaddr_storage *storage);
/* Bytes of an address of this family: 4 or 16. */
size_t address_bytes(uint8_t family);

/* Two for each address of a configuration and of the one before it, and some to begin with. */
enum { FILTER_STEPS_MAX = 528, FILTER_WORD_BYTES = 4 };

struct filter {
	struct sock_filter steps[FILTER_STEPS_MAX];
	unsigned short length;
};

void filter_begin(struct filter *filter);
/* Packets without these bytes at `offset` are dropped, also those too short to have them. */
void filter_require(struct filter *filter, uint32_t offset, const uint8_t *bytes, size_t length);

/* Takes the word at `offset` for filter_pass_if; packets too short to have it are dropped. */
void filter_look_at(struct filter *filter, uint32_t offset);
/* Packets with this word there pass. False: the filter is full. */
bool filter_pass_if(struct filter *filter, const uint8_t word[FILTER_WORD_BYTES]);
/* What is left is dropped. */
enum code filter_attach_strict(struct filter *filter, int fd, struct error *error);

/* Binds a UDP socket so that only its own user can share the port. Returns 0 or an errno. */
int port_bind_shared(int fd, const struct address *address, uint16_t port);
/* As bind(2), but a reservation is no obstacle for its user and for root. Returns 0 or an errno. */
int port_bind(int fd, const struct address *address, uint16_t port);

/* Returns the end of a message about a port that is in use: a remedy if the ports are reserved for
 * another user, and otherwise "". */
const char *port_reservation_hint(void);
