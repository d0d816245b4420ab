/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The sentences in which the log and the status report the trouble of a [match].
 */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "daemon/readiness/match/matcher.h"

/* Writes the names of `nodes`, separated by commas, and returns `out`. Bit i of `nodes` stands for
 * node i in the list of the item's role. */
const char *match_node_names(const struct setup *setup, const struct match_item *item,
                             uint16_t nodes, char *out, size_t size);

/* Writes the sentence for a trouble that the item has. `days` is used only for TROUBLE_EXPIRES: the
 * days until the first certificate expires, or 0 if it has expired. */
void match_sentence(const struct setup *setup, const struct match_item *item,
                    enum match_trouble trouble, unsigned days, char out[MATCH_SENTENCE_BYTES]);
