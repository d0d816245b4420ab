/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Command lines, environments and CreateProcessW. Words are quoted for Microsoft's C library
 * ("Parsing C command-line arguments").
 */
#include "daemon/platform/windows/process/spawn.h"

#include <stdlib.h>
#include <string.h>
#include <winsock2.h>
#include <windows.h>
#include <io.h>
#include <sodium.h>

/* A command line under construction. An overflow is detected only at the end. */
struct line {
	wchar_t *text;
	size_t length, size;
};

static void add(struct line *line, wchar_t unit, size_t times)
{
	for (; times > 0; times--, line->length++)
		if (line->length < line->size)
			line->text[line->length] = unit;
}

static void add_text(struct line *line, const wchar_t *text)
{
	for (; *text != L'\0'; text++)
		add(line, *text, 1);
}

static bool finish(struct line *line)
{
	add(line, L'\0', 1);
	if (line->length <= line->size)
		return true;
	line->text[0] = L'\0';
	return false;
}

/* Appends a quoted word. Backslashes are literal unless a quotation mark follows, in which case
 * they are doubled. Words that need no quotation marks get none, for programs that parse the whole
 * line, as cmd.exe does. */
static void add_word(struct line *line, const wchar_t *word)
{
	size_t backslashes = 0;
	if (word[0] != L'\0' && word[wcscspn(word, L" \t\r\n\v\"")] == L'\0') {
		add_text(line, word);
		return;
	}
	add(line, L'"', 1);
	for (; *word != L'\0'; word++) {
		if (*word == L'"')
			add(line, L'\\', backslashes + 1);
		backslashes = *word == L'\\' ? backslashes + 1 : 0;
		add(line, *word, 1);
	}
	add(line, L'\\', backslashes);
	add(line, L'"', 1);
}

bool arguments_join(const char *const *words, wchar_t line[ARGUMENTS_UNITS])
{
	struct line made = {.text = line, .size = ARGUMENTS_UNITS};
	wchar_t word[CONFIG_LINE_BYTES];
	for (size_t i = 0; words[i] != NULL; i++) {
		if (!text_to_wide(words[i], word, CONFIG_LINE_BYTES))
			return false;
		if (i > 0)
			add(&made, L' ', 1);
		add_word(&made, word);
	}
	return finish(&made);
}

bool arguments_own_program(wchar_t program[TEXT_PATH_UNITS])
{
	DWORD size = TEXT_PATH_UNITS;
	return QueryFullProcessImageNameW(GetCurrentProcess(), 0, program, &size);
}

bool arguments_installed_program(const char *name, wchar_t program[TEXT_PATH_UNITS])
{
	char file[MAX_PATH];
	wchar_t *last = arguments_own_program(program) ? wcsrchr(program, L'\\') : NULL;
	(void)snprintf(file, sizeof file, "\\%s.exe", name);
	return last != NULL && text_to_wide(file, last, TEXT_PATH_UNITS - (size_t)(last - program));
}

/* Scripts. */

static bool has_ending(const char *path, const char *ending)
{
	const char *last = strrchr(path, '.');
	return last != NULL && _stricmp(last, ending) == 0;
}

static bool is_batch(const char *path)
{
	return has_ending(path, ".cmd") || has_ending(path, ".bat");
}

bool arguments_is_script(const char *path)
{
	return is_batch(path) || has_ending(path, ".ps1");
}

/* Builds an interpreter's path below the system directory, since PATH could lead to another
 * program. */
static bool find_interpreter(const wchar_t *below, wchar_t program[TEXT_PATH_UNITS])
{
	struct line path = {.text = program, .size = TEXT_PATH_UNITS};
	path.length = GetSystemDirectoryW(program, TEXT_PATH_UNITS);
	if (path.length == 0)
		return false;
	add_text(&path, below);
	return finish(&path);
}

/* Builds the command line of a PowerShell script. After -File no word is evaluated, and the exit
 * status is the script's. */
