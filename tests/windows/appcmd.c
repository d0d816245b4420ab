/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A stand-in for appcmd.exe of IIS. Each site or pool is a file, C:\iis\site.NAME or
 * C:\iis\apppool.NAME, with its state and whether it starts by itself: "Stopped true". Every
 * stop fails while C:\iis\stuck exists.
 */
#include <stdio.h>
#include <string.h>
#include <windows.h>

static int refuse(int code)
{
	(void)printf("ERROR ( message:The stand-in refuses that. )\n");
	return code;
}

/* In place and in one write, so that a reader never finds it empty. */
static int save(const char *path, const char *state, const char *automatic)
{
	FILE *file = fopen(path, "r+");
	return file == NULL || fprintf(file, "%-8s %-5s", state, automatic) < 0 ||
	       fclose(file) != 0;
}

int main(int count, char **words)
{
	char path[MAX_PATH], state[16], automatic[16];
	const char *name = count > 3 ? strstr(words[3], "name:") : NULL;
	if (name == NULL)
		return refuse(ERROR_INVALID_PARAMETER);
	const char *verb = words[1], *option = count > 4 ? words[4] : "";
	const bool is_list = strcmp(verb, "list") == 0, is_site = strcmp(words[2], "site") == 0;
	(void)snprintf(path, sizeof path, "C:\\iis\\%s.%s", words[2], name + strlen("name:"));
	FILE *file = fopen(path, "r");
	if (file == NULL)
		return is_list ? 1 : refuse(ERROR_NOT_FOUND);
	if (fscanf(file, "%15s %15s", state, automatic) != 2 || fclose(file) != 0)
		return refuse(ERROR_INVALID_DATA);
	if (is_list && strcmp(option, "/text:state") == 0)
		return puts(state) < 0;
	if (is_list && strcmp(option, is_site ? "/text:serverAutoStart" : "/text:autoStart") == 0)
		return puts(automatic) < 0;
	if (strcmp(verb, "set") == 0 &&
	    strcmp(option, is_site ? "/serverAutoStart:false" : "/autoStart:false") == 0)
		return save(path, state, "false");
	if (strcmp(verb, "start") == 0 && strcmp(state, "Stopped") == 0)
		return save(path, "Started", "true");
	if (strcmp(verb, "stop") == 0 && strcmp(state, "Started") == 0 &&
	    GetFileAttributesA("C:\\iis\\stuck") == INVALID_FILE_ATTRIBUTES)
		return save(path, "Stopped", automatic);
	return refuse(ERROR_INVALID_PARAMETER);
}
