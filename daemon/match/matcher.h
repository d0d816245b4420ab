/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Compares what should be the same on all nodes of a role ([match NAME] of the configuration):
 * looks at what this host has, sends digests of it in the space that is left on pages, and keeps
 * those of the others. Where nodes do not agree, the log and the status say so, and this host does
 * not own the role if the configuration asks for that. Which node is wrong, proto/wire/match.h
 * decides.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "daemon/match/item.h"
#include "proto/wire/heartbeat.h"

struct matcher;

/* *matcher is NULL where nothing is to be compared; all others accept that. */
enum code matcher_open(struct matcher **matcher, const struct matcher_settings *settings,
                       struct error *error);
/* Of a page that was let in, from that member. */
void matcher_hear(struct matcher *matcher, const struct heartbeat *page, uint8_t member,
                  struct instant now);
/* Adds to a page what is due, as far as there is room. */
void matcher_say(struct matcher *matcher, struct heartbeat *page, struct instant now);
/* Kills what runs. */
void matcher_close(struct matcher *matcher);

/* For the status: one for each match of the configuration. Borrowed until the next call. */
const struct match_item *matcher_item(const struct matcher *matcher, uint8_t match);
/* What a node said of it, itself included; NULL: nothing lately. */
const struct match_report *matcher_report(const struct matcher *matcher, uint8_t match,
                                          uint8_t member, struct instant now);
/* "match certs: beta differs from alpha"; false: there is no such trouble. */
bool matcher_sentence(const struct matcher *matcher, uint8_t match, enum match_trouble trouble,
                      char out[MATCH_SENTENCE_BYTES]);
