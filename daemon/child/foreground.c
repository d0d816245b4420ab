/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Runs a child in the foreground, on a private event loop that ends when the child has exited and
 * its pipes are closed.
 */
#include "daemon/child/foreground.h"

#include <stdint.h>
#include <uv.h>

#include "daemon/platform/process.h"

enum {
	STREAMS = 3,
	CHUNK_BYTES = 4096,
};

struct run {
	uv_loop_t loop;
	uv_process_t process;
	uv_timer_t timer;
	uv_pipe_t pipes[STREAMS];
	struct buffer *taken[STREAMS];
	size_t bytes_max; /* the size limit of each buffer in `taken` */
	uv_write_t write;
	/* shared by the streams: data is copied out before the next read */
	char chunk[CHUNK_BYTES];
	int64_t code;
	bool is_late;
};

static void close_once(uv_handle_t *handle)
{
	if (!uv_is_closing(handle))
		uv_close(handle, NULL);
}

static void close_each(uv_handle_t *handle, void *context)
{
	(void)context;
	close_once(handle);
}

static void on_exit(uv_process_t *process, int64_t code, int number)
{
	struct run *run = process->data;

	run->code = number != 0 ? 128 + number : code;
	close_once((uv_handle_t *)process);
	close_once((uv_handle_t *)&run->timer);
}

/* The child's descendants may keep its output open; do not wait for them. */
static void on_late(uv_timer_t *timer)
{
	struct run *run = timer->data;

	run->is_late = true;
	platform_end_family(run->process.pid);
	for (int i = 0; i < STREAMS; i++)
		if (run->pipes[i].data != NULL)
			close_once((uv_handle_t *)&run->pipes[i]);
}

static void lend(uv_handle_t *handle, size_t suggested, uv_buf_t *buffer)
{
	struct run *run = handle->data;

	(void)suggested;
	*buffer = uv_buf_init(run->chunk, sizeof run->chunk);
}

static void on_read(uv_stream_t *stream, ssize_t length, const uv_buf_t *bytes)
{
	struct run *run = stream->data;
	struct buffer *taken = run->taken[(uv_pipe_t *)stream - run->pipes];
	const size_t room = taken->length < run->bytes_max ? run->bytes_max - taken->length : 0;

	if (length < 0)
		close_once((uv_handle_t *)stream);
	else if (room > 0)
		buffer_add_bytes(taken, bytes->base, (size_t)length < room ? (size_t)length : room);
}

/* A write error is ignored: a child that does not read its input reports the problem itself. */
static void on_written(uv_write_t *write, int failed)
{
	(void)failed;
	close_once((uv_handle_t *)write->handle);
}

static void make_pipes(struct run *run, const struct foreground_pipes *pipes,
                       uv_stdio_container_t stdio[STREAMS])
{
	for (int i = 0; i < STREAMS; i++) {
		const unsigned way = i == 0 ? UV_READABLE_PIPE : UV_WRITABLE_PIPE;

		if (pipes == NULL) {
			stdio[i] = (uv_stdio_container_t){.flags = UV_INHERIT_FD, .data.fd = i};
			continue;
		}
		(void)uv_pipe_init(&run->loop, &run->pipes[i], 0); /* cannot fail */
		run->pipes[i].data = run;
		stdio[i] = (uv_stdio_container_t){.flags = (uv_stdio_flags)(UV_CREATE_PIPE | way),
		                                  .data.stream = (uv_stream_t *)&run->pipes[i]};
	}
}

static void talk(struct run *run, const struct foreground_pipes *pipes)
{
	uv_buf_t bytes = uv_buf_init((char *)(uintptr_t)pipes->input, (unsigned)pipes->length);

	run->taken[1] = pipes->output;
	run->taken[2] = pipes->problems;
	run->bytes_max = pipes->bytes_max;
	for (int i = 1; i < STREAMS; i++)
		(void)uv_read_start((uv_stream_t *)&run->pipes[i], lend, on_read);
	if (pipes->length == 0 ||
	    uv_write(&run->write, (uv_stream_t *)&run->pipes[0], &bytes, 1, on_written) != 0)
		close_once((uv_handle_t *)&run->pipes[0]);
}

static int spawn(struct run *run, char **argv, const struct foreground_pipes *pipes,
                 struct span limit)
{
	uv_stdio_container_t stdio[STREAMS];
	const uv_process_options_t how = {.file = argv[0],
	                                  .args = argv,
	                                  .stdio = stdio,
	                                  .stdio_count = STREAMS,
	                                  .exit_cb = on_exit};

	(void)uv_timer_init(&run->loop, &run->timer); /* cannot fail */
	run->process.data = run->timer.data = run;
	make_pipes(run, pipes, stdio);
	const int failed = uv_spawn(&run->loop, &run->process, &how);
	if (failed != 0) {
		uv_walk(&run->loop, close_each, NULL);
		return failed;
	}
	if (pipes != NULL)
		talk(run, pipes);
	if (limit.ns > 0)
		(void)uv_timer_start(&run->timer, on_late, (uint64_t)(limit.ns / 1000000), 0);
	return 0;
}

int foreground_run(const char *const *words, const struct foreground_pipes *pipes,
                   struct span limit)
{
	struct run run = {0};
	int failed = uv_loop_init(&run.loop);

	if (failed != 0)
		return failed;
	/* A child that exits before reading all its input must not kill this process with
	 * SIGPIPE. */
	const bool was_outliving = platform_outlive_readers(true);
	failed = spawn(&run, (char **)(uintptr_t)words, pipes, limit);
	(void)uv_run(&run.loop, UV_RUN_DEFAULT);
	(void)platform_outlive_readers(was_outliving);
	(void)uv_loop_close(&run.loop);
	return failed != 0 ? failed : run.is_late ? UV_ETIMEDOUT : (int)run.code;
}
