/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Two buffers: the loop fills one while a worker thread writes the other. When both are full,
 * entries are dropped, and the recording continues with a new image once there is room.
 *
 * Heartbeats, deadlines and pages that decide nothing are only copied at first, and packed some
 * dozen at a time: after a sleep the caches are cold, and packing one takes ten times as long.
 */
#include "daemon/journal/recorder/recorder.h"

#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <uv.h>

#include "daemon/base/wall_clock.h"
#include "daemon/io/file.h"
#include "daemon/journal/recorder/format.h"
#include "daemon/platform/files.h"
#include "daemon/platform/platform.h"
#include "proto/record/image.h"

enum {
	/* A buffer that holds more than this is written at once. */
	FLUSH_BYTES = 64 * 1024,
	/* Decisions reach the disk soon. Heartbeats alone may wait: a write costs as much as
	 * recording several hundred of them. */
	FLUSH_MS = 250,
	QUIET_FLUSH_MS = 4000,
	FINISH_MS = 1000,
	FILE_MODE = 0600,
	COPIES_BYTES = 8 * 1024,
};

/* An entry that is not packed yet. The body of a heartbeat follows it. */
struct copy {
	struct event event; /* for a page entry, only `now` is set */
	enum entry_kind kind;
	uint16_t body_length;
	uint8_t outcome;
};

struct chunk_buffer {
	struct codec codec; /* positioned after the head of a chunk */
	bool has_image;
	uint8_t bytes[CHUNK_BYTES_MAX];
};

struct recorder {
	struct recorder_settings settings;
	struct chunk_buffer *filling; /* `filling` and `writing` are owned */
	struct chunk_buffer *writing;
	struct instant flushed_at;
	bool has_decision; /* a decision was recorded since the last flush */
	bool has_gap;      /* an image is due before the next entry */
	bool is_new_file;
	enum { FILES_UNCHECKED, FILES_SET_ASIDE, FILES_OURS } files; /* as the thread found them */
	uint64_t file_bytes;
	const uint8_t *body; /* the heartbeat's datagram body, borrowed for the next step */
	size_t body_length;
	size_t copied;
	uint8_t copies[COPIES_BYTES];
	struct entry_history history;

	uv_work_t work;
	bool is_writing; /* the thread owns `writing`, `is_written`, `path` and `error` */
	atomic_bool is_written;
	char path[FILE_PATH_BYTES];
	struct error error;
	bool is_in_trouble; /* a write failure has been logged */
	bool is_closed;
};

/* --- the file */

static enum code append(const char *path, const uint8_t *bytes, size_t length, struct error *error)
{
	uv_buf_t buffer = uv_buf_init((char *)(uintptr_t)bytes, (unsigned)length);
	const int fd = file_open_to_append(path, FILE_MODE);
	uv_fs_t request;
	int written;

	if (fd < 0)
		return error_set(error, CODE_SYSTEM, "%s: %s", path, uv_strerror(fd));
	written = uv_fs_write(NULL, &request, fd, &buffer, 1, -1, NULL);
	uv_fs_req_cleanup(&request);
	file_close(fd);
	if (written < 0)
		return error_set(error, CODE_SYSTEM, "%s: %s", path, uv_strerror(written));
	if ((size_t)written < length)
		return error_set(error, CODE_SYSTEM, "%s: the disk is full", path);
	return CODE_OK;
}

static bool is_of_another_release(const char *path)
{
	uint8_t head[CHUNK_LABEL_BYTES];
	char label[ENTRY_VERSION_BYTES];
	const uv_buf_t buffer = uv_buf_init((char *)head, sizeof head);
	const int fd = file_open_named(path);
	uv_fs_t request;

	if (fd < 0)
		return false;
	const int length = uv_fs_read(nullptr, &request, fd, &buffer, 1, 0, nullptr);

	uv_fs_req_cleanup(&request);
	file_close(fd);
	return length > 0 && chunk_label(head, (size_t)length, label) &&
	       strcmp(label, RECORDING_LABEL) != 0;
}

