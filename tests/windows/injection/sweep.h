/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Repeats an operation so that each of its calls of Windows fails in turn: with each of its errors,
 * once and persistently.
 *
 *	while (sweep_next()) {
 *		sweep_begin();
 *		code = operation(&error);
 *		sweep_end();
 *		sweep_expect(code == CODE_OK || sweep_is_named(error.text), error.text);
 *	}
 */
#pragma once

/* Chooses the next failure. False: each call has had its turn. */
bool sweep_next(void);
/* For the end of the teardown: fails the test if an expectation was not met. */
void sweep_judge(void);
/* Calls fail only between these two, on any thread. */
void sweep_begin(void);
void sweep_end(void);

/* Whether the text has the words for the error that was injected. */
bool sweep_is_named(const char *text);
/* Unless `is_met`, prints the failed call and `what`. The sweep continues. */
void sweep_expect(bool is_met, const char *what);
