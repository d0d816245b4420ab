/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The file holds the digest and nothing else. A key that was revoked gains nothing by it: all that
 * the key signs from then on has another digest. To put the same bytes back later is to put back a
 * backup, which takes no key, and which passive.c notices by the version.
 *
 * Nothing waits for the file. If it is missing, damaged or behind, fewer votes are believed.
 */
#include "daemon/witness/verified.h"

#include <sodium.h>
#include <stdlib.h>
#include <string.h>

#include "daemon/io/file.h"

enum {
	DIGEST_BYTES = 32,
	/* Between two writes. Votes that are being renewed are soon replaced: spare the disk. */
	AT_REST_MS = 1000,
	RENEWED_MS = 60 * 1000,
};

struct verified {
	uint8_t digest[DIGEST_BYTES]; /* all zero: none */
	uint8_t kept[DIGEST_BYTES];   /* on disk, or on its way there */
	struct instant kept_at;
	char path[FILE_PATH_BYTES];
	uv_loop_t *loop;
	struct log *log;
	uv_work_t work;
	bool is_writing, is_closed, has_failed;
	struct error error; /* of the write */
};

struct verified *verified_open(const char *state_dir, uv_loop_t *loop, struct log *log)
{
	struct verified *made = calloc(1, sizeof *made);
	size_t length = 0;

	if (made == NULL)
		return NULL;
	made->loop = loop;
	made->log = log;
	made->kept_at = INSTANT_PAST;
	made->work.data = made;
	if (file_path(made->path, state_dir, "witness-verified", NULL) == CODE_OK &&
	    file_read_own(made->path, made->kept, DIGEST_BYTES, &length, NULL) == CODE_OK)
		memcpy(made->digest, made->kept, DIGEST_BYTES);
	return made;
}

enum code verified_unseal(struct verified *verified, const struct config *config, uint8_t witness,
                          const struct store_message *value, struct witness_votes *votes,
                          bool *needs_seal, struct error *error)
{
	uint8_t digest[DIGEST_BYTES];
	const enum code code =
	    witness_unseal(config, witness, value->bytes, value->length, votes, error);

	(void)crypto_generichash(digest, sizeof digest, value->bytes, value->length, NULL, 0);
	if (code == CODE_OK)
		memcpy(verified->digest, digest, sizeof digest);
	*needs_seal = code != CODE_OK && memcmp(digest, verified->digest, sizeof digest) == 0 &&
	              witness_read_unverified(config, witness, value->bytes, value->length, votes);
	return *needs_seal ? CODE_OK : code;
}

static void write_file(uv_work_t *work)
{
	struct verified *verified = work->data;

	verified->error.code =
	    file_replace(verified->path, verified->kept, DIGEST_BYTES, &verified->error);
}

static void written(uv_work_t *work, int status)
{
	struct verified *verified = work->data;
	const bool has_failed = verified->error.code != CODE_OK;

	(void)status; /* it is never cancelled */
	verified->is_writing = false;
	if (verified->is_closed) {
		free(verified);
		return;
	}
	if (has_failed && !verified->has_failed)
		log_write(verified->log, LEVEL_WARNING, "witness: %s", verified->error.text);
	verified->has_failed = has_failed;
}

void verified_keep(struct verified *verified, bool is_at_rest, struct instant now)
{
	const struct span pause = span_ms(is_at_rest ? AT_REST_MS : RENEWED_MS);
	const bool is_behind =
	    verified->has_failed || memcmp(verified->kept, verified->digest, DIGEST_BYTES) != 0;

	if (!is_behind || verified->is_writing ||
	    instant_before(now, instant_plus(verified->kept_at, pause)))
		return;
	memcpy(verified->kept, verified->digest, DIGEST_BYTES);
	verified->kept_at = now;
	verified->is_writing = true;
	(void)uv_queue_work(verified->loop, &verified->work, write_file, written);
}

void verified_close(struct verified *verified)
{
	if (verified != NULL && verified->is_writing)
		verified->is_closed = true;
	else
		free(verified);
}
