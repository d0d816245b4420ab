/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Names in the DNS as resources of type `dns`: how they are written, and the commands that set and
 * watch them, which are this program's own. Knows nothing of what those do.
 */
#pragma once

#include "config/config.h"
#include "config/field.h"
#include "config/rules.h"
#include "proto/base/error.h"

enum {
	DNS_TARGETS_MAX = 4,                        /* addresses of one name */
	DNS_SERVER_BYTES = ADDRESS_TEXT_BYTES + 10, /* "[ADDRESS]:PORT" */
	DNS_PORT = 53,
};

/* A name with all its labels (RFC 1035), in any case and with or without the final dot: comes out
 * in small letters and without it, so that equal names are equal texts. */
enum code dns_host(const char *text, char host[CONFIG_HOST_BYTES], struct error *error);
/* Addresses with commas between, or one name: comes out without blanks. */
enum code dns_targets(const char *text, char target[CONFIG_HOST_BYTES], struct error *error);
/* "10.0.0.53", "10.0.0.53:5353", "2001:db8::53", "[2001:db8::53]:5353" */
enum code dns_server(const char *text, struct address *address, uint16_t *port,
                     struct error *error);
void dns_server_text(const struct address *address, uint16_t port, char out[DNS_SERVER_BYTES]);

void dns_add_commands(struct config_resource *resource, const struct config_member *self);

extern const struct rule dns_rules[];

/* --- field_dns:
 * Values of resources of type `dns`, for the table of field.c, whose functions have this form.
 */

/* `at` is a struct config_resource. */
enum code take_server(const struct field *field, void *at, const char *text, struct error *error);
bool format_server(const void *at, const struct config *config, struct text *out);
