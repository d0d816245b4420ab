/* SPDX-License-Identifier: Apache-2.0 */
/*
 * One line for each thing that can have become of the state.
 */
#include "daemon/state/recall.h"

#include <inttypes.h>
#include <uv.h>

#include "daemon/io/file.h"
#include "daemon/io/log.h"
#include "daemon/state/store.h"

enum code recall_state(const struct recall *recall, struct durable *durable, bool *remembered,
                       struct error *error)
{
	enum store_origin origin = STORE_NONE;
	struct error why;
	enum code code =
	    store_load(recall->directory, &recall->owner, durable, &origin, &why, error);

	if (code != CODE_OK)
		return code;
	*remembered = origin == STORE_FOUND || origin == STORE_SALVAGED;
	if (why.code == CODE_DAMAGED)
		store_set_aside(recall->directory);
	switch (origin) {
	case STORE_FOUND:
		log_write(recall->log, LEVEL_DEBUG, "%sstate: read, incarnation %" PRIu32,
		          recall->head, durable->incarnation);
		break;
	case STORE_SALVAGED:
		log_write(recall->log, LEVEL_ERROR,
		          "%sstate: %s; the previous generation serves only as a lower bound: this "
		          "member votes again when it has recovered its state from the others",
		          recall->head, why.text);
		break;
	case STORE_LOST:
		log_write(recall->log, LEVEL_ERROR,
		          "%sstate: %s; it cannot be used: this member starts without state, and "
		          "votes when it has recovered it from the others",
		          recall->head, why.text);
		break;
	case STORE_NONE:
		log_write(recall->log, LEVEL_INFO,
		          "%sstate: none in %s: this member starts without state", recall->head,
		          recall->directory);
		break;
	}
	return CODE_OK;
}

static const char JOIN[] = "join";

enum code recall_ask_to_join(const char *directory, struct error *error)
{
	char path[FILE_PATH_BYTES];
	enum code code = file_make_directory(directory, 0700, error);

	if (code == CODE_OK)
		code = file_path(path, directory, JOIN, error);
	if (code == CODE_OK)
		code = file_create(path, 0600, (const uint8_t *)"\n", 1, error);
	return code == CODE_EXISTS ? CODE_OK : code;
}

/* Whoever owns it, and whatever it is. */
bool recall_is_asked_to_join(const char *directory)
{
	char path[FILE_PATH_BYTES];
	uv_fs_t request;
	bool is_there;

	if (file_path(path, directory, JOIN, NULL) != CODE_OK)
		return false;
	is_there = uv_fs_lstat(NULL, &request, path, NULL) == 0;
	uv_fs_req_cleanup(&request);
	return is_there;
}

void recall_has_joined(const char *directory)
{
	char path[FILE_PATH_BYTES];

	if (file_path(path, directory, JOIN, NULL) == CODE_OK)
		file_remove(path);
}
