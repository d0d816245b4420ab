/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Probes, the health checks of resources, as the file describes them. The daemon runs them.
 */
#pragma once

#include "config/config.h"
#include "config/field.h"
#include "config/rules.h"
#include "proto/base/error.h"

struct text;

enum {
	PROBE_HOST_BYTES = 254, /* the longest name in DNS, with its zero */
	PING_TARGETS_MAX = 8,
	PING_TARGET_BYTES = ADDRESS_TEXT_BYTES + CONFIG_INTERFACE_BYTES,
	/* The longest probe is "ping ADDRESS... interface NAME". */
	PROBE_WORDS_MAX = PING_TARGETS_MAX + 2,
};

struct ping_targets {
	unsigned count;
	struct ping_target {
		struct address address;
		/* The outgoing interface; "": the routes decide. */
		char interface[CONFIG_INTERFACE_BYTES];
	} items[PING_TARGETS_MAX];
};

/* Formats a ping target as "10.0.0.1" or "fe80::1%eth0". */
void ping_target_format(const struct ping_target *target, char out[PING_TARGET_BYTES]);

/* What a probe checks. The strings point into the probe's words; NULL or 0 means not checked. */
struct probe_question {
	char host[PROBE_HOST_BYTES]; /* a name, or an address without brackets */
	uint16_t port;
	bool awaits_reply; /* the TCP server must send something, or close the connection */
	const char *url;
	uint32_t status;
	const char *match; /* text that the body of the HTTP response must contain */
	const char *name;  /* the name for which the certificate must be valid */
	uint32_t days;     /* the days for which the certificate must remain valid */
	const char *path;
	struct span newer; /* the file must have changed within this time */
	/* The certificate that the key must match; NULL: in the key's file. */
	const char *certificate;
	struct ping_targets targets;
	/* The rest is not among the words; see probe_command_for. */
	struct span limit; /* for each step of a tcp probe that no daemon limits; 0: none */
	const char *ca;    /* the authorities to trust instead of the host's */
	bool trusts_any;
};

/* Returns the name of a probe kind, such as "tcp" or "http". */
const char *probe_word(enum probe_kind kind);
/* Looks up the probe kind named `word`. Returns CODE_NOT_FOUND for an unknown kind. */
enum code probe_find(const char *word, enum probe_kind *kind, struct error *error);

/* Parses "http http://127.0.0.1:8080/health status 200" into `kind` and `words`. If doubt->code is
 * not CODE_OK afterwards, doubt->text warns of a likely mistake. */
enum code probe_parse(const char *text, struct config_probe *probe, struct error *doubt,
                      struct error *error);
/* Interprets the words of a probe into *question, which stays empty for `exec`. Returns
 * CODE_INVALID if the words make no sense. */
enum code probe_read(const struct config_probe *probe, struct probe_question *question,
                     struct error *error);

/* Returns whether the probe's process reads the probe's words from its standard input, each with
 * its zero. A URL may hold a token, and every user can list the arguments of a process. */
bool probe_takes_input(const struct config_probe *probe);
/* Builds the command that runs the probe: the configured command for `exec`, otherwise failoverd
 * itself. */
void probe_command(const struct config_probe *probe, struct command *command);
/* Builds the command for a probe of `config`, with the trust that its resource asks for. */
void probe_command_for(const struct config *config, const struct config_probe *probe,
                       struct command *command);

/* Appends the probe in canonical form. */
void probe_format(const struct config_probe *probe, struct text *out);
/* Iterates over the probes of a resource. Pass NULL to get the first probe; returns NULL after the
 * last. */
const struct config_probe *probe_next(const struct config *config, uint8_t resource,
                                      const struct config_probe *before);

/* How long one run of a probe of this resource may take. */
struct span probe_time_limit(const struct config_resource *resource);

/* Adds a probe to a resource. field.c calls this for each line with the key `probe`. */
enum code take_probe(const struct field *field, void *at, const char *text, struct error *error);

extern const struct rule probe_rules[], probe_type_rules[];
