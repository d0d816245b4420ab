/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Keeps the desktop libraries from being loaded when this program starts. Each command to a service
 * runs in a new process of this program, so a takeover waits for every imported library; libuv
 * imports five for a few functions that those processes never call. libuv also imports two
 * functions that kernel32.dll lacks on Windows Server 2016, which would keep the program from
 * loading there.
 *
 * An imported function is called by its name, or through a pointer named __imp_ and its name. If
 * the program defines both symbols, the linker imports no library for the function. The definitions
 * here load the library when they are called.
 */
#include <winsock2.h>
#include <windows.h>

#include "daemon/platform/windows/system.h"

/* The C names differ from the symbol names, because the Windows headers declare the originals as
 * imported. */
int WINAPI imports_get_metrics(int what) __asm__("GetSystemMetrics");
UINT WINAPI imports_map_key(UINT key, UINT how) __asm__("MapVirtualKeyW");
BOOL WINAPI imports_get_message(MSG *message, HWND window, UINT first,
                                UINT last) __asm__("GetMessageA");
BOOL WINAPI imports_translate_message(const MSG *message) __asm__("TranslateMessage");
LRESULT WINAPI imports_dispatch_message(const MSG *message) __asm__("DispatchMessageA");
BOOL WINAPI imports_get_profile(HANDLE token, wchar_t *path,
                                DWORD *size) __asm__("GetUserProfileDirectoryW");
HRESULT WINAPI imports_get_folder(const GUID *id, DWORD flags, HANDLE token,
                                  wchar_t **path) __asm__("SHGetKnownFolderPath");
void WINAPI imports_free_folder(void *path) __asm__("CoTaskMemFree");
DWORD WINAPI imports_get_options(void) __asm__("SymGetOptions");
DWORD WINAPI imports_set_options(DWORD options) __asm__("SymSetOptions");
BOOL WINAPI imports_write_dump(HANDLE process, DWORD pid, HANDLE file, UINT kind, void *exception,
                               void *streams, void *callback) __asm__("MiniDumpWriteDump");
HRESULT WINAPI imports_name_thread(HANDLE thread,
                                   const wchar_t *name) __asm__("SetThreadDescription");
HRESULT WINAPI imports_get_thread_name(HANDLE thread,
                                       wchar_t **name) __asm__("GetThreadDescription");

/* libuv calls these functions at initialization, and for consoles. */

int WINAPI imports_get_metrics(int what)
{
	typedef int(WINAPI * function)(int);
	const function real = (function)system_function("user32.dll", "GetSystemMetrics");
	return real == NULL ? 0 : real(what);
}

UINT WINAPI imports_map_key(UINT key, UINT how)
{
	typedef UINT(WINAPI * function)(UINT, UINT);
	const function real = (function)system_function("user32.dll", "MapVirtualKeyW");
	return real == NULL ? 0 : real(key, how);
}

BOOL WINAPI imports_get_message(MSG *message, HWND window, UINT first, UINT last)
{
	typedef BOOL(WINAPI * function)(MSG *, HWND, UINT, UINT);
	const function real = (function)system_function("user32.dll", "GetMessageA");
	return real == NULL ? FALSE : real(message, window, first, last);
}

BOOL WINAPI imports_translate_message(const MSG *message)
{
	typedef BOOL(WINAPI * function)(const MSG *);
	const function real = (function)system_function("user32.dll", "TranslateMessage");
	return real == NULL ? FALSE : real(message);
}

LRESULT WINAPI imports_dispatch_message(const MSG *message)
{
	typedef LRESULT(WINAPI * function)(const MSG *);
	const function real = (function)system_function("user32.dll", "DispatchMessageA");
	return real == NULL ? 0 : real(message);
}

/* libuv calls these functions in uv_os_get_passwd, and for the dump that uv_kill writes with
 * SIGQUIT. */

