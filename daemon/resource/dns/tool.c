/* SPDX-License-Identifier: Apache-2.0 */
/*
 * One process in a loop of its own, which ends when the process and its pipes have.
 */
#include "daemon/resource/dns/tool.h"

#include <string.h>
#include <uv.h>

#include "daemon/platform/process.h"

enum { STANDARD_INPUT, STANDARD_OUTPUT, STANDARD_ERROR, STREAMS, READ_BYTES = 4096 };

struct tool {
	uv_loop_t loop;
	uv_process_t process;
	uv_pipe_t pipes[STREAMS];
	uv_write_t write;
	char bytes[READ_BYTES];
	struct tool_output *output; /* borrowed */
};

static void on_end(uv_process_t *process, int64_t status, int signal)
{
	struct tool *tool = process->loop->data;
	tool->output->status = signal != 0 ? -1 : status;
	uv_close((uv_handle_t *)process, NULL);
}

static void on_room(uv_handle_t *handle, size_t wanted, uv_buf_t *buffer)
{
	struct tool *tool = handle->loop->data;
	(void)wanted;
	*buffer = uv_buf_init(tool->bytes, sizeof tool->bytes);
}

static void on_output(uv_stream_t *stream, ssize_t length, const uv_buf_t *buffer)
{
	struct tool *tool = stream->loop->data;
	struct tool_output *output = tool->output;
	const size_t room = sizeof output->text - 1 - output->length;
	if (length < 0) {
		uv_close((uv_handle_t *)stream, NULL);
		return;
	}
	const size_t taken = (size_t)length < room ? (size_t)length : room;
	memcpy(output->text + output->length, buffer->base, taken);
	output->length += taken;
}

/* A program that did not want it says why by itself. */
static void on_written(uv_write_t *request, int status)
{
	(void)status;
	uv_close((uv_handle_t *)request->handle, NULL);
}

static void exchange(struct tool *tool, const char *input)
{
	uv_stream_t *to = (uv_stream_t *)&tool->pipes[STANDARD_INPUT];
	/* It is not written to. */
	uv_buf_t text = uv_buf_init((char *)input, (unsigned)strlen(input));
	for (int i = STANDARD_OUTPUT; i <= STANDARD_ERROR; i++)
		if (uv_read_start((uv_stream_t *)&tool->pipes[i], on_room, on_output) != 0)
			uv_close((uv_handle_t *)&tool->pipes[i], NULL);
	if (uv_write(&tool->write, to, &text, 1, on_written) != 0)
		uv_close((uv_handle_t *)to, NULL);
}

static int spawn(struct tool *tool, const char *const *words)
{
	uv_stdio_container_t stdio[STREAMS];
	for (int i = 0; i < STREAMS; i++) {
		const int way = i == STANDARD_INPUT ? UV_READABLE_PIPE : UV_WRITABLE_PIPE;
		(void)uv_pipe_init(&tool->loop, &tool->pipes[i], 0);
		stdio[i].flags = (uv_stdio_flags)(UV_CREATE_PIPE | way);
		stdio[i].data.stream = (uv_stream_t *)&tool->pipes[i];
	}
	const uv_process_options_t options = {.exit_cb = on_end,
	                                      .file = words[0],
	                                      .args = (char **)words, /* not written to either */
	                                      .stdio_count = STREAMS,
	                                      .stdio = stdio};
	return uv_spawn(&tool->loop, &tool->process, &options);
}

enum code dns_tool_run(const char *const *words, const char *input, struct tool_output *output,
                       struct error *error)
{
	struct tool tool = {.output = output};
	memset(output, 0, sizeof *output);
	if (uv_loop_init(&tool.loop) != 0)
		return error_set(error, CODE_SYSTEM, "out of memory");
	tool.loop.data = &tool;
	/* It may end before it has read its input. */
	const bool outlived = platform_outlive_readers(true);
	const int failed = spawn(&tool, words);
	if (failed == 0) {
		exchange(&tool, input == NULL ? "" : input);
	} else {
		uv_close((uv_handle_t *)&tool.process, NULL);
		for (int i = 0; i < STREAMS; i++)
			uv_close((uv_handle_t *)&tool.pipes[i], NULL);
	}
	(void)uv_run(&tool.loop, UV_RUN_DEFAULT);
	(void)uv_loop_close(&tool.loop);
	(void)platform_outlive_readers(outlived);
	if (failed == UV_ENOENT)
		return error_set(error, CODE_SYSTEM,
		                 "%s is not installed; it is in the package bind9-dnsutils",
		                 words[0]);
	return failed == 0 ? CODE_OK
	                   : error_set(error, CODE_SYSTEM, "cannot run %s: %s", words[0],
	                               uv_strerror(failed));
}
