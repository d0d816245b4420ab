/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A job has two users: the loop, which runs the command and always reads its output, and the web
 * server, which sends the output for as long as the browser listens. The job's slot is free when
 * both are done. A stream is suspended and resumed under the lock, so no wake-up is lost.
 */
#include "tools/web/jobs.h"

#include <cjson/cJSON.h>
#include <stdlib.h>
#include <string.h>

#include "config/text.h"
#include "daemon/base/buffer.h"
#include "daemon/platform/process.h"

enum {
	OUTPUTS = 2,
	LINE_BYTES = 4096,              /* a longer line is split */
	UNSENT_BYTES_MAX = 1024 * 1024, /* output kept for a slow browser; any more is dropped */
	LINGER_MS = 1000, /* how long to wait for descendants that keep the output open */
	PATHS = 4,
	ARGUMENTS_MAX = 1 + WORDS_MAX + 2 * PATHS + 1,
	EXIT_BY_SIGNAL = 128,
};

struct output {
	uv_pipe_t pipe;
	struct job *job;
	const char *key; /* the JSON key of this output's lines in the stream */
	size_t length;
	char line[LINE_BYTES + 2];
};

struct job {
	struct jobs *jobs;
	/* The lock protects the fields up to the blank line. */
	enum { JOB_OVER, JOB_ORDERED, JOB_RUNNING } state;
	struct MHD_Connection *connection; /* NULL if no browser is listening */
	bool is_suspended, is_cut, is_abandoned;
	struct buffer unsent;
	size_t sent; /* the bytes of `unsent` that have been sent */

	struct words words;
	uv_process_t process;
	uv_timer_t linger;
	struct output outputs[OUTPUTS];
	unsigned handles; /* the number of open libuv handles */
	int code;
};

struct jobs {
	uv_mutex_t lock;
	uv_async_t ordered;
	const struct options *options;
	char program[FILE_PATH_BYTES], chunk[LINE_BYTES];
	struct job slots[JOBS_MAX];
};

/* --- the stream */

/* Resumes the job's suspended connection. The caller holds the lock. */
static void wake(struct job *job)
{
	if (job->is_suspended)
		MHD_resume_connection(job->connection);
	job->is_suspended = false;
}

static void send_text(struct job *job, const char *key, const char *text)
{
	cJSON *json = cJSON_CreateObject();

	(void)cJSON_AddStringToObject(json, key, text);
	char *line = cJSON_PrintUnformatted(json);
	uv_mutex_lock(&job->jobs->lock);
	if (line == NULL || job->unsent.length > UNSENT_BYTES_MAX)
		job->is_cut = true;
	else if (job->connection != NULL)
		buffer_add(&job->unsent, "%s\n", line);
	wake(job);
	uv_mutex_unlock(&job->jobs->lock);
	cJSON_free(line);
	cJSON_Delete(json);
}

static void send_end(struct job *job)
{
	uv_mutex_lock(&job->jobs->lock);
	if (job->connection != NULL)
		buffer_add(&job->unsent, "%s{\"exit\":%d}\n",
		           job->is_cut ? "{\"err\":\"some of the output was left out\\n\"}\n" : "",
		           job->code);
	job->state = JOB_OVER;
	wake(job);
	uv_mutex_unlock(&job->jobs->lock);
}

static ssize_t read_stream(void *context, uint64_t position, char *out, size_t size)
{
	struct job *job = context;
	ssize_t result = 0;

	(void)position;
	uv_mutex_lock(&job->jobs->lock);
	const size_t left = job->unsent.length - job->sent, length = left < size ? left : size;
	if (job->unsent.has_failed) {
		result = MHD_CONTENT_READER_END_WITH_ERROR;
	} else if (length > 0) {
		memcpy(out, job->unsent.text + job->sent, length);
		result = (ssize_t)length;
		job->sent = length < left ? job->sent + length : 0;
		if (length == left)
			buffer_clear(&job->unsent);
	} else if (job->state == JOB_OVER) {
		result = MHD_CONTENT_READER_END_OF_STREAM;
	} else {
		job->is_suspended = true;
		MHD_suspend_connection(job->connection);
	}
	uv_mutex_unlock(&job->jobs->lock);
	return result;
}

static void end_stream(void *context)
{
	struct job *job = context;

	uv_mutex_lock(&job->jobs->lock);
	job->connection = NULL;
	job->is_suspended = false;
	job->sent = 0;
	buffer_clear(&job->unsent);
	uv_mutex_unlock(&job->jobs->lock);
}

/* --- the command */

static void send_line(struct output *output, const char *end)
{
	output->line[output->length] = '\0';
	output->length = 0;
	plain_make(output->line);
	text_append(output->line, sizeof output->line, "%s", end);
	send_text(output->job, output->key, output->line);
}

