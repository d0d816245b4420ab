/* SPDX-License-Identifier: Apache-2.0 */
/*
 * An S3-compatible object store as a vote store; it must support conditional PUT. The votes are the
 * object "votes" below the URL.
 *
 * A write is one PUT, on the condition that the object still has the entity tag that was read. The
 * tag depends on the content, and no content is ever written twice. The store answers 412 if the
 * condition failed, and 409 or 404 after a concurrent write or deletion; then nothing was written.
 * After any other answer, or none, the outcome is unknown.
 *
 * A refusal that leaves the object unchanged is no lost race, and the write is repeated once, on
 * the same condition. After 412 the tag is sent in its other form, because Ceph matches it only
 * without quotes. That is not valid HTTP, and another store might ignore it; so a store must first
 * refuse a false condition of that form.
 */
#include "daemon/vote_store/vote_store.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "config/xml.h"
#include "daemon/base/wall_clock.h"
#include "daemon/vote_store/cell_store.h"
#include "daemon/vote_store/s3_signature.h"

static const char default_region[] = "us-east-1";

enum {
	URL_BYTES = CONFIG_URL_BYTES + 32,
	CONDITION_BYTES = CELL_TAG_BYTES + 32,
	REASON_BYTES = 64,
	/* The HTTP status codes with which the store answers. */
	STATUS_DONE = 200,
	STATUS_DELETED = 204,
	STATUS_NONE = 404,
	STATUS_CONFLICT = 409,
	STATUS_CHANGED = 412,
	STATUS_FAILED = 500,
};
static_assert((int)HTTP_TAG_BYTES == (int)CELL_TAG_BYTES,
              "an HTTP ETag and a stored tag must have the same size");

struct s3 {
	struct cell_store base;
	char url[URL_BYTES];       /* the URL of the votes object */
	char probe_url[URL_BYTES]; /* the URL of an object that does not exist */
	bool omits_quotes;
};

/* Extracts the store's error code, such as "AccessDenied", or "" if there is none. */
static void read_reason(const char *xml, char reason[REASON_BYTES])
{
	static const char letters[] = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";
	struct xml_piece rest = {xml, xml + strlen(xml)}, tag;

	while (xml_next_tag(&rest, &tag) && !xml_equals(xml_name(tag), "Code"))
		continue;
	(void)snprintf(reason, REASON_BYTES, "%.*s", (int)strspn(rest.at, letters), rest.at);
}

static enum code fail(const struct s3 *s3, struct error *error)
{
	const struct http_answer *answer = &s3->base.answer;
	char reason[REASON_BYTES];

	read_reason(answer->body, reason);
	return error_set(error, answer->status / 100 == 4 ? CODE_DENIED : CODE_SYSTEM,
	                 "HTTP status %u: %s", answer->status, reason);
}

/* Sends a signed request. It has no body if `cell` is NULL, and no condition header if `condition`
 * is NULL. */
static enum code ask(struct s3 *s3, const char *method, const char *url, const struct cell *cell,
                     const char *condition, struct error *error)
{
	const struct config_store *at = &s3->base.store.place.at;
	const struct s3_signer signer = {at->login, s3->base.password,
	                                 at->region[0] == '\0' ? default_region : at->region};
	struct s3_signature signature;
	const struct http_request request = {
	    .method = method,
	    .url = url,
	    .headers = {signature.headers[0], signature.headers[1], signature.headers[2],
	                signature.headers[3], "Content-Type: application/octet-stream", condition},
	    .body = cell == NULL ? NULL : cell->bytes,
	    .length = cell == NULL ? 0 : cell->length,
	};

	s3_sign(&signer, &request, wall_clock_ms(), &signature);
	return cell_store_ask(&s3->base, &request, error);
}

/* Returns whether the answer says that the object is missing. The status alone does not show that,
 * as a missing bucket also gives 404. */
static bool is_absent(const struct s3 *s3)
{
	return s3->base.answer.status == STATUS_NONE &&
	       strstr(s3->base.answer.body, "<Code>NoSuchKey<") != NULL;
}

static enum code get(struct cell_store *base, struct error *error)
{
	struct s3 *s3 = (struct s3 *)base;
	const struct http_answer *answer = &base->answer;
	const enum code code = ask(s3, "GET", s3->url, NULL, NULL, error);

	if (code != CODE_OK)
		return code;
	if (is_absent(s3)) {
		base->cell.tag[0] = '\0';
		return CODE_OK;
	}
	if (answer->status != STATUS_DONE)
		return fail(s3, error);
	if (answer->tag[0] == '\0' || answer->length > CELL_BYTES)
		return error_set(
		    error, CODE_DAMAGED,
		    "the witness's S3 object has no ETag, or is too large to be a witness's vote");
	memcpy(base->cell.tag, answer->tag, sizeof base->cell.tag);
	memcpy(base->cell.bytes, answer->body, answer->length + 1);
	base->cell.length = answer->length;
	return CODE_OK;
}

