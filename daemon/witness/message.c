/* SPDX-License-Identifier: Apache-2.0 */
/*
 * One request after the other, in a process that may hang as long as it wants.
 */
#include "daemon/witness/message.h"

#include <assert.h>
#include <stdbool.h>
#include <string.h>
#include <uv.h>

#include "daemon/witness/vote_stores.h"

enum { FROM_WORKER = 0, TO_WORKER = 1 }; /* standard input and output */
static_assert((int)ERROR_TEXT_BYTES <= (int)SEALED_BYTES, "a sentence fits");

typedef int transfer(uv_loop_t *loop, uv_fs_t *request, uv_file file, const uv_buf_t buffers[],
                     unsigned count, int64_t offset, uv_fs_cb done);

/* False: the other side has ended. */
static bool move(transfer *how, uv_file file, void *bytes, size_t length)
{
	for (char *at = bytes; length > 0;) {
		const uv_buf_t buffer = uv_buf_init(at, (unsigned)length);
		uv_fs_t request;
		const int moved = how(NULL, &request, file, &buffer, 1, -1, NULL);

		uv_fs_req_cleanup(&request);
		if (moved <= 0)
			return false;
		at += moved;
		length -= (size_t)moved;
	}
	return true;
}

static bool receive(struct store_message *message)
{
	return move(uv_fs_read, FROM_WORKER, message, MESSAGE_HEAD_BYTES) &&
	       message->length <= sizeof message->bytes &&
	       move(uv_fs_read, FROM_WORKER, message->bytes, message->length);
}

static enum code identify(struct vote_store *store, struct store_value *answer, struct error *error)
{
	bool is_new = false;
	const enum code code = store->kind->identify(store, &is_new, error);

	answer->mark.number = is_new;
	answer->length = strlen(store->place.at.id);
	memcpy(answer->bytes, store->place.at.id, answer->length);
	return code;
}

static enum code act(struct vote_store *store, const struct store_message *message,
                     struct store_value *newest, struct error *error)
{
	switch ((enum message_act)message->what) {
	case ACT_READ:
		return store->kind->read(store, newest, error);
	case ACT_WRITE:
		return store->kind->write(store, &message->mark, message->bytes, message->length,
		                          newest, error);
	case ACT_TRY:
		return store->kind->try_write(store, error);
	case ACT_CLEAR:
		return store->kind->clear(store, error);
	case ACT_IDENTIFY:
		return identify(store, newest, error);
	case ACT_DISOWN:
		store->kind->disown(store);
		return CODE_OK;
	}
	return error_set(error, CODE_UNSUPPORTED, "there is no such request");
}

/* Puts the answer in the place of the request. A store that cannot be opened may be later. One that
 * refuses is opened again: the password that it wants may be another one since. */
static void serve(const struct store_place *place, struct vote_store **store,
                  struct store_message *message)
{
	struct store_value value = {.length = 0};
	struct error error;
	enum code code = *store == NULL ? vote_store_open(store, place, &error) : CODE_OK;

	if (code == CODE_OK)
		code = act(*store, message, &value, &error);
	if (code == CODE_DENIED && *store != NULL) {
		(*store)->kind->close(*store);
		*store = NULL;
	}
	message->what = (uint32_t)code;
	message->mark = value.mark;
	message->length = (uint32_t)value.length;
	if (code == CODE_OK) {
		memcpy(message->bytes, value.bytes, value.length);
	} else {
		message->length = (uint32_t)strlen(error.text);
		memcpy(message->bytes, error.text, message->length);
	}
}

void message_serve(void)
{
	struct store_place place;
	struct vote_store *store = NULL;
	struct store_message message;

	if (!move(uv_fs_read, FROM_WORKER, &place, sizeof place))
		return;
	while (receive(&message)) {
		const bool has_written = message.what == ACT_WRITE;

		serve(&place, &store, &message);
		if (!move(uv_fs_write, TO_WORKER, &message, MESSAGE_HEAD_BYTES + message.length))
			break;
		/* Also after a write that failed, perhaps for want of room. */
		if (has_written && store != NULL)
			store->kind->sweep(store);
	}
	if (store != NULL)
		store->kind->close(store);
}