static void on_closed(uv_handle_t *handle)
{
	struct job *job = handle->data;

	if (--job->handles == 0)
		send_end(job);
	else if (job->handles == 1 && !uv_is_closing((uv_handle_t *)&job->linger))
		uv_close((uv_handle_t *)&job->linger, on_closed);
}

static void close_output(struct output *output)
{
	if (output->length > 0)
		send_line(output, "");
	if (!uv_is_closing((uv_handle_t *)&output->pipe))
		uv_close((uv_handle_t *)&output->pipe, on_closed);
}

static void lend(uv_handle_t *handle, size_t suggested, uv_buf_t *buffer)
{
	struct job *job = handle->data;

	(void)suggested;
	*buffer = uv_buf_init(job->jobs->chunk, sizeof job->jobs->chunk);
}

static void on_read(uv_stream_t *stream, ssize_t length, const uv_buf_t *bytes)
{
	struct job *job = stream->data;
	struct output *output = &job->outputs[stream != (uv_stream_t *)&job->outputs[0].pipe];

	for (ssize_t i = 0; i < length; i++) {
		const char byte = bytes->base[i];

		if (byte != '\n' && byte != '\r' && byte != '\0')
			output->line[output->length++] = byte;
		if (byte == '\n' || output->length == LINE_BYTES)
			send_line(output, byte == '\n' ? "\n" : "");
	}
	if (length < 0)
		close_output(output);
}

static void stop_reading(uv_timer_t *linger)
{
	struct job *job = linger->data;

	for (unsigned i = 0; i < OUTPUTS; i++)
		close_output(&job->outputs[i]);
}

static void on_ended(uv_process_t *process, int64_t code, int number)
{
	struct job *job = process->data;

	job->code = number != 0 ? EXIT_BY_SIGNAL + number : (int)code;
	(void)uv_timer_start(&job->linger, stop_reading, LINGER_MS, 0);
	uv_close((uv_handle_t *)process, on_closed);
}

/* Builds the command's arguments. The path options come right after the command's name, and so
 * before any "--". */
static void list_arguments(const struct job *job, const char *arguments[ARGUMENTS_MAX])
{
	static const struct cli_option *const paths[PATHS] = {HOST_OPTIONS};
	const struct options *options = job->jobs->options;
	const struct words *words = &job->words;
	unsigned count = 0;

	arguments[count++] = job->jobs->program;
	for (unsigned i = 0; i < words->name_count; i++)
		arguments[count++] = words->items[i];
	for (unsigned i = 0; i < PATHS; i++) {
		if (!option_is_set(options, paths[i]) ||
		    (paths[i] != &option_run_dir && !words->reads_files))
			continue;
		arguments[count++] = paths[i]->name;
		arguments[count++] = option_text(options, paths[i]);
	}
	for (unsigned i = words->name_count; i < words->count; i++)
		arguments[count++] = words->items[i];
	arguments[count] = NULL;
}

/* The command is detached, so Ctrl-C at the console's terminal does not reach it. */
static void spawn(struct job *job, uv_loop_t *loop)
{
	const char *arguments[ARGUMENTS_MAX];
	uv_stdio_container_t stdio[1 + OUTPUTS] = {{.flags = UV_IGNORE}};
	const uv_process_options_t how = {.file = job->jobs->program,
	                                  .args = (char **)(uintptr_t)arguments,
	                                  .flags = UV_PROCESS_DETACHED,
	                                  .stdio = stdio,
	                                  .stdio_count = 1 + OUTPUTS,
	                                  .exit_cb = on_ended};
	struct error error;

	list_arguments(job, arguments);
	for (unsigned i = 0; i < OUTPUTS; i++) {
		struct output *output = &job->outputs[i];

		*output =
		    (struct output){.pipe.data = job, .job = job, .key = i == 0 ? "out" : "err"};
		(void)uv_pipe_init(loop, &output->pipe, 0); /* cannot fail, nor can uv_timer_init */
		stdio[1 + i].flags = (uv_stdio_flags)(UV_CREATE_PIPE | UV_WRITABLE_PIPE);
		stdio[1 + i].data.stream = (uv_stream_t *)&output->pipe;
	}
	(void)uv_timer_init(loop, &job->linger);
	job->process.data = job->linger.data = job;
	job->handles = OUTPUTS + 2;
	const int failed = uv_spawn(loop, &job->process, &how);
	if (failed != 0) {
		(void)error_set(&error, CODE_SYSTEM, "%s: %s\n", how.file, uv_strerror(failed));
		send_text(job, "err", error.text);
		on_ended(&job->process, EXIT_REFUSED, 0);
		return;
	}
	for (unsigned i = 0; i < OUTPUTS; i++)
		(void)uv_read_start((uv_stream_t *)&job->outputs[i].pipe, lend, on_read);
}