/* Only the release that made a recording is sure to read it, so its files stay as they are. They
 * replace those of the release before it. */
static enum code set_previous_release_aside(struct recorder *recorder, struct error *error)
{
	const char *directory = recorder->settings.state_dir;
	char old[FILE_PATH_BYTES], aside[FILE_PATH_BYTES];

	if (!is_of_another_release(recorder->path)) {
		recorder->files = FILES_OURS;
		return CODE_OK;
	}
	TRY(file_path(old, directory, RECORDING_OLD, error));
	TRY(file_path(aside, directory, RECORDING_PREVIOUS_OLD, error));
	if (file_exists(old))
		TRY(file_rename(old, aside, error));
	else
		file_remove(aside);
	TRY(file_path(aside, directory, RECORDING_PREVIOUS, error));
	TRY(file_rename(recorder->path, aside, error));
	recorder->files = FILES_SET_ASIDE;
	return CODE_OK;
}

static void write_buffer(struct recorder *recorder)
{
	const struct chunk_buffer *buffer = recorder->writing;

	recorder->error.code = CODE_OK;
	if (recorder->files == FILES_UNCHECKED &&
	    set_previous_release_aside(recorder, &recorder->error) != CODE_OK)
		return;
	/* Leave the rest of the disk to the state file. */
	if (!file_has_room(recorder->settings.state_dir)) {
		(void)error_set(&recorder->error, CODE_SYSTEM, "%s: the disk is nearly full",
		                recorder->path);
		return;
	}
	if (recorder->is_new_file)
		(void)file_set_aside(recorder->path, ".old", NULL);
	(void)append(recorder->path, buffer->bytes, buffer->codec.at, &recorder->error);
}

static void write_in_thread(uv_work_t *work)
{
	struct recorder *recorder = work->data;

	write_buffer(recorder);
	atomic_store(&recorder->is_written, true);
}

/* --- the buffers */

static void begin(struct chunk_buffer *buffer)
{
	buffer->codec = varint_writer(buffer->bytes, sizeof buffer->bytes);
	buffer->codec.at = CHUNK_HEAD_BYTES;
	buffer->has_image = false;
}

static void put(struct recorder *recorder, struct entry *entry)
{
	struct codec *codec = &recorder->filling->codec;
	const size_t before = codec->at;

	if (recorder->has_gap)
		return;
	entry_pack(codec, &recorder->history, entry);
	if (codec->has_failed) {
		codec->has_failed = false;
		codec->at = before;
		recorder->has_gap = true;
	}
}

/* Stores an entry to be packed later. Returns false if there is no room. */
static bool keep_copy(struct recorder *recorder, const struct copy *copy)
{
	uint8_t *at = recorder->copies + recorder->copied;

	if (sizeof *copy + copy->body_length > COPIES_BYTES - recorder->copied)
		return false;
	memcpy(at, copy, sizeof *copy);
	if (copy->body_length > 0)
		memcpy(at + sizeof *copy, recorder->body, copy->body_length);
	recorder->copied += sizeof *copy + copy->body_length;
	return true;
}

/* Packs the stored copies. This must happen before any other entry is packed, and before the buffer
 * is written. */
static void put_copies(struct recorder *recorder)
{
	struct copy copy;

	for (size_t at = 0; at < recorder->copied; at += sizeof copy + copy.body_length) {
		memcpy(&copy, recorder->copies + at, sizeof copy);
		put(recorder, &(struct entry){.kind = copy.kind,
		                              .now = copy.event.now,
		                              .event = copy.event,
		                              .body = recorder->copies + at + sizeof copy,
		                              .body_length = copy.body_length,
		                              .outcome = copy.outcome});
	}
	recorder->copied = 0;
}

static void put_in_order(struct recorder *recorder, struct entry *entry)
{
	put_copies(recorder);
	put(recorder, entry);
}

/* Records an image of the member as it is now. This is allowed only at the beginning of a
 * buffer. */
