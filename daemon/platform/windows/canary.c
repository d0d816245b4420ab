/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Sets the stack protector's random canary. The compiler's library generates a canary only if it is
 * still unset, and loads a cryptographic provider for that at each start of this program: see
 * imports.c for why that matters. The system's generator is as good, and libsodium uses it for
 * keys, too.
 * See tests/real/assumptions/mingw-stack-protector-loads-user32.sh.
 */
#include <windows.h>

#include <ntsecapi.h>

extern void *__stack_chk_guard;

/* Runs before the compiler library's constructor, which has no priority. No protected function may
 * be running yet, since it would find a different canary on return. After a failure the canary is
 * zero, and the library generates one. */
__attribute__((constructor(101), no_stack_protector)) static void draw_canary(void)
{
	if (!RtlGenRandom(&__stack_chk_guard, sizeof __stack_chk_guard))
		__stack_chk_guard = NULL;
}