static void follow_orders(uv_async_t *ordered)
{
	struct jobs *jobs = ordered->data;

	for (struct job *job = jobs->slots; job < jobs->slots + JOBS_MAX; job++) {
		uv_mutex_lock(&jobs->lock);
		const bool is_ordered = job->state == JOB_ORDERED;
		const bool is_abandoned = job->is_abandoned;
		if (is_ordered)
			job->state = JOB_RUNNING;
		job->is_abandoned = false;
		uv_mutex_unlock(&jobs->lock);
		if (is_ordered)
			spawn(job, ordered->loop);
		if (is_abandoned && uv_is_active((uv_handle_t *)&job->process))
			platform_end_family(job->process.pid);
	}
}

/* --- all jobs */

/* Finds failoverd in this program's directory, keeping this program's file name extension, such as
 * ".exe". */
static enum code find_program(char program[FILE_PATH_BYTES], struct error *error)
{
	char own[FILE_PATH_BYTES], directory[FILE_PATH_BYTES], name[NAME_BYTES];
	size_t size = sizeof own;
	uv_stat_t facts;
	int failed = uv_exepath(own, &size);

	if (failed != 0)
		return file_failure(error, PROGRAM_WEB, "find", failed);
	file_directory_of(own, directory);
	const char *ending = strchr(own + strlen(directory), '.');
	(void)snprintf(name, sizeof name, PROGRAM_DAEMON "%s", ending != NULL ? ending : "");
	if (file_path(program, directory, name, error) != CODE_OK)
		return error->code;
	failed = file_stat(program, &facts);
	if (failed != 0)
		return error_set(error, CODE_NOT_FOUND,
		                 "%s: %s: the web console needs the failoverd program in the same "
		                 "directory as failoverd-web",
		                 program, uv_strerror(failed));
	return CODE_OK;
}

enum code jobs_open(struct jobs **jobs, uv_loop_t *loop, const struct options *options,
                    struct error *error)
{
	struct jobs *made = *jobs = calloc(1, sizeof *made);

	if (made == NULL || uv_mutex_init(&made->lock) != 0 ||
	    uv_async_init(loop, &made->ordered, follow_orders) != 0)
		return error_set(error, CODE_SYSTEM, "out of memory");
	made->ordered.data = made;
	made->options = options;
	for (unsigned i = 0; i < JOBS_MAX; i++)
		made->slots[i].jobs = made;
	return find_program(made->program, error);
}

static bool is_free(const struct job *job)
{
	return job->state == JOB_OVER && job->connection == NULL;
}

struct MHD_Response *jobs_start(struct jobs *jobs, const struct words *words,
                                struct MHD_Connection *connection)
{
	struct MHD_Response *response = NULL;
	struct job *job = jobs->slots;

	uv_mutex_lock(&jobs->lock);
	while (job < jobs->slots + JOBS_MAX && !is_free(job))
		job++;
	if (job < jobs->slots + JOBS_MAX)
		response = MHD_create_response_from_callback(MHD_SIZE_UNKNOWN, LINE_BYTES,
		                                             read_stream, job, end_stream);
	if (response != NULL) {
		job->state = JOB_ORDERED;
		job->connection = connection;
		job->is_cut = job->is_abandoned = false;
		job->words = *words;
		(void)uv_async_send(&jobs->ordered);
	}
	uv_mutex_unlock(&jobs->lock);
	return response;
}

void jobs_abandon_dry_runs(struct jobs *jobs)
{
	uv_mutex_lock(&jobs->lock);
	for (struct job *job = jobs->slots; job < jobs->slots + JOBS_MAX; job++)
		job->is_abandoned = job->state != JOB_OVER && job->words.is_dry_run;
	(void)uv_async_send(&jobs->ordered);
	uv_mutex_unlock(&jobs->lock);
}

bool jobs_are_busy(struct jobs *jobs)
{
	bool is_busy = false;

	uv_mutex_lock(&jobs->lock);
	for (unsigned i = 0; i < JOBS_MAX; i++)
		is_busy |= !is_free(&jobs->slots[i]);
	uv_mutex_unlock(&jobs->lock);
	return is_busy;
}

void jobs_report(struct jobs *jobs)
{
	for (const struct job *job = jobs->slots; job < jobs->slots + JOBS_MAX; job++) {
		char line[WORD_BYTES] = PROGRAM_DAEMON;

		if (job->handles == 0)
			continue;
		for (unsigned i = 0; i < job->words.count; i++)
			text_append(line, sizeof line, " %s", job->words.items[i]);
		(void)fprintf(stderr, "failoverd-web: waiting for `%s` (process %d) to end\n", line,
		              job->process.pid);
	}
	(void)fflush(stderr);
}