static bool join_for_powershell(const char *const *words, struct arguments *arguments)
{
	enum { OWN_WORDS = 4 };
	const char *all[OWN_WORDS + CONFIG_WORDS_MAX + 1] = {"powershell.exe", "-NoProfile",
	                                                     "-NonInteractive", "-File"};
	for (size_t i = 0; words[i] != NULL; i++)
		all[OWN_WORDS + i] = words[i];
	return find_interpreter(L"\\WindowsPowerShell\\v1.0\\powershell.exe", arguments->program) &&
	       arguments_join(all, arguments->line);
}

/* The characters that cmd.exe interprets even between quotation marks. CR and LF end its line. */
static const char NOT_FOR_BATCH[] = "\"%\r\n";

/* Builds the command line of a batch file. cmd.exe /c removes the first and the last quotation
 * mark, and runs the text between them. */
static enum code join_for_batch(const char *const *words, struct arguments *arguments,
                                struct error *error)
{
	struct line line = {.text = arguments->line, .size = ARGUMENTS_UNITS};
	wchar_t word[CONFIG_LINE_BYTES];
	if (!find_interpreter(L"\\cmd.exe", arguments->program))
		return error_set(error, CODE_SYSTEM, "cannot find cmd.exe");
	add_text(&line, L"cmd.exe /d /e:on /v:off /c \"");
	for (size_t i = 0; words[i] != NULL; i++) {
		if (words[i][strcspn(words[i], NOT_FOR_BATCH)] != '\0')
			return error_set(error, CODE_INVALID,
			                 "%s: a batch file cannot be passed the argument '%s': it "
			                 "has a quotation mark, a percent sign or a line break",
			                 words[0], words[i]);
		if (!text_to_wide(words[i], word, CONFIG_LINE_BYTES))
			return error_set(error, CODE_INVALID, "%s: not UTF-8", words[0]);
		add_text(&line, i == 0 ? L"\"" : L" \"");
		add_text(&line, word);
		add(&line, L'"', 1);
	}
	add(&line, L'"', 1);
	return finish(&line)
	           ? CODE_OK
	           : error_set(error, CODE_TOO_LARGE,
	                       "%s: the command line is too long for a batch file", words[0]);
}

/* Programs such as cmd.exe take a slash for an option even in their own path. */
static const char *with_backslashes(const char *path, char *room)
{
	memcpy(room, path, strlen(path) + 1);
	for (char *at = strchr(room, '/'); at != NULL; at = strchr(at, '/'))
		*at = '\\';
	return room;
}

enum code arguments_of(const struct command *command, struct arguments *arguments,
                       struct error *error)
{
	const char *words[CONFIG_WORDS_MAX + 1];
	const char *word = command->words;
	char program[sizeof command->words];
	for (unsigned i = 0; i < command->word_count; i++, word += strlen(word) + 1)
		words[i] = word;
	words[command->word_count] = NULL;
	const bool is_self = strcmp(words[0], COMMAND_SELF) == 0;
	if (!is_self)
		words[0] = with_backslashes(words[0], program);
	const bool is_found = is_self ? arguments_own_program(arguments->program)
	                              : text_to_wide(words[0], arguments->program, TEXT_PATH_UNITS);
	if (is_self && !is_found)
		return system_failure(error, GetLastError(),
		                      "cannot find the path of the running failoverd executable");
	if (is_found && is_batch(words[0]))
		return join_for_batch(words, arguments, error);
	if (is_found && (has_ending(words[0], ".ps1") ? join_for_powershell(words, arguments)
	                                              : arguments_join(words, arguments->line)))
		return CODE_OK;
	return error_set(error, CODE_INVALID, "%s: the command line is not UTF-8, or is too long",
	                 words[0]);
}

/* The environment. */

static size_t name_length(const wchar_t *word)
{
	/* Skip the first character, because some Windows variable names begin with '='. */
	return 1 + wcscspn(word + 1, L"=");
}

