/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Keeps logon tokens in the guard. A token names its user, so the guard needs no list: a worker
 * searches the guard's HANDLEs, as job_inherit does.
 */
#include "daemon/platform/windows/process/kept_logons.h"

#include <stdint.h>

#include "daemon/platform/windows/process/guard_channel.h"

/* HANDLE values are multiples of four, and Windows uses the smallest free one. A search ends
 * after a run of free ones, because the count of handles may be wrong.
 * See tests/real/assumptions/wine-handle-count-is-zero.sh. */
enum { STEP = 4, FREE_MAX = 512 };

static bool is_token_of(HANDLE handle, PSID sid)
{
	union {
		TOKEN_USER user;
		uint8_t bytes[sizeof(TOKEN_USER) + SECURITY_MAX_SID_SIZE];
	} found;
	DWORD length = 0;
	return GetTokenInformation(handle, TokenUser, &found, sizeof found, &length) &&
	       EqualSid(found.user.User.Sid, sid);
}

/* Advances *number to the guard's next token of the user, and returns a copy, or NULL if there are
 * no more. */
static HANDLE find_next(HANDLE guard, PSID sid, uintptr_t *number)
{
	for (unsigned free_ones = 0; free_ones < FREE_MAX;) {
		HANDLE ours;
		*number += STEP;
		if (!DuplicateHandle(guard, (HANDLE)*number, GetCurrentProcess(), &ours, 0, FALSE,
		                     DUPLICATE_SAME_ACCESS)) {
			free_ones++;
			continue;
		}
		if (is_token_of(ours, sid))
			return ours;
		CloseHandle(ours);
		free_ones = 0;
	}
	return NULL;
}

HANDLE kept_logon_find(PSID sid)
{
	HANDLE guard[GUARD_HANDLES];
	uintptr_t number = 0;
	return guard_channel_handles(guard) ? find_next(guard[GUARD_PROCESS], sid, &number) : NULL;
}

/* Gives the guard the new token before closing the old ones, so that the guard always has one. */
void kept_logon_replace(PSID sid, HANDLE token)
{
	HANDLE guard[GUARD_HANDLES], kept, ours;
	uintptr_t number = 0;
	if (!guard_channel_handles(guard) ||
	    !DuplicateHandle(GetCurrentProcess(), token, guard[GUARD_PROCESS], &kept, 0, FALSE,
	                     DUPLICATE_SAME_ACCESS))
		return;
	while ((ours = find_next(guard[GUARD_PROCESS], sid, &number)) != NULL) {
		CloseHandle(ours);
		if ((HANDLE)number != kept &&
		    DuplicateHandle(guard[GUARD_PROCESS], (HANDLE)number, GetCurrentProcess(),
		                    &ours, 0, FALSE,
		                    DUPLICATE_SAME_ACCESS | DUPLICATE_CLOSE_SOURCE))
			CloseHandle(ours);
	}
}
