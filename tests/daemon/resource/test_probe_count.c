/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What rows of results add up to, as a table: each letter is a run that succeeded or failed.
 */
#include "daemon/resource/probe/probe.h"

#include <check.h>

#include "tests/suite.h"

static const struct row {
	uint8_t rise, fall;
	bool is_up;
	const char *results; /* '+' or '-' */
	const char *changes; /* 'R' rose, 'F' fell, '.' neither */
} rows[] = {
    {1, 1, false, "-+-+", ".RFR"},
    {1, 3, false, "---+--+---", "...R.....F"},
    {1, 3, true, "--+--+---+", "........FR"},
    {3, 1, false, "++-+++-", ".....RF"},
    {2, 2, true, "-+-+-+--++", ".......F.R"},
    {1, 2, true, "----+", ".F..R"},
};

START_TEST(results_in_a_row_change_it_as_its_row_says)
{
	static const char letters[] = {[PROBE_SAME] = '.', [PROBE_ROSE] = 'R', [PROBE_FELL] = 'F'};
	const struct row *row = &rows[_i];
	struct probe_count count = {.rise = row->rise, .fall = row->fall, .is_up = row->is_up};
	for (unsigned i = 0; row->results[i] != '\0'; i++) {
		const char change = letters[probe_count_add(&count, row->results[i] == '+')];
		ck_assert_msg(change == row->changes[i], "row %d, result %u: %c, not %c", _i, i + 1,
		              change, row->changes[i]);
	}
}
END_TEST

int main(void)
{
	const struct suite suite = {
	    .name = "probe count",
	    .loops = {{results_in_a_row_change_it_as_its_row_says, sizeof rows / sizeof *rows}},
	};
	return suite_run(&suite, NULL);
}