static bool is_same_name(const wchar_t *one, const wchar_t *other)
{
	const size_t length = name_length(one);
	return length == name_length(other) && _wcsnicmp(one, other, length) == 0;
}

static size_t size_of_block(const wchar_t *block)
{
	const wchar_t *at = block;
	while (*at != L'\0')
		at += wcslen(at) + 1;
	return (size_t)(at - block);
}

/* Removes the variable that has the same name as `word` from the block, if there is one. */
static void remove_name(wchar_t *block, const wchar_t *word)
{
	for (wchar_t *at = block, *next; *at != L'\0'; at = next) {
		next = at + wcslen(at) + 1;
		if (!is_same_name(at, word))
			continue;
		memmove(at, next, (size_of_block(next) + 1) * sizeof *at);
		next = at;
	}
}

/* Inserts a variable into the block, which Windows requires to be sorted by name. */
static void insert(wchar_t *block, const wchar_t *word)
{
	const size_t length = wcslen(word) + 1;
	wchar_t *at = block;
	while (*at != L'\0' && _wcsicmp(at, word) < 0)
		at += wcslen(at) + 1;
	memmove(at + length, at, (size_of_block(at) + 1) * sizeof *at);
	memcpy(at, word, length * sizeof *at);
}

static wchar_t *copy_block(const wchar_t *from, size_t more)
{
	const size_t size = size_of_block(from) + 1;
	wchar_t *block = calloc(size + more, sizeof *block);
	if (block != NULL)
		memcpy(block, from, size * sizeof *block);
	return block;
}

/* Copies this process's environment without the variables that only guard and worker understand.
 * Having Windows build the user's environment again would take about ten milliseconds. */
static wchar_t *copy_own(size_t more)
{
	wchar_t *own = GetEnvironmentStringsW();
	if (own == NULL)
		return NULL;
	wchar_t *block = copy_block(own, more);
	if (block != NULL) {
		remove_name(block, GUARD_CHANNEL_NAME);
		remove_name(block, GUARD_MANAGED_NAME);
	}
	FreeEnvironmentStringsW(own);
	return block;
}

/* Sets the "NAME=value" words in the block. Returns false if a word is not UTF-8. */
static bool put_words(wchar_t *block, const char *const *words, wchar_t *room, size_t size)
{
	for (size_t i = 0; words[i] != NULL; i++) {
		if (!text_to_wide(words[i], room, size))
			return false;
		/* Windows has no empty variables. */
		if (room[wcslen(room) - 1] == L'=')
			continue;
		remove_name(block, room);
		insert(block, room);
	}
	return true;
}

wchar_t *arguments_environment(const wchar_t *base, const char *const *words, const wchar_t *more)
{
	size_t size = 1 + wcslen(more) + 1;
	for (size_t i = 0; words[i] != NULL; i++)
		size += strlen(words[i]) + 1;
	wchar_t *block = base != NULL ? copy_block(base, size) : copy_own(size);
	wchar_t *room = calloc(size, sizeof *room);
	if (block == NULL || room == NULL || !put_words(block, words, room, size)) {
		free(block);
		block = NULL;
	} else if (more[0] != L'\0') {
		insert(block, more);
	}
	if (room != NULL)
		sodium_memzero(room, size * sizeof *room);
	free(room);
	return block;
}

/*
 * CreateProcessW with lists of inherited handles and of jobs (Windows 10).
 */

enum { ATTRIBUTES = 2, INHERITED_MAX = 3 + LAUNCH_MORE };

/* Adds a handle to the list unless it is there already, because Windows refuses duplicates. */
static void inherit(HANDLE list[INHERITED_MAX], SIZE_T *count, HANDLE handle)
{
	for (SIZE_T i = 0; i < *count; i++)
		if (list[i] == handle)
			return;
	list[(*count)++] = handle;
}