static void put_image(struct recorder *recorder)
{
	struct chunk_buffer *buffer = recorder->filling;
	struct entry entry = {.kind = ENTRY_IMAGE, .now = recorder->settings.member->now};
	/* entry_pack moves the image to its place after the head of the entry. */
	uint8_t *room = buffer->bytes + CHUNK_HEAD_BYTES + sizeof entry.version + 32;

	entry.utc_ns = (uint64_t)wall_clock_us() * 1000 -
	               (uint64_t)instant_since(platform_now(), entry.now).ns;
	(void)snprintf(entry.version, sizeof entry.version, "%s", RECORDING_LABEL);
	entry.image = room;
	entry.image_length = image_write(recorder->settings.member, room,
	                                 sizeof buffer->bytes - (size_t)(room - buffer->bytes));
	recorder->has_gap = false;
	put(recorder, &entry);
	buffer->has_image = true;
}

static void written(uv_work_t *work, int status);

/* Seals the full buffer and swaps the two. */
static void swap(struct recorder *recorder)
{
	struct chunk_buffer *full = recorder->filling;

	chunk_seal(full->bytes, full->codec.at - CHUNK_HEAD_BYTES, full->has_image);
	recorder->filling = recorder->writing;
	recorder->writing = full;
	recorder->is_new_file = recorder->file_bytes == 0;
	recorder->file_bytes += full->codec.at;
	begin(recorder->filling);
	if (recorder->file_bytes >= RECORDING_BYTES_MAX) {
		recorder->file_bytes = 0;
		recorder->has_gap = true;
	}
}

static void flush(struct recorder *recorder)
{
	if (recorder->is_writing || recorder->filling->codec.at == CHUNK_HEAD_BYTES)
		return;
	swap(recorder);
	recorder->is_writing = true;
	atomic_store(&recorder->is_written, false);
	(void)uv_queue_work(recorder->settings.loop, &recorder->work, write_in_thread, written);
}

static void free_recorder(struct recorder *recorder)
{
	free(recorder->filling);
	free(recorder->writing);
	free(recorder);
}

static void written(uv_work_t *work, int status)
{
	struct recorder *recorder = work->data;

	(void)status; /* the work is never cancelled */
	recorder->is_writing = false;
	if (recorder->is_closed) {
		recorder_finish(recorder);
		free_recorder(recorder);
		return;
	}
	if (recorder->files == FILES_SET_ASIDE) {
		recorder->files = FILES_OURS;
		recorder->file_bytes = recorder->writing->codec.at;
	}
	if (recorder->error.code == CODE_OK) {
		recorder->is_in_trouble = false;
		return;
	}
	/* Later entries cannot be read without the lost ones. */
	begin(recorder->filling);
	recorder->has_gap = true;
	if (!recorder->is_in_trouble)
		log_write(recorder->settings.log, LEVEL_WARNING,
		          "recording: %s; protocol events are not recorded for debugging until the "
		          "file can be written",
		          recorder->error.text);
	recorder->is_in_trouble = true;
}

static bool is_due(const struct recorder *recorder, struct instant now)
{
	const int patience_ms = recorder->has_decision ? FLUSH_MS : QUIET_FLUSH_MS;

	return instant_since(now, recorder->flushed_at).ns >= span_ms(patience_ms).ns;
}

/* Writes the buffer if that is due. Call it only between steps, with no unpacked copies left. */
static void flush_if_due(struct recorder *recorder, struct instant now)
{
	if (is_due(recorder, now) || recorder->filling->codec.at >= FLUSH_BYTES) {
		flush(recorder);
		recorder->flushed_at = now;
		recorder->has_decision = false;
	}
	if (recorder->has_gap && recorder->filling->codec.at == CHUNK_HEAD_BYTES)
		put_image(recorder);
}

/* --- inputs */

enum code recorder_open(struct recorder **recorder, const struct recorder_settings *settings,
                        struct error *error)
{
	struct recorder *made = calloc(1, sizeof *made);
	uv_stat_t facts;