static void write_condition(const struct s3 *s3, char condition[CONDITION_BYTES])
{
	const char *tag = s3->base.cell.tag;
	const int length = (int)strlen(tag);

	if (length == 0)
		(void)snprintf(condition, CONDITION_BYTES, "If-None-Match: *");
	else if (s3->omits_quotes && length > 2 && tag[0] == '"' && tag[length - 1] == '"')
		(void)snprintf(condition, CONDITION_BYTES, "If-Match: %.*s", length - 2, tag + 1);
	else
		(void)snprintf(condition, CONDITION_BYTES, "If-Match: %s", tag);
}

/* Sends the PUT, and repeats it once after status 500, which Ceph gives to the loser of a close
 * race. That status leaves the outcome unknown, but a repeat may get a clear answer, and is safe
 * because the condition holds at most once. */
static enum code send_put(struct s3 *s3, struct error *error)
{
	const struct cell_store *base = &s3->base;
	char condition[CONDITION_BYTES];

	write_condition(s3, condition);
	for (bool is_repeat = false;; is_repeat = true) {
		const enum code code = ask(s3, "PUT", s3->url, &base->next, condition, error);

		if (code != CODE_OK || base->answer.status != STATUS_FAILED || is_repeat)
			return code;
	}
}

/* Writes the next cell conditionally. Sets *refusal to the HTTP status if the write was refused
 * although the object is unchanged, and otherwise to 0. */
static enum code put(struct s3 *s3, unsigned *refusal, struct error *error)
{
	struct cell_store *base = &s3->base;
	char known[CELL_TAG_BYTES];

	*refusal = 0;
	enum code code = send_put(s3, error);
	if (code != CODE_OK)
		return code;
	const unsigned status = base->answer.status;
	if (status == STATUS_DONE && base->answer.tag[0] != '\0') {
		base->cell = base->next;
		memcpy(base->cell.tag, base->answer.tag, sizeof base->cell.tag);
		return CODE_OK;
	}
	if (status == STATUS_DONE)
		return get(base, error);
	if (status != STATUS_CHANGED && status != STATUS_CONFLICT && !is_absent(s3))
		return fail(s3, error);
	memcpy(known, base->cell.tag, sizeof known);
	code = get(base, error);
	if (code == CODE_OK && strcmp(known, base->cell.tag) == 0)
		*refusal = status;
	return code;
}

/* Switches between quoted and unquoted tags, after a probe has shown that the store honors the
 * unquoted form. The probe goes to another object, so a store that ignores the condition harms no
 * vote. */
static enum code switch_tag_form(struct s3 *s3, struct error *error)
{
	const struct http_answer *answer = &s3->base.answer;

	if (s3->omits_quotes) {
		s3->omits_quotes = false;
		return CODE_OK;
	}
	const enum code code = ask(s3, "PUT", s3->probe_url, &s3->base.next, "If-Match: 0", error);
	if (code != CODE_OK)
		return code;
	if (answer->status == STATUS_DONE)
		return ask(s3, "DELETE", s3->probe_url, NULL, NULL, error);
	s3->omits_quotes = answer->status == STATUS_CHANGED || is_absent(s3);
	return CODE_OK;
}

static enum code replace(struct cell_store *base, struct error *error)
{
	struct s3 *s3 = (struct s3 *)base;
	unsigned refusal;
	enum code code = put(s3, &refusal, error);

	if (refusal == STATUS_CHANGED && base->cell.tag[0] != '\0')
		code = switch_tag_form(s3, error);
	if (code == CODE_OK && refusal != 0)
		code = put(s3, &refusal, error);
	if (code != CODE_OK || refusal == 0)
		return code;
	return error_set(error, CODE_DENIED,
	                 "HTTP status %u: the S3 store refuses a write whose condition holds: that "
	                 "is safe, but the witness cannot vote; if this lasts, use another store",
	                 refusal);
}

static enum code remove_object(struct cell_store *base, struct error *error)
{
	struct s3 *s3 = (struct s3 *)base;
	const enum code code = ask(s3, "DELETE", s3->url, NULL, NULL, error);

	if (code != CODE_OK)
		return code;
	if (base->answer.status != STATUS_DELETED && base->answer.status != STATUS_DONE &&
	    !is_absent(s3))
		return fail(s3, error);
	base->cell.tag[0] = '\0';
	return CODE_OK;
}

enum code s3_open(struct vote_store **store, const struct store_place *place, struct error *error)
{
	static const struct cell_server server = {
	    .get = get, .replace = replace, .remove = remove_object, .unused_tag = "\"0\""};
	struct s3 *made = calloc(1, sizeof *made);

	if (made == NULL)
		return error_set(error, CODE_SYSTEM, "out of memory");
	const enum code code = cell_store_open(&made->base, place, &server, error);
	if (code != CODE_OK) {
		free(made);
		return code;
	}
	(void)snprintf(made->url, sizeof made->url, "%s/%s", place->at.urls[0], made->base.name);
	(void)snprintf(made->probe_url, sizeof made->probe_url, "%s/probe", place->at.urls[0]);
	*store = &made->base.store;
	return CODE_OK;
}
