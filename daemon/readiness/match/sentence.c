/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Names the match, what it compares, and the nodes that have the trouble.
 */
#include "daemon/readiness/match/sentence.h"

#include <stdio.h>

#include "config/match.h"
#include "config/text.h"

enum { NAMES_BYTES = 160 };

const char *match_node_names(const struct setup *setup, const struct match_item *item,
                             uint16_t nodes, char *out, size_t size)
{
	const struct setup_role *role = &setup->roles[item->match->role];

	out[0] = '\0';
	for (uint8_t i = 0; i < role->node_count; i++)
		if ((nodes >> i & 1) != 0)
			text_append_item(out, size, ", ", setup->members[role->nodes[i]].name);
	return out;
}

static void describe_expiry(const struct match_item *item, unsigned days, const char *names,
                            char *out)
{
	const char *name = item->match->name, *file = item->match->certificate;
	if (days == 0)
		(void)snprintf(out, MATCH_SENTENCE_BYTES,
		               "match %s: certificate %s has expired on %s", name, file, names);
	else
		(void)snprintf(out, MATCH_SENTENCE_BYTES,
		               "match %s: certificate %s expires within %u day%s on %s", name, file,
		               days, days == 1 ? "" : "s", names);
}

void match_sentence(const struct setup *setup, const struct match_item *item,
                    enum match_trouble trouble, unsigned days, char out[MATCH_SENTENCE_BYTES])
{
	const char *name = item->match->name, *subject = match_subject(item->match);
	char odd[NAMES_BYTES], good[NAMES_BYTES];

	match_node_names(setup, item, item->troubles[trouble].nodes, odd, sizeof odd);
	match_node_names(setup, item, item->verdict.good, good, sizeof good);
	switch (trouble) {
	case TROUBLE_ODD:
		(void)snprintf(
		    out, MATCH_SENTENCE_BYTES,
		    item->match->differs
			? "match %s: %s%.200s is the same on %s and on %s, and should differ"
			: "match %s: %s%.200s on %s differs from that on %s",
		    name, item->match->service_account[0] != '\0' ? "the account of " : "", subject,
		    odd, good);
		break;
	case TROUBLE_MISSING:
		(void)snprintf(out, MATCH_SENTENCE_BYTES, "match %s: %.200s is missing on %s", name,
		               subject, odd);
		break;
	case TROUBLE_UNREADABLE:
		(void)snprintf(out, MATCH_SENTENCE_BYTES,
		               item->match->private_key[0] != '\0'
		                   ? "match %s: certificate %.200s or its private key cannot be "
		                     "used on %s: see the log there"
		                   : "match %s: %.200s cannot be compared on %s: see the log there",
		               name, subject, odd);
		break;
	case TROUBLE_EXPIRES:
		describe_expiry(item, days, odd, out);
		break;
	}
}
