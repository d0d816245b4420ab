/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The operator's session on Linux. Linux has no remote shell that works without keys or a choice of
 * account, so the operator names the remote command.
 */
#include "daemon/platform/console.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "daemon/platform/linux/process/procfs.h"
#include "daemon/platform/sockets.h"

const bool CONSOLE_IS_WINDOWS = false;

FILE *console_reserve_output(void)
{
	const int copy = fcntl(STDOUT_FILENO, F_DUPFD_CLOEXEC, 0);
	FILE *stream = copy >= 0 ? fdopen(copy, "w") : NULL;

	if (stream != NULL && dup2(STDERR_FILENO, STDOUT_FILENO) >= 0)
		return stream;
	if (stream != NULL)
		(void)fclose(stream);
	else if (copy >= 0)
		(void)close(copy);
	return NULL;
}

bool console_remote_shell(char path[FILE_PATH_BYTES])
{
	path[0] = '\0';
	return false;
}

void console_user(char *user, size_t size)
{
	uint32_t login;

	if (!procfs_login(getpid(), &login))
		login = geteuid();
	(void)snprintf(user, size, "%" PRIu32, login);
	platform_user_name(user, size);
}

/* Writes a private HTML file that redirects to `url`. The browser gets the file's name instead of
 * the URL, because every user can list the browser's arguments. */
static enum code write_redirect(const char *url, char path[FILE_PATH_BYTES], struct error *error)
{
	static const char ending[] = ".html";
	const char *directory = getenv("XDG_RUNTIME_DIR");

	(void)snprintf(path, FILE_PATH_BYTES, "%s/failoverd-console-XXXXXX%s",
	               directory != NULL && directory[0] == '/' ? directory : "/tmp", ending);
	const int fd = mkostemps(path, (int)strlen(ending), O_CLOEXEC);
	if (fd < 0) {
		const enum code code = file_failure(error, path, "create", -errno);

		path[0] = '\0';
		return code;
	}
	const int failed =
	    dprintf(fd, "<!doctype html>\n<meta http-equiv=\"refresh\" content=\"0;url=%s\">\n",
	            url) < 0
		? -errno
		: 0;
	(void)close(fd);
	return failed != 0 ? file_failure(error, path, "write", failed) : CODE_OK;
}

static void free_opener(uv_handle_t *opener)
{
	free(opener);
}

static void on_opener_exit(uv_process_t *opener, int64_t code, int number)
{
	(void)code, (void)number;
	uv_close((uv_handle_t *)opener, free_opener);
}

enum code console_open_browser(uv_loop_t *loop, const char *url, char redirect[FILE_PATH_BYTES],
                               struct error *error)
{
	char program[] = "xdg-open", *words[] = {program, redirect, NULL};
	const uv_process_options_t how = {.file = program,
	                                  .args = words,
	                                  .flags = UV_PROCESS_DETACHED,
	                                  .exit_cb = on_opener_exit};

	redirect[0] = '\0';
	if (geteuid() == 0)
		return error_set(error, CODE_DENIED, "refusing to start a browser as root");
	if (write_redirect(url, redirect, error) != CODE_OK)
		return error->code;
	uv_process_t *opener = calloc(1, sizeof *opener);
	if (opener == NULL)
		return error_set(error, CODE_SYSTEM, "out of memory");
	const int failed = uv_spawn(loop, opener, &how);
	if (failed == 0)
		return CODE_OK;
	uv_close((uv_handle_t *)opener, free_opener);
	return file_failure(error, program, "run", failed);
}

/* Does nothing, because a terminal outlives its commands. */
void console_keep_window(void)
{
}
