/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A sweep counts the calls of one run, and fails the call whose turn it is.
 */
#include "tests/windows/injection/sweep.h"

#include <check.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <uv.h>

#include "daemon/platform/windows/system.h"
#include "tests/windows/injection/injector.h"

/* A loop may make hundreds of calls at one site. Only the first few get a turn. */
enum { SITES_MAX = 256, TURNS_PER_SITE = 3 };

static struct {
	SRWLOCK lock;
	bool is_running, is_armed, is_persistent;
	unsigned turn, error, injected, unmet;
	struct run {
		const struct function *failed; /* NULL: the run had no call for this turn */
		uint32_t failed_site;
		unsigned calls;
		struct {
			uint32_t site, calls;
		} sites[SITES_MAX];
	} run;
} sweep;

/* STATUS_INSUFFICIENT_RESOURCES, whose header collides with windows.h. */
static const DWORD STATUS_OF_SHORTAGE = 0xC000009A;

static bool gets_turn(uint32_t site)
{
	unsigned i = 0;
	while (i < SITES_MAX - 1 && sweep.run.sites[i].site != site && sweep.run.sites[i].site != 0)
		i++;
	sweep.run.sites[i].site = site;
	return sweep.run.sites[i].calls++ < TURNS_PER_SITE;
}

static bool fails(const struct function *function, uint32_t site)
{
	struct run *run = &sweep.run;
	if (run->failed != NULL)
		return sweep.is_persistent && site == run->failed_site && function == run->failed;
	if (!gets_turn(site) || run->calls++ != sweep.turn || function->errors[sweep.error] == 0)
		return false;
	run->failed = function;
	run->failed_site = site;
	sweep.injected++;
	if (getenv("FAILOVERD_SWEEP_VERBOSE") != NULL)
		(void)printf("injected: %s at 0x%x\n", function->name, site);
	return true;
}

DWORD injector_choose(const struct function *function, uint32_t site)
{
	AcquireSRWLockExclusive(&sweep.lock);
	const DWORD error =
	    sweep.is_armed && fails(function, site) ? function->errors[sweep.error] : 0;
	ReleaseSRWLockExclusive(&sweep.lock);
	return error;
}

/* False: the last run made no call for its turn, so all have had one. */
static bool advance(void)
{
	const struct function *failed = sweep.run.failed;
	if (failed == NULL && sweep.run.calls <= sweep.turn)
		return false;
	sweep.is_persistent = !sweep.is_persistent;
	if (sweep.is_persistent)
		return true;
	sweep.error = failed != NULL && failed->errors[sweep.error + 1] != 0 ? sweep.error + 1 : 0;
	sweep.turn += sweep.error == 0;
	return true;
}

bool sweep_next(void)
{
	if (!sweep.is_running) {
		sweep.turn = sweep.error = sweep.injected = 0;
		sweep.is_persistent = false;
	}
	sweep.is_running = !sweep.is_running || advance();
	sweep.run = (struct run){0};
	if (sweep.is_running)
		return true;
	(void)printf("%s: %u errors injected\n", tcase_name(), sweep.injected);
	ck_assert_uint_gt(sweep.injected, 0);
	return false;
}

void sweep_judge(void)
{
	const unsigned unmet = sweep.unmet;
	sweep.unmet = 0;
	sweep.is_running = false;
	ck_assert_uint_eq(unmet, 0);
}

static void arm(bool is_armed)
{
	AcquireSRWLockExclusive(&sweep.lock);
	sweep.is_armed = is_armed;
	ReleaseSRWLockExclusive(&sweep.lock);
}

void sweep_begin(void)
{
	arm(true);
}

void sweep_end(void)
{
	arm(false);
}

bool sweep_is_named(const char *text)
{
	if (sweep.run.failed == NULL)
		return false;
	const DWORD error = sweep.run.failed->errors[sweep.error];
	const DWORD meant = error == STATUS_OF_SHORTAGE ? ERROR_NO_SYSTEM_RESOURCES : error;
	const int translated = system_uv_error(meant);
	char number[32];
	(void)snprintf(number, sizeof number, "(error %lu)", error);
	return strstr(text, text_reason(error).text) != NULL ||
	       strstr(text, text_reason(meant).text) != NULL || strstr(text, number) != NULL ||
	       (translated != UV_UNKNOWN && strstr(text, uv_strerror(translated)) != NULL);
}

void sweep_expect(bool is_met, const char *what)
{
	const struct function *failed = sweep.run.failed;
	if (is_met)
		return;
	sweep.unmet++;
	(void)printf("%s at 0x%x fails %s with %lu: %s\n",
	             failed != NULL ? failed->name : "no call", sweep.run.failed_site,
	             sweep.is_persistent ? "persistently" : "once",
	             failed != NULL ? failed->errors[sweep.error] : 0, what);
	(void)fflush(stdout);
}
