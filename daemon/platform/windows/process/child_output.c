/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Reads a child's output through a named pipe, since anonymous pipes cannot be read without
 * blocking. Each pipe name is used once.
 */
#include "daemon/platform/windows/process/child_output.h"

#include <fcntl.h>
#include <inttypes.h>
#include <io.h>
#include <stdio.h>
#include <stdlib.h>

#include "daemon/platform/platform.h"
#include "daemon/platform/windows/file_names.h"
#include "daemon/platform/windows/loop.h"
#include "daemon/platform/windows/system.h"

enum {
	READ_BYTES = 4096,
	READS_PER_TURN = 16,
	/* the output that is buffered for the next reader: see child.h */
	WAITING_BYTES = 64 * 1024,
	NAME_UNITS = 96,
	CANCEL_POLL_MS = 1,
};

struct output {
	HANDLE pipe;
	struct watch *watch;
	OVERLAPPED reading; /* the system writes to this and to `bytes` while a read is pending */
	bool is_pending;
	bool is_closing;
	DWORD failed; /* the last error that was reported */
	/* lists the processes that hold the read end; NULL if they are not recorded */
	FILE *holders;
	struct output_events events;
	char bytes[READ_BYTES];
};

static void on_arrived(void *context)
{
	output_read(context);
}

/* Takes ownership of the pipe, even on failure. Returns NULL on failure; see GetLastError. */
static struct output *open_output(uv_loop_t *loop, HANDLE pipe, const struct output_events *events)
{
	struct output *made = calloc(1, sizeof *made);
	if (made == NULL) {
		CloseHandle(pipe);
		SetLastError(ERROR_NOT_ENOUGH_MEMORY);
		return NULL;
	}
	made->pipe = pipe;
	made->events = *events;
	made->reading.hEvent = CreateEventW(NULL, FALSE, FALSE, NULL);
	if (made->reading.hEvent != NULL && watch_open(&made->watch, loop, made->reading.hEvent,
	                                               WATCH_EVENT, on_arrived, made) == 0) {
		watch_again(made->watch);
		return made;
	}
	const DWORD reason = GetLastError();
	output_close(made);
	SetLastError(reason);
	return NULL;
}

/* Creates a pipe and makes its only connection at once, so that no other process can connect. */
static bool make_pipe(HANDLE *reader, HANDLE *writer)
{
	wchar_t name[NAME_UNITS];
	SECURITY_ATTRIBUTES inherited = {.nLength = sizeof inherited, .bInheritHandle = TRUE};
	(void)wide_format(name, NAME_UNITS, L"\\\\.\\pipe\\failoverd.output.%lu.%I64x",
	                  GetCurrentProcessId(), (uint64_t)platform_now().ns);
	*writer = INVALID_HANDLE_VALUE;
	*reader = CreateNamedPipeW(
	    name, PIPE_ACCESS_INBOUND | FILE_FLAG_OVERLAPPED | FILE_FLAG_FIRST_PIPE_INSTANCE,
	    PIPE_TYPE_BYTE | PIPE_REJECT_REMOTE_CLIENTS, 1, 0, WAITING_BYTES, 0, NULL);
	if (*reader == INVALID_HANDLE_VALUE)
		return false;
	/* The child gets the read end too, and must not be able to impersonate the daemon with
	 * it. */
	*writer = CreateFileW(name, GENERIC_WRITE | FILE_READ_ATTRIBUTES, 0, &inherited,
	                      OPEN_EXISTING, SECURITY_SQOS_PRESENT | SECURITY_ANONYMOUS, NULL);
	if (*writer != INVALID_HANDLE_VALUE)
		return true;
	CloseHandle(*reader);
	return false;
}

/* Returns NULL on failure, and GetLastError says why. */
static FILE *open_file(const char *path, DWORD disposition)
{
	wchar_t wide[TEXT_PATH_UNITS];
	if (!text_to_wide(path, wide, TEXT_PATH_UNITS))
		return NULL;
	HANDLE file = file_open_waiting(wide, GENERIC_READ | GENERIC_WRITE,
	                                FILE_SHARE_READ | FILE_SHARE_WRITE | FILE_SHARE_DELETE,
	                                NULL, disposition, FILE_ATTRIBUTE_NORMAL);
	if (file == INVALID_HANDLE_VALUE)
		return NULL;
	const int fd = _open_osfhandle((intptr_t)file, _O_BINARY | _O_NOINHERIT);
	FILE *stream = fd < 0 ? NULL : _fdopen(fd, "rb+");
	if (stream != NULL)
		return stream;
	if (fd < 0)
		CloseHandle(file);
	else
		(void)_close(fd);
	SetLastError(ERROR_TOO_MANY_OPEN_FILES);
	return NULL;
}

