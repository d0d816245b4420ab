/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A library that says that it was loaded.
 */
#include <stdio.h>
#include <windows.h>

BOOL WINAPI DllMain(HINSTANCE self, DWORD reason, void *unused);
BOOL WINAPI DllMain(HINSTANCE self, DWORD reason, void *unused)
{
	char path[MAX_PATH];
	(void)unused;
	if (reason == DLL_PROCESS_ATTACH && GetModuleFileNameA(self, path, sizeof path) > 0)
		(void)printf("loaded %s\n", path);
	return TRUE;
}