static SIZE_T list_inherited(const struct launch *launch, HANDLE list[INHERITED_MAX])
{
	SIZE_T count = 0;
	for (int i = 0; i < 3; i++)
		inherit(list, &count, launch->standard[i]);
	for (unsigned i = 0; i < launch->more_count; i++)
		inherit(list, &count, launch->more[i]);
	return count;
}

static LPPROC_THREAD_ATTRIBUTE_LIST make_attributes(void)
{
	SIZE_T size = 0;
	(void)InitializeProcThreadAttributeList(NULL, ATTRIBUTES, 0, &size);
	LPPROC_THREAD_ATTRIBUTE_LIST made = malloc(size);
	if (made != NULL && !InitializeProcThreadAttributeList(made, ATTRIBUTES, 0, &size)) {
		free(made);
		return NULL;
	}
	return made;
}

static bool create_as(const struct launch *launch, STARTUPINFOW *startup, PROCESS_INFORMATION *made)
{
	const DWORD flags =
	    launch->flags | CREATE_UNICODE_ENVIRONMENT | EXTENDED_STARTUPINFO_PRESENT;
	void *environment = (void *)(ULONG_PTR)launch->environment;
	if (launch->token == NULL)
		return CreateProcessW(launch->program, launch->line, NULL, NULL, TRUE, flags,
		                      environment, launch->directory, startup, made);
	return CreateProcessAsUserW(launch->token, launch->program, launch->line, NULL, NULL, TRUE,
	                            flags, environment, launch->directory, startup, made);
}

static bool create(const struct launch *launch, LPPROC_THREAD_ATTRIBUTE_LIST attributes,
                   PROCESS_INFORMATION *made)
{
	HANDLE inherited[INHERITED_MAX], job = launch->job;
	const SIZE_T size = list_inherited(launch, inherited) * sizeof inherited[0];
	/* Another user has no access to our desktop. The empty name gives the child the desktop of
	 * its own logon. */
	wchar_t desktop[] = L"";
	STARTUPINFOEXW startup = {
	    .StartupInfo = {.cb = sizeof startup,
	                    .lpDesktop = launch->token != NULL ? desktop : NULL,
	                    .dwFlags = STARTF_USESTDHANDLES,
	                    .hStdInput = launch->standard[0],
	                    .hStdOutput = launch->standard[1],
	                    .hStdError = launch->standard[2]},
	    .lpAttributeList = attributes,
	};
	return UpdateProcThreadAttribute(attributes, 0, PROC_THREAD_ATTRIBUTE_HANDLE_LIST,
	                                 inherited, size, NULL, NULL) &&
	       (job == NULL ||
	        UpdateProcThreadAttribute(attributes, 0, PROC_THREAD_ATTRIBUTE_JOB_LIST, &job,
	                                  sizeof job, NULL, NULL)) &&
	       create_as(launch, &startup.StartupInfo, made);
}

bool launch_process(const struct launch *launch, PROCESS_INFORMATION *made)
{
	LPPROC_THREAD_ATTRIBUTE_LIST attributes = make_attributes();
	if (attributes == NULL)
		return false;
	const bool is_made = create(launch, attributes, made);
	const DWORD reason = GetLastError();
	DeleteProcThreadAttributeList(attributes);
	free(attributes);
	SetLastError(reason);
	return is_made;
}

/* Takes the handles from the C library, which may have replaced those that the process started
 * with. */
bool launch_pass_on(struct launch *launch)
{
	HANDLE self = GetCurrentProcess();
	bool is_done = true;
	for (int i = 0; i < 3 && is_done; i++)
		is_done = DuplicateHandle(self, (HANDLE)_get_osfhandle(i), self,
		                          &launch->standard[i], 0, TRUE, DUPLICATE_SAME_ACCESS);
	return is_done;
}

void launch_end(struct launch *launch)
{
	for (int i = 0; i < 3; i++)
		if (launch->standard[i] != NULL)
			CloseHandle(launch->standard[i]);
}
