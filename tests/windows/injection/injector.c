/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Each replaced function gets a few bytes of code that pass its number to one common entry. That
 * works for any signature, because on x86-64 the caller removes the arguments from the stack.
 */
#include "tests/windows/injection/injector.h"

#include <stdlib.h>
#include <string.h>
#include <winhttp.h>

/* mingw-w64 lacks the first. The others are in ntstatus.h, which collides with windows.h. */
#define ERROR_SERVICE_NOTIFY_CLIENT_LAGGING 1294
#define STATUS_ACCESS_DENIED                0xC0000022
#define STATUS_INSUFFICIENT_RESOURCES       0xC000009A
#define STATUS_LOGON_TYPE_NOT_GRANTED       0xC000015B
#define STATUS_PRIVILEGE_NOT_HELD           0xC0000061

static const struct function functions[] = {
#include "tests/windows/injection/functions.inc"
};

/* A function has one stub for its import and one for GetProcAddress, as stand-ins may have replaced
 * only one of the two. */
enum { FUNCTIONS = sizeof functions / sizeof *functions, STUBS = 2 * FUNCTIONS, STUB_BYTES = 32 };

static struct {
	char *program;
	uint8_t *stubs;
	uintptr_t originals[STUBS];
	FARPROC(WINAPI *find)(HMODULE library, const char *name);
} injector;

uintptr_t injector_decide(unsigned stub, const char *caller, intptr_t *result);
void injector_enter(void);

/* These two set their count to zero before they do anything else, and libuv relies on that. The
 * entry has saved the fourth argument two words above the result. */
static void clear_count(const struct function *function, const intptr_t *result)
{
	DWORD *count = (DWORD *)result[2];
	if ((strcmp(function->name, "ReadFile") == 0 || strcmp(function->name, "WriteFile") == 0) &&
	    count != NULL)
		*count = 0;
}

/* Returns the function to continue with, or 0 after it has set the result of a failed call. */
__attribute__((used)) uintptr_t injector_decide(unsigned stub, const char *caller, intptr_t *result)
{
	const struct function *function = &functions[stub % FUNCTIONS];
	const DWORD error = injector_choose(function, (uint32_t)(caller - injector.program));
	if (error == 0)
		return injector.originals[stub];
	if (function->returns == RETURNS_CODE) {
		*result = (intptr_t)error;
		return 0;
	}
	clear_count(function, result);
	*result = function->returns == RETURNS_ZERO ? 0 : -1;
	SetLastError(error);
	return 0;
}

/* %eax has the number of the stub. No function in the table takes a floating-point argument. */
__asm__(".text\n"
        ".globl injector_enter\n"
        "injector_enter:\n"
        "push %rcx; push %rdx; push %r8; push %r9; sub $0x38, %rsp\n"
        "mov %eax, %ecx; mov 0x58(%rsp), %rdx; lea 0x28(%rsp), %r8\n"
        "call injector_decide\n"
        "mov %rax, %r11; mov 0x28(%rsp), %rax\n"
        "add $0x38, %rsp; pop %r9; pop %r8; pop %rdx; pop %rcx\n"
        "test %r11, %r11; jz 1f; jmp *%r11\n"
        "1: ret\n");

static void write_stubs(void)
{
	const uintptr_t entry = (uintptr_t)injector_enter;
	injector.stubs = VirtualAlloc(NULL, STUBS * STUB_BYTES, MEM_COMMIT | MEM_RESERVE,
	                              PAGE_EXECUTE_READWRITE);
	if (injector.stubs == NULL)
		abort();
	for (uint32_t i = 0; i < STUBS; i++) {
		/* mov $i, %eax; jmp *0(%rip); and then the address */
		uint8_t code[STUB_BYTES] = {0xB8, [5] = 0xFF, 0x25};
		memcpy(code + 1, &i, sizeof i);
		memcpy(code + 11, &entry, sizeof entry);
		memcpy(injector.stubs + i * STUB_BYTES, code, sizeof code);
	}
}

/* Returns the stub for the function of this name, or `original` if the table gives it no error. */
static uintptr_t wrap(const char *name, uintptr_t original, unsigned first_stub)
{
	for (unsigned i = 0; i < FUNCTIONS && original != 0; i++) {
		if (strcmp(functions[i].name, name) != 0)
			continue;
		injector.originals[first_stub + i] = original;
		return (uintptr_t)(injector.stubs + (first_stub + i) * STUB_BYTES);
	}
	return original;
}

static FARPROC WINAPI find_function(HMODULE library, const char *name)
{
	const FARPROC found = injector.find(library, name);
	return IS_INTRESOURCE(name) ? found : (FARPROC)wrap(name, (uintptr_t)found, FUNCTIONS);
}

static void replace(const char *name, uintptr_t *entry)
{
	uintptr_t instead = wrap(name, *entry, 0);
	DWORD before;
	if (strcmp(name, "GetProcAddress") == 0) {
		memcpy(&injector.find, entry, sizeof *entry);
		instead = (uintptr_t)find_function;
	}
	if (instead == *entry)
		return;
	if (!VirtualProtect(entry, sizeof *entry, PAGE_READWRITE, &before))
		abort();
	*entry = instead;
}

void injector_install(void)
{
	char *program = injector.program = (char *)GetModuleHandleA(NULL);
	const IMAGE_NT_HEADERS *head = (void *)(program + ((IMAGE_DOS_HEADER *)program)->e_lfanew);
	const DWORD imports =
	    head->OptionalHeader.DataDirectory[IMAGE_DIRECTORY_ENTRY_IMPORT].VirtualAddress;
	write_stubs();
	for (const IMAGE_IMPORT_DESCRIPTOR *library = (void *)(program + imports);
	     library->Name != 0; library++) {
		const uintptr_t *names = (void *)(program + library->OriginalFirstThunk);
		uintptr_t *entries = (void *)(program + library->FirstThunk);
		for (size_t i = 0; names[i] != 0; i++)
			if (!IMAGE_SNAP_BY_ORDINAL(names[i]))
				replace(program + names[i] + sizeof(WORD), &entries[i]);
	}
}
