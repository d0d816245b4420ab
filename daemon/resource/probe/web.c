/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The built-in probes of web servers and their certificates: http and tls.
 */
#include <stdlib.h>
#include <string.h>
#include <uv.h>

#include "daemon/base/wall_clock.h"
#include "daemon/platform/http.h"
#include "daemon/resource/probe/builtin.h"

enum {
	BODY_BYTES = 1024 * 1024, /* how much of a response is read at most */
	DAY_S = 24 * 3600,
};

enum code probe_ask_is_possible(struct error *error)
{
	const struct http_settings settings = {.accepts_any_server = true};
	struct http *http = NULL;
	const enum code code = http_open(&http, &settings, error);

	http_close(http);
	return code;
}

/* --- whom to trust */

/* A trial bind would not do: hosts with virtual addresses often allow binding to any address. */
static bool has_address(const struct address *wanted)
{
	uv_interface_address_t *all = NULL;
	int count = 0;
	bool is_found = false;

	if (uv_interface_addresses(&all, &count) != 0)
		return false;
	for (int i = 0; i < count && !is_found; i++) {
		char text[ADDRESS_TEXT_BYTES];
		struct address address;

		is_found =
		    uv_ip_name((const struct sockaddr *)&all[i].address, text, sizeof text) == 0 &&
		    address_read(text, &address) && memcmp(&address, wanted, sizeof address) == 0;
	}
	uv_free_interface_addresses(all, count);
	return is_found;
}

/* A server on this host rarely has a certificate for the address that is probed, and needs none.
 * Other names than localhost are always verified, because their addresses come from the network. */
static bool needs_verification(const struct probe_question *question)
{
	struct address address;

	if (question->trusts_any || strcmp(question->host, "localhost") == 0)
		return false;
	return !address_read(question->host, &address) ||
	       !(address_is_loopback(&address) || has_address(&address));
}

/* The remedy comes first, because the status shows only the beginning of a long reason. */
static enum code refuse_server(struct error *error)
{
	error->code = CODE_DENIED;
	return error_wrap(error, "unverified certificate; set probe_ca, or `probe_verify = no`");
}

/* --- http */

struct reply {
	const char *match;
	bool is_found;
	size_t length;
	char *body; /* has room for BODY_BYTES */
};

/* Returns whether the expected text ends within the last `added` bytes of the body. */
static bool is_in_end(const struct reply *reply, size_t added)
{
	const size_t length = strlen(reply->match);
	size_t at = reply->length - added;
	for (at = at < length ? 0 : at - length + 1; at + length <= reply->length; at++)
		if (memcmp(reply->body + at, reply->match, length) == 0)
			return true;
	return false;
}

static bool take_body(void *context, const char *bytes, size_t length)
{
	struct reply *reply = context;
	const size_t room = BODY_BYTES - reply->length;
	const size_t added = length < room ? length : room;
	memcpy(reply->body + reply->length, bytes, added);
	reply->length += added;
	reply->is_found = reply->match != NULL && is_in_end(reply, added);
	return !reply->is_found && reply->length < BODY_BYTES;
}

static enum code judge(const struct probe_question *question, const struct reply *reply,
                       unsigned status, struct error *error)
{
	if (question->status != 0 && status != question->status)
		return error_set(error, CODE_INVALID, "HTTP status %u instead of the expected %u",
		                 status, question->status);
	if (question->status == 0 && (status < 200 || status > 399))
		return error_set(error, CODE_INVALID, "HTTP status %u", status);
	if (question->match != NULL && !reply->is_found)
		return error_set(error, CODE_INVALID, "HTTP status %u without the expected text",
		                 status);
	return CODE_OK;
}

enum code probe_ask_http(const struct probe_question *question, struct error *error)
{
	/* The daemon enforces the time limit. */
	const struct http_settings settings = {
	    .accepts_any_server = strncmp(question->url, "https:", strlen("https:")) != 0 ||
	                          !needs_verification(question),
	    .is_of_probe = true,
	    .ca = question->ca};
	const struct http_request request = {.method = "GET", .url = question->url};
	struct reply reply = {.match = question->match, .body = malloc(BODY_BYTES)};
	struct http_response response = {.take = take_body, .context = &reply};
	struct http *http = NULL;
	enum code code = reply.body == NULL ? error_set(error, CODE_UNSUPPORTED, "out of memory")
	                                    : http_open(&http, &settings, error);

	if (code != CODE_OK)
		code = error->code = CODE_UNSUPPORTED; /* such as a `ca` that cannot be read */
	else
		code = http_ask(http, &request, &response, error);
	if (code != CODE_OK && response.is_untrusted)
		code = refuse_server(error);
	if (code == CODE_OK)
		code = judge(question, &reply, response.status, error);
	http_close(http);
	free(reply.body);
	return code;
}

/* --- tls */

static enum code check_certificate(const struct probe_question *question, bool is_verified,
                                   struct error *error)
{
	const struct tls_server server = {question->host, question->port, question->name,
	                                  is_verified, question->ca};
	struct validity validity;
	const enum code code = tls_read_validity(&server, &validity, error);
	const int64_t now = wall_clock_s();

	if (code != CODE_OK)
		return code;
	if (validity.begin_s > now)
		return error_set(error, CODE_INVALID, "the certificate is not valid yet");
	if (validity.end_s <= now)
		return error_set(error, CODE_INVALID, "the certificate expired %lld days ago",
		                 (long long)(now - validity.end_s) / DAY_S);
	if (validity.end_s - now < (int64_t)question->days * DAY_S)
		return error_set(error, CODE_INVALID,
		                 "the certificate expires in %lld days; at least %u are required",
		                 (long long)(validity.end_s - now) / DAY_S, question->days);
	return CODE_OK;
}

/* A certificate that has expired or lacks the name in `cn` cannot be verified either. A second
 * handshake tells those faults from that of an unknown signer, which has another remedy. */
enum code probe_ask_tls(const struct probe_question *question, struct error *error)
{
	const bool is_verified = needs_verification(question);
	const enum code code = check_certificate(question, is_verified, error);

	if (code != CODE_DENIED)
		return code;
	struct error plain = *error;
	if (is_verified && check_certificate(question, false, &plain) == CODE_OK)
		return refuse_server(error);
	return error_set(error, plain.code == CODE_DENIED ? CODE_INVALID : plain.code, "%s",
	                 plain.text);
}
