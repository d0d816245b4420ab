/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The random word of the stack protector. The compiler's library draws it only if it is still
 * unset, and loads a provider of cryptography for that, at each start of this program: see
 * imports.c for why that matters. The system's generator is as good, and libsodium takes keys from
 * it, too.
 */
#include <windows.h>

#include <ntsecapi.h>

extern void *__stack_chk_guard;

/* Before the library's, which has no priority. No protected function has begun: each would find
 * another word at its end. After a failure the word is zero, and the library draws one. */
__attribute__((constructor(101), no_stack_protector)) static void draw_canary(void)
{
	if (!RtlGenRandom(&__stack_chk_guard, sizeof __stack_chk_guard))
		__stack_chk_guard = NULL;
}