BOOL WINAPI imports_get_profile(HANDLE token, wchar_t *path, DWORD *size)
{
	typedef BOOL(WINAPI * function)(HANDLE, wchar_t *, DWORD *);
	const function real = (function)system_function("userenv.dll", "GetUserProfileDirectoryW");
	return real == NULL ? FALSE : real(token, path, size);
}

HRESULT WINAPI imports_get_folder(const GUID *id, DWORD flags, HANDLE token, wchar_t **path)
{
	typedef HRESULT(WINAPI * function)(const GUID *, DWORD, HANDLE, wchar_t **);
	const function real = (function)system_function("shell32.dll", "SHGetKnownFolderPath");
	*path = NULL;
	return real == NULL ? E_NOTIMPL : real(id, flags, token, path);
}

void WINAPI imports_free_folder(void *path)
{
	typedef void(WINAPI * function)(void *);
	const function real = (function)system_function("ole32.dll", "CoTaskMemFree");
	if (real != NULL)
		real(path);
}

DWORD WINAPI imports_get_options(void)
{
	typedef DWORD(WINAPI * function)(void);
	const function real = (function)system_function("dbghelp.dll", "SymGetOptions");
	return real == NULL ? 0 : real();
}

DWORD WINAPI imports_set_options(DWORD options)
{
	typedef DWORD(WINAPI * function)(DWORD);
	const function real = (function)system_function("dbghelp.dll", "SymSetOptions");
	return real == NULL ? 0 : real(options);
}

BOOL WINAPI imports_write_dump(HANDLE process, DWORD pid, HANDLE file, UINT kind, void *exception,
                               void *streams, void *callback)
{
	typedef BOOL(WINAPI * function)(HANDLE, DWORD, HANDLE, UINT, void *, void *, void *);
	const function real = (function)system_function("dbghelp.dll", "MiniDumpWriteDump");
	return real == NULL ? FALSE : real(process, pid, file, kind, exception, streams, callback);
}

/* libuv calls these functions for thread names. Server 2016 has them in kernelbase.dll. */

HRESULT WINAPI imports_name_thread(HANDLE thread, const wchar_t *name)
{
	typedef HRESULT(WINAPI * function)(HANDLE, const wchar_t *);
	const function real = (function)system_function("kernelbase.dll", "SetThreadDescription");
	return real == NULL ? E_NOTIMPL : real(thread, name);
}

HRESULT WINAPI imports_get_thread_name(HANDLE thread, wchar_t **name)
{
	typedef HRESULT(WINAPI * function)(HANDLE, wchar_t **);
	const function real = (function)system_function("kernelbase.dll", "GetThreadDescription");
	return real == NULL ? E_NOTIMPL : real(thread, name);
}

/* These pointers are marked as used, because link-time optimization does not see their users. */
__attribute__((used)) const system_any __imp_GetSystemMetrics = (system_any)imports_get_metrics;
__attribute__((used)) const system_any __imp_MapVirtualKeyW = (system_any)imports_map_key;
__attribute__((used)) const system_any __imp_GetMessageA = (system_any)imports_get_message;
__attribute__((used)) const system_any __imp_TranslateMessage =
    (system_any)imports_translate_message;
__attribute__((used)) const system_any __imp_DispatchMessageA =
    (system_any)imports_dispatch_message;
__attribute__((used)) const system_any __imp_GetUserProfileDirectoryW =
    (system_any)imports_get_profile;
__attribute__((used)) const system_any __imp_SHGetKnownFolderPath = (system_any)imports_get_folder;
__attribute__((used)) const system_any __imp_CoTaskMemFree = (system_any)imports_free_folder;
__attribute__((used)) const system_any __imp_SymGetOptions = (system_any)imports_get_options;
__attribute__((used)) const system_any __imp_SymSetOptions = (system_any)imports_set_options;
__attribute__((used)) const system_any __imp_MiniDumpWriteDump = (system_any)imports_write_dump;
__attribute__((used)) const system_any __imp_SetThreadDescription = (system_any)imports_name_thread;
__attribute__((used)) const system_any __imp_GetThreadDescription =
    (system_any)imports_get_thread_name;
