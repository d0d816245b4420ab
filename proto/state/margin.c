/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A histogram with classes of nearly equal relative width, as in HdrHistogram.
 */
#include "proto/state/margin.h"

#include "proto/base/quorum.h"
#include "proto/state/step.h"

enum { CLASSES_PER_DOUBLING = 8 };

static const int64_t UNIT_NS = 1000000;

struct span margin_limit(unsigned class)
{
	const unsigned doublings = class / CLASSES_PER_DOUBLING;
	const unsigned eighths = class % CLASSES_PER_DOUBLING;

	return (struct span){(UNIT_NS << doublings) / CLASSES_PER_DOUBLING *
	                     (CLASSES_PER_DOUBLING + eighths)};
}

static void count(struct margin *margin, struct span age)
{
	unsigned class = 0;

	while (class + CLASSES_PER_DOUBLING < MARGIN_CLASSES &&
	       margin_limit(class + CLASSES_PER_DOUBLING).ns < age.ns)
		class += CLASSES_PER_DOUBLING;
	while (class < MARGIN_CLASSES - 1 && margin_limit(class).ns < age.ns)
		class++;
	margin->classes[class]++;
	margin->count++;
}

void margin_hear(struct step *step, uint8_t sender, struct instant echoed)
{
	struct member *m = step->m;
	struct margin *margin = &m->margin;
	struct tally tally = {0};
	struct instant majority;

	if (!instant_before(margin->answered[sender], echoed))
		return;
	margin->answered[sender] = echoed;
	if (voters_contain(&m->voters, m->self_id))
		tally_add(&tally, step->now);
	for (uint8_t p = 0; p < m->setup->member_count; p++)
		if (margin->answered[p].ns != 0 &&
		    voters_contain(&m->voters, m->setup->members[p].id))
			tally_add(&tally, margin->answered[p]);
	majority = tally_majority(&tally, m->voters.count);
	if (!instant_before(margin->majority, majority))
		return;
	if (margin->majority.ns != 0)
		count(margin, instant_since(step->now, margin->majority));
	margin->majority = majority;
}
