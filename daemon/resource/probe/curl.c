/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The built-in probes that need libcurl: HTTP and TLS.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "daemon/http/libcurl.h"
#include "daemon/resource/probe/builtin.h"

enum {
	BODY_BYTES = 1024 * 1024, /* of an answer; the rest is not read */
	DAY_S = 24 * 3600,
	URL_BYTES = PROBE_HOST_BYTES + 32,
};

enum code probe_ask_is_possible(struct error *error)
{
	struct libcurl api;
	return libcurl_load(&api, error);
}

/* --- http */

struct reply {
	const char *match;
	bool is_found;
	size_t length;
	char *body; /* BODY_BYTES */
};

/* Whether it is in what came last, or began before that. */
static bool is_in_end(const struct reply *reply, size_t added)
{
	const size_t length = strlen(reply->match);
	size_t at = reply->length - added;
	for (at = at < length ? 0 : at - length + 1; at + length <= reply->length; at++)
		if (memcmp(reply->body + at, reply->match, length) == 0)
			return true;
	return false;
}

/* Less than was given: libcurl stops there. */
static size_t on_body(char *bytes, size_t size, size_t count, void *context)
{
	struct reply *reply = context;
	const size_t room = BODY_BYTES - reply->length;
	const size_t added = size * count < room ? size * count : room;
	memcpy(reply->body + reply->length, bytes, added);
	reply->length += added;
	reply->is_found = reply->match != NULL && is_in_end(reply, added);
	return reply->is_found ? 0 : added;
}

static enum code judge(const struct probe_question *question, const struct reply *reply,
                       long status, struct error *error)
{
	if (question->status != 0 && status != (long)question->status)
		return error_set(error, CODE_INVALID, "status %ld, not %u", status,
		                 question->status);
	if (question->status == 0 && (status < 200 || status > 399))
		return error_set(error, CODE_INVALID, "status %ld", status);
	if (question->match != NULL && !reply->is_found)
		return error_set(error, CODE_INVALID, "status %ld without the expected text",
		                 status);
	return CODE_OK;
}

/* Options common to both probes. Certificates are not verified unless the probe is about them: the
 * server is usually local, under a name that no certificate has. */
static void prepare(const struct libcurl *api, CURL *curl, const char *url, char *details)
{
	*details = '\0';
	(void)api->set(curl, CURLOPT_URL, url);
	(void)api->set(curl, CURLOPT_ERRORBUFFER, details);
	(void)api->set(curl, CURLOPT_PROXY, "");
	(void)api->set(curl, CURLOPT_SSL_VERIFYPEER, 0L);
	(void)api->set(curl, CURLOPT_SSL_VERIFYHOST, 0L);
}

enum code probe_ask_http(const struct probe_question *question, struct error *error)
{
	struct libcurl api;
	char details[CURL_ERROR_SIZE];
	struct reply reply = {.match = question->match, .body = malloc(BODY_BYTES)};
	long status = 0;
	enum code code = libcurl_load(&api, error);
	CURL *curl = code == CODE_OK ? api.init() : NULL;
	if (code == CODE_OK && (curl == NULL || reply.body == NULL))
		code = error_set(error, CODE_SYSTEM, "out of memory");
	if (code == CODE_OK) {
		prepare(&api, curl, question->url, details);
		(void)api.set(curl, CURLOPT_USERAGENT, "failoverd");
		(void)api.set(curl, CURLOPT_WRITEFUNCTION, on_body);
		(void)api.set(curl, CURLOPT_WRITEDATA, &reply);
		const CURLcode result = api.perform(curl);
		(void)api.get(curl, CURLINFO_RESPONSE_CODE, &status);
		const bool is_enough = reply.is_found || reply.length == BODY_BYTES;
		code = result == CURLE_OK || is_enough ? judge(question, &reply, status, error)
		                                       : libcurl_fail(&api, result, details, error);
	}
	if (curl != NULL)
		api.cleanup(curl);
	free(reply.body);
	return code;
}

/* --- tls */

/* -1: the certificate has no such field. */
static time_t date_of(const struct libcurl *api, const struct curl_certinfo *chain,
                      const char *name)
{
	const size_t length = strlen(name);
	const struct curl_slist *line = chain->num_of_certs > 0 ? chain->certinfo[0] : NULL;
	for (; line != NULL; line = line->next)
		if (strncmp(line->data, name, length) == 0)
			return api->date(line->data + length, NULL);
	return -1;
}

static enum code judge_dates(const struct libcurl *api, const struct probe_question *question,
                             CURL *curl, struct error *error)
{
	const struct curl_certinfo *chain = NULL;
	const time_t now = time(NULL);
	if (api->get(curl, CURLINFO_CERTINFO, &chain) != CURLE_OK || chain == NULL)
		return error_set(error, CODE_UNSUPPORTED, "libcurl returned no certificate");
	const time_t begin = date_of(api, chain, "Start date:");
	const time_t end = date_of(api, chain, "Expire date:");
	if (begin == -1 || end == -1)
		return error_set(error, CODE_UNSUPPORTED, "libcurl returned no certificate");
	if (begin > now)
		return error_set(error, CODE_INVALID, "the certificate is not valid yet");
	if (end <= now)
		return error_set(error, CODE_INVALID, "the certificate expired %lld days ago",
		                 (long long)(now - end) / DAY_S);
	if (end - now < (time_t)question->days * DAY_S)
		return error_set(error, CODE_INVALID,
		                 "the certificate expires in %lld days, not in %u or more",
		                 (long long)(end - now) / DAY_S, question->days);
	return CODE_OK;
}

/* The server is asked for the certificate of `name`, wherever that name leads. */
enum code probe_ask_tls(const struct probe_question *question, struct error *error)
{
	struct libcurl api;
	char details[CURL_ERROR_SIZE], url[URL_BYTES + 8], place[URL_BYTES];
	const bool has_brackets = strchr(question->host, ':') != NULL;
	const char *open = has_brackets ? "[" : "", *close = has_brackets ? "]" : "";
	(void)snprintf(place, sizeof place, "::%s%s%s:%u", open, question->host, close,
	               question->port);
	(void)snprintf(url, sizeof url, "https://%s", place + 2);
	if (question->name != NULL)
		(void)snprintf(url, sizeof url, "https://%s:%u", question->name, question->port);
	enum code code = libcurl_load(&api, error);
	if (code != CODE_OK)
		return code;
	CURL *curl = api.init();
	struct curl_slist *places = api.append(NULL, place);
	if (curl == NULL || places == NULL)
		return error_set(error, CODE_SYSTEM, "out of memory");
	prepare(&api, curl, url, details);
	(void)api.set(curl, CURLOPT_CONNECT_TO, places);
	(void)api.set(curl, CURLOPT_CONNECT_ONLY, 1L);
	(void)api.set(curl, CURLOPT_CERTINFO, 1L);
	(void)api.set(curl, CURLOPT_SSL_VERIFYHOST, question->name != NULL ? 2L : 0L);
	const CURLcode result = api.perform(curl);
	code = result == CURLE_OK ? judge_dates(&api, question, curl, error)
	                          : libcurl_fail(&api, result, details, error);
	api.cleanup(curl);
	api.free_list(places);
	return code;
}
