/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Each call runs a private event loop.
 */
#include "daemon/cli/base/transport.h"

#include <stdio.h>
#include <string.h>
#include <uv.h>

#include "config/plain.h"
#include "daemon/cli/base/options.h"
#include "daemon/platform/process.h"

enum {
	WORD_BYTES = 1024,
	MORE_MAX = 16,
	WORDS_MAX = OPERANDS_MAX + MORE_MAX,
	STREAMS = 3,
	CHUNK_BYTES = 4096,
	/* What a command prints beyond this is dropped, unless the caller expects more. */
	OUTPUT_BYTES_MAX = 1024 * 1024,
	LINE_BYTES = 2048,
	ASK_TO_END = 15, /* for uv_process_kill, on every system */
};

/* Replaced by the name of the member in the words of the command. */
static const char PLACE[] = "%m";

struct run {
	uv_loop_t loop;
	uv_process_t process;
	uv_timer_t timer;
	uv_pipe_t pipes[STREAMS];
	struct buffer *taken[STREAMS];
	size_t bytes_max; /* of each of them */
	uv_write_t write;
	char chunk[CHUNK_BYTES]; /* what is read is copied before the next read */
	int64_t code;
	bool is_late;
};

/* Puts the name of the member into the word, wherever it has a place. False: it is too long. */
static bool fill_in(const char *word, const char *member, char out[WORD_BYTES])
{
	const char *place;
	size_t length = 0;

	while ((place = strstr(word, PLACE)) != NULL) {
		const int added = snprintf(out + length, WORD_BYTES - length, "%.*s%s",
		                           (int)(place - word), word, member);

		if (added < 0 || (size_t)added >= WORD_BYTES - length)
			return false;
		length += (size_t)added;
		word = place + strlen(PLACE);
	}
	return (size_t)snprintf(out + length, WORD_BYTES - length, "%s", word) <
	       WORD_BYTES - length;
}

bool transport_names_member(const struct transport *transport)
{
	for (int i = 0; i < transport->count; i++)
		if (strstr(transport->words[i], PLACE) != NULL)
			return true;
	return false;
}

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

/* Children of the command may keep its output open; do not wait for them. */
static void on_late(uv_timer_t *timer)
{
	struct run *run = timer->data;

	run->is_late = true;
	(void)uv_process_kill(&run->process, ASK_TO_END);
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

	if (length < 0)
		close_once((uv_handle_t *)stream);
	else if (taken->length < run->bytes_max)
		buffer_add_bytes(taken, bytes->base, (size_t)length);
}

/* A command that leaves input unread reports the problem itself. */
static void on_written(uv_write_t *write, int failed)
{
	(void)failed;
	close_once((uv_handle_t *)write->handle);
}

static void make_pipes(struct run *run, const struct transport_pipes *pipes,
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

static void talk(struct run *run, const struct transport_pipes *pipes)
{
	uv_buf_t bytes = uv_buf_init((char *)(uintptr_t)pipes->input, (unsigned)pipes->length);

	run->taken[1] = pipes->output;
	run->taken[2] = pipes->problems;
	run->bytes_max = OUTPUT_BYTES_MAX + pipes->more_bytes;
	for (int i = 1; i < STREAMS; i++)
		(void)uv_read_start((uv_stream_t *)&run->pipes[i], lend, on_read);
	if (pipes->length == 0 ||
	    uv_write(&run->write, (uv_stream_t *)&run->pipes[0], &bytes, 1, on_written) != 0)
		close_once((uv_handle_t *)&run->pipes[0]);
}

static int spawn(struct run *run, char **argv, const struct transport_pipes *pipes,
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

int transport_run(const struct transport *transport, const char *member, const char *const *more,
                  const struct transport_pipes *pipes, struct span limit)
{
	char words[OPERANDS_MAX][WORD_BYTES];
	char *argv[WORDS_MAX + 1] = {NULL};
	struct run run = {.code = -1};
	int failed = uv_loop_init(&run.loop), count = 0;

	for (; count < transport->count && count < OPERANDS_MAX; count++) {
		if (!fill_in(transport->words[count], member, words[count]))
			failed = UV_E2BIG;
		argv[count] = words[count];
	}
	for (int i = 0; more != NULL && more[i] != NULL && count < WORDS_MAX; i++)
		argv[count++] = (char *)(uintptr_t)more[i];
	(void)fflush(stdout); /* the command may write there, too */
	/* A command that exits before reading its input must not kill us with SIGPIPE. */
	const bool is_outliving = platform_outlive_readers(true);
	if (failed == 0)
		failed = spawn(&run, argv, pipes, limit);
	(void)uv_run(&run.loop, UV_RUN_DEFAULT);
	(void)platform_outlive_readers(is_outliving);
	(void)uv_loop_close(&run.loop);
	if (failed != 0)
		(void)fprintf(stderr, "failoverd: %s: %s: %s\n", transport->caller, argv[0],
		              uv_strerror(failed));
	if (run.is_late)
		(void)fprintf(stderr,
		              "failoverd: %s: the command for %s took too long and was ended; see "
		              "--timeout\n",
		              transport->caller, member);
	return failed != 0 || run.is_late ? -1 : (int)run.code;
}

void transport_print(FILE *out, const char *member, const char *text, char leaves_out)
{
	while (text != NULL && *text != '\0') {
		const size_t length = strcspn(text, "\n");
		char line[LINE_BYTES];

		(void)snprintf(line, sizeof line, "%.*s", (int)length, text);
		plain_make(line);
		if (leaves_out == '\0' || line[0] != leaves_out)
			(void)fprintf(out, "%s: %s\n", member, line);
		text += length + (text[length] == '\n');
	}
}

/* --- this program as a child; a key from the service manager is inherited, not named */

enum { SELF_WORDS_MAX = 16, OWN_WORDS = 8 };

int transport_run_self(const struct options *options, const char *config, const char *const *words,
                       const struct transport_pipes *pipes, struct span limit)
{
	char program[FILE_PATH_BYTES];
	const char *const self = program;
	size_t size = sizeof program;
	const struct transport transport = {"config", &self, 1};
	const char *all[SELF_WORDS_MAX + 1] = {NULL};
	int count = 0;
	const int failed = uv_exepath(program, &size);

	if (failed != 0) {
		(void)fprintf(stderr, "failoverd: config: this program: %s\n", uv_strerror(failed));
		return -1;
	}
	while (words[count] != NULL && count < SELF_WORDS_MAX - OWN_WORDS) {
		all[count] = words[count];
		count++;
	}
	all[count++] = "--config";
	all[count++] = config;
	all[count++] = "--state-dir";
	all[count++] = options->state_dir;
	all[count++] = "--run-dir";
	all[count++] = options->run_dir;
	if (options->key != options->handed_key) {
		all[count++] = "--key";
		all[count] = options->key;
	}
	return transport_run(&transport, "this host", all, pipes, limit);
}
