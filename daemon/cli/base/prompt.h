/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Obtains a value for a command: from an option, else from the terminal, else by default.
 */
#pragma once

#include "config/config.h"
#include "proto/base/error.h"
#include "proto/wire/join.h"

enum { ANSWER_BYTES = 256 };

struct prompt {
	const char *option;   /* its value; NULL: not given */
	const char *text;     /* for the person */
	const char *proposal; /* "": none, and no answer will do */
	/* Whether it can be used. */
	enum code (*check)(const char *answer, struct error *error);
};

/* Asks again until the answer can be used. CODE_INVALID: the option or the proposal cannot. */
enum code prompt_answer(const struct prompt *prompt, char answer[ANSWER_BYTES],
                        struct error *error);
/* Asks for "yes" or "no"; the end of the input is no. Without a terminal it is true at once. */
bool prompt_confirm(const char *question);

enum code answer_is_name(const char *answer, struct error *error);
/* One or several, with commas. */
enum code answer_is_addresses(const char *answer, struct error *error);
enum code answer_addresses(const char *answer, struct join_guest *member, struct error *error);
/* "10.0.0.100/24", or nothing. */
enum code answer_is_network(const char *answer, struct error *error);
enum code answer_is_interface(const char *answer, struct error *error);
enum code answer_is_timing(const char *answer, struct error *error);
enum code answer_is_members(const char *answer, struct error *error);

/* Proposals. "": none. */
void propose_name(char name[ANSWER_BYTES]);
/* The first address of this host at which others could reach it. */
void propose_address(char address[ANSWER_BYTES]);
/* The interface of this host that is in the network of a virtual address, as "10.0.0.100/24". */
void propose_interface(const char *network, char interface[ANSWER_BYTES]);
