/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A stand-in for winrs.exe, which wine lacks. `winrs -r:HOST WORD...` writes the words to
 * C:\winrs\HOST, where the test finds them and runs them on that host. It exits with the number
 * that the test then writes to C:\winrs\HOST.code.
 */
#include <stdio.h>
#include <string.h>
#include <windows.h>

enum { POLL_MS = 100 };

int main(int count, char **words)
{
	char path[MAX_PATH];
	if (count < 3 || strncmp(words[1], "-r:", 3) != 0)
		return 2;
	(void)snprintf(path, sizeof path, "C:\\winrs\\%s", words[1] + 3);
	FILE *file = fopen(path, "wb");
	if (file == NULL)
		return 2;
	for (int i = 2; i < count; i++)
		(void)fprintf(file, "%s%c", words[i], i + 1 < count ? ' ' : '\n');
	(void)fclose(file);
	(void)snprintf(path, sizeof path, "C:\\winrs\\%s.code", words[1] + 3);
	while ((file = fopen(path, "rb")) == NULL)
		Sleep(POLL_MS);
	return fgetc(file) - '0';
}