enum code output_make(struct output **output, uv_loop_t *loop, const char *path, HANDLE *writer,
                      const struct output_events *events, struct error *error)
{
	HANDLE reader;
	if (!make_pipe(&reader, writer))
		return system_failure(error, GetLastError(),
		                      "cannot create a pipe for the program's output");
	*output = open_output(loop, reader, events);
	if (*output == NULL)
		return system_failure(error, GetLastError(),
		                      "cannot watch the pipe for the program's output");
	if (path == NULL)
		return CODE_OK;
	(*output)->holders = open_file(path, CREATE_ALWAYS);
	if ((*output)->holders == NULL)
		return system_failure(error, GetLastError(),
		                      "cannot write the program's output file %s", path);
	return CODE_OK;
}

void output_give(struct output *output, HANDLE process)
{
	HANDLE theirs;
	if (output == NULL || output->holders == NULL ||
	    !DuplicateHandle(GetCurrentProcess(), output->pipe, process, &theirs, 0, FALSE,
	                     DUPLICATE_SAME_ACCESS))
		return;
	(void)fprintf(output->holders, "%lu %" PRIuPTR "\n", GetProcessId(process),
	              (uintptr_t)theirs);
	(void)fflush(output->holders);
}

/* Duplicates a pipe handle from another process. The process ID or the handle may have been reused,
 * so the result is checked to be the server end of a pipe. */
static HANDLE take_pipe(DWORD pid, uintptr_t theirs)
{
	HANDLE pipe = NULL;
	HANDLE process = OpenProcess(PROCESS_DUP_HANDLE, FALSE, pid);
	if (process == NULL)
		return NULL;
	if (!DuplicateHandle(process, (HANDLE)theirs, GetCurrentProcess(), &pipe, 0, FALSE,
	                     DUPLICATE_SAME_ACCESS))
		pipe = NULL;
	CloseHandle(process);
	DWORD flags = 0;
	if (pipe != NULL && GetFileType(pipe) == FILE_TYPE_PIPE &&
	    GetNamedPipeInfo(pipe, &flags, NULL, NULL, NULL) && (flags & PIPE_SERVER_END) != 0)
		return pipe;
	if (pipe != NULL)
		CloseHandle(pipe);
	return NULL;
}

struct output *output_find(uv_loop_t *loop, const char *path, const struct output_events *events)
{
	unsigned long pid;
	uintptr_t theirs;
	HANDLE pipe = NULL;
	FILE *holders = open_file(path, OPEN_EXISTING);
	if (holders == NULL)
		return NULL;
	while (pipe == NULL && fscanf(holders, "%lu %" SCNuPTR, &pid, &theirs) == 2)
		pipe = take_pipe(pid, theirs);
	struct output *found = pipe == NULL ? NULL : open_output(loop, pipe, events);
	if (found == NULL) {
		(void)fclose(holders);
		return NULL;
	}
	(void)fseek(holders, 0, SEEK_END);
	found->holders = holders;
	return found;
}

/* Handles a failed read. Unless no writer is left, the error text is delivered once as if it were
 * output, and reading is tried again, because a silent helper counts as hung. */
static bool explain(struct output *output, DWORD *length)
{
	const DWORD reason = GetLastError();
	if (reason == ERROR_BROKEN_PIPE || reason == output->failed)
		return false;
	output->failed = reason;
	*length =
	    (DWORD)snprintf(output->bytes, READ_BYTES, "cannot read the program's output: %s\n",
	                    text_reason(reason).text);
	return true;
}

/* Returns whether new bytes were read. If not, the event is signalled when some arrive. */
static bool get(struct output *output, DWORD *length)
{
	if (!output->is_pending) {
		output->is_pending =
		    ReadFile(output->pipe, output->bytes, READ_BYTES, NULL, &output->reading) ||
		    GetLastError() == ERROR_IO_PENDING;
		if (!output->is_pending)
			return explain(output, length);
	}
	if (!HasOverlappedIoCompleted(&output->reading))
		return false;
	output->is_pending = false;
	return GetOverlappedResult(output->pipe, &output->reading, length, FALSE) ||
	       explain(output, length);
}

void output_read(struct output *output)
{
	DWORD length;
	for (int i = 0; i < READS_PER_TURN && !output->is_closing; i++) {
		if (!get(output, &length))
			return;
		output->events.said(output->events.context, output->bytes, length);
	}
	if (!output->is_closing)
		watch_again(output->watch);
}

/* Returns when the system no longer writes to `output`. The pool thread of a watch that has just
 * been stopped can still consume the event, so only the OVERLAPPED structure is trusted. */
static void cancel_read(struct output *output)
{
	(void)CancelIoEx(output->pipe, &output->reading);
	while (!HasOverlappedIoCompleted(&output->reading))
		(void)WaitForSingleObject(output->reading.hEvent, CANCEL_POLL_MS);
}

void output_close(struct output *output)
{
	if (output == NULL)
		return;
	output->is_closing = true;
	watch_stop(output->watch);
	if (output->is_pending)
		cancel_read(output);
	if (output->holders != NULL)
		(void)fclose(output->holders);
	CloseHandle(output->pipe);
	if (output->reading.hEvent != NULL)
		CloseHandle(output->reading.hEvent);
	watch_close(output->watch, output);
}