	if (made != NULL) {
		made->filling = malloc(sizeof *made->filling);
		made->writing = malloc(sizeof *made->writing);
	}
	if (made == NULL || made->filling == NULL || made->writing == NULL) {
		if (made != NULL)
			free_recorder(made);
		return error_set(error, CODE_SYSTEM,
		                 "out of memory for the recording of protocol events");
	}
	made->settings = *settings;
	made->work.data = made;
	if (file_path(made->path, settings->state_dir, RECORDING, error) != CODE_OK) {
		free_recorder(made);
		return error->code;
	}
	if (file_stat(made->path, &facts) == 0 && facts.st_size < RECORDING_BYTES_MAX)
		made->file_bytes = facts.st_size;
	made->flushed_at = settings->member->now;
	begin(made->filling);
	put_image(made);
	*recorder = made;
	return CODE_OK;
}

void recorder_hear(struct recorder *recorder, const uint8_t *body, size_t length)
{
	if (recorder == NULL)
		return;
	recorder->body = body;
	recorder->body_length = length;
}

void recorder_step(struct recorder *recorder, const struct event *event,
                   const struct effects *effects)
{
	const bool is_heard = event->kind == EVENT_HEARTBEAT;
	/* Only these events can be packed later; some others point to memory that is reused. */
	const bool is_quiet = effects->count == 0 && (is_heard || event->kind == EVENT_TWIN ||
	                                              event->kind == EVENT_DEADLINE);

	if (recorder == NULL)
		return;
	const struct copy copy = {
	    *event, ENTRY_STEP, (uint16_t)(is_heard ? recorder->body_length : 0),
	    entry_step_outcome(member_deadline(recorder->settings.member), effects)};
	if (is_quiet && !recorder->has_gap && !is_due(recorder, event->now) &&
	    keep_copy(recorder, &copy))
		return;
	put_in_order(recorder, &(struct entry){.kind = ENTRY_STEP,
	                                       .event = *event,
	                                       .body = recorder->body,
	                                       .body_length = copy.body_length,
	                                       .outcome = copy.outcome,
	                                       .has_effects = effects->count > 0,
	                                       .effects = entry_effects_digest(effects)});
	recorder->has_decision |= effects->count > 0;
	flush_if_due(recorder, event->now);
}

void recorder_page(struct recorder *recorder, struct instant now, const struct heartbeat *page)
{
	if (recorder == NULL)
		return;
	const struct copy copy = {{.now = now}, ENTRY_PAGE, 0, entry_page_outcome(page)};
	if (!keep_copy(recorder, &copy))
		put_in_order(
		    recorder,
		    &(struct entry){.kind = ENTRY_PAGE, .now = now, .outcome = copy.outcome});
}

void recorder_timing(struct recorder *recorder, struct timing timing)
{
	if (recorder != NULL)
		put_in_order(recorder, &(struct entry){.kind = ENTRY_TIMING, .timing = timing});
}

void recorder_prolong(struct recorder *recorder, struct span lease)
{
	if (recorder != NULL)
		put_in_order(recorder, &(struct entry){.kind = ENTRY_PROLONG, .lease = lease});
}

void recorder_finish(struct recorder *recorder)
{
	if (recorder == NULL)
		return;
	put_copies(recorder);
	for (unsigned ms = 0; recorder->is_writing && ms < FINISH_MS; ms++) {
		if (atomic_load(&recorder->is_written))
			recorder->is_writing = false;
		else
			uv_sleep(1);
	}
	if (recorder->is_writing || recorder->filling->codec.at == CHUNK_HEAD_BYTES)
		return;
	swap(recorder);
	write_buffer(recorder);
}

void recorder_close(struct recorder *recorder)
{
	if (recorder == NULL)
		return;
	recorder->is_closed = true;
	if (recorder->is_writing)
		return; /* written() does the rest */
	recorder_finish(recorder);
	free_recorder(recorder);
}
