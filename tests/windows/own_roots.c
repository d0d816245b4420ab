/* SPDX-License-Identifier: Apache-2.0 */
/*
 * While this program runs, the root store has only what a test has put there. Otherwise wine copies
 * the authorities of the Linux host into it in every process that opens it, which takes seconds on
 * a busy machine. Wine leaves that to the process that has created this semaphore.
 *
 * The program prints a line when it has the semaphore, and ends with its input.
 */
#include <stdio.h>
#include <windows.h>

int main(void)
{
	if (CreateSemaphoreW(NULL, 1, 1, L"crypt32_root_semaphore") == NULL)
		return 1;
	(void)puts("ready");
	(void)fflush(stdout);
	(void)getchar();
	return 0;
}
