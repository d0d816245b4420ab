/* SPDX-License-Identifier: Apache-2.0 */
/*
 * HTTP through one libcurl handle, which keeps its connections. Every option is set for each
 * request, so none is left over from the last.
 */
#include "daemon/platform/http.h"

#include <stdlib.h>

#include "daemon/platform/linux/tls/http_tag.h"
#include "daemon/platform/linux/tls/libcurl.h"

struct http {
	struct http_settings settings;
	struct libcurl libcurl;
	CURL *curl; /* owned */
};

struct reply {
	struct http_response *response;
	bool has_enough;
};

/* Receives a piece of the response body. libcurl stops when this returns less than it was given. */
static size_t on_body(char *bytes, size_t size, size_t count, void *context)
{
	struct reply *reply = context;

	reply->has_enough = !reply->response->take(reply->response->context, bytes, size * count);
	return reply->has_enough ? 0 : size * count;
}

static size_t on_header(char *line, size_t size, size_t count, void *context)
{
	const struct reply *reply = context;

	(void)http_tag_read(line, size * count, reply->response->tag);
	return size * count;
}

static void set_file(const struct http *http, CURLoption option, const char *path)
{
	if (path != NULL && path[0] != '\0')
		(void)http->libcurl.set(http->curl, option, path);
}

/* Sets the libcurl options that are the same for all requests. */
static void prepare(const struct http *http)
{
	const struct http_settings *settings = &http->settings;
	const struct libcurl *libcurl = &http->libcurl;
	CURL *curl = http->curl;

	/* libcurl repeats a request if a kept connection turns out to be closed, but version 7.88
	 * counts its limit of five repeats per handle. A reset clears the count and keeps the
	 * connections. */
	libcurl->reset(curl);
	(void)libcurl->set(curl, CURLOPT_USERAGENT, "failoverd");
	(void)libcurl->set(curl, CURLOPT_PROXY, "");
	(void)libcurl->set(curl, CURLOPT_TIMEOUT_MS, (long)(settings->limit.ns / 1000000));
	(void)libcurl->set(curl, CURLOPT_WRITEFUNCTION, on_body);
	(void)libcurl->set(curl, CURLOPT_HEADERFUNCTION, on_header);
	set_file(http, CURLOPT_CAINFO, settings->ca);
	set_file(http, CURLOPT_SSLCERT, settings->certificate);
	set_file(http, CURLOPT_SSLKEY, settings->private_key);
	if (settings->accepts_any_server) {
		(void)libcurl->set(curl, CURLOPT_SSL_VERIFYPEER, 0L);
		(void)libcurl->set(curl, CURLOPT_SSL_VERIFYHOST, 0L);
	}
	/* A witness gains nothing from HTTP/2, but a probed server may speak nothing else. */
	if (!settings->is_of_probe)
		(void)libcurl->set(curl, CURLOPT_HTTP_VERSION, (long)CURL_HTTP_VERSION_1_1);
	else if (settings->ca != NULL)
		(void)libcurl->set(curl, CURLOPT_CAPATH, NULL);
}

enum code http_open(struct http **http, const struct http_settings *settings, struct error *error)
{
	struct http *made = calloc(1, sizeof *made);

	if (made == NULL)
		return error_set(error, CODE_UNSUPPORTED, "out of memory");
	made->settings = *settings;
	enum code code = libcurl_load(&made->libcurl, error);
	if (code == CODE_OK && (made->curl = made->libcurl.init()) == NULL)
		code = error_set(error, CODE_UNSUPPORTED, "out of memory");
	if (code != CODE_OK) {
		http_close(made);
		return code;
	}
	*http = made;
	return CODE_OK;
}

void http_close(struct http *http)
{
	if (http == NULL)
		return;
	if (http->curl != NULL)
		http->libcurl.cleanup(http->curl);
	free(http);
}

/* Sets the body, method and URL. The method is set after the body, because setting a body changes
 * the method. */
static void set_request(const struct http *http, const struct http_request *request)
{
	const struct libcurl *libcurl = &http->libcurl;
	CURL *curl = http->curl;

	if (request->body == NULL) {
		(void)libcurl->set(curl, CURLOPT_HTTPGET, 1L);
	} else {
		(void)libcurl->set(curl, CURLOPT_POSTFIELDSIZE, (long)request->length);
		(void)libcurl->set(curl, CURLOPT_POSTFIELDS, request->body);
	}
	(void)libcurl->set(curl, CURLOPT_CUSTOMREQUEST, request->method);
	(void)libcurl->set(curl, CURLOPT_URL, request->url);
}

/* Returns the request's headers as a libcurl list, or NULL if there are none. Clears *fits if
 * memory runs out. */
static struct curl_slist *make_headers(const struct http *http, const struct http_request *request,
                                       bool *fits)
{
	struct curl_slist *list = NULL;

	*fits = true;
	for (int i = 0; i < HTTP_HEADERS_MAX && request->headers[i] != NULL && *fits; i++) {
		struct curl_slist *longer = http->libcurl.append(list, request->headers[i]);

		*fits = longer != NULL;
		list = *fits ? longer : list;
	}
	return list;
}

static enum code perform(const struct http *http, struct reply *reply, struct error *error)
{
	const struct libcurl *libcurl = &http->libcurl;
	char details[CURL_ERROR_SIZE] = "";
	long status = 0;

	(void)libcurl->set(http->curl, CURLOPT_ERRORBUFFER, details);
	const CURLcode result = libcurl->perform(http->curl);
	(void)libcurl->set(http->curl, CURLOPT_ERRORBUFFER, NULL);
	(void)libcurl->get(http->curl, CURLINFO_RESPONSE_CODE, &status);
	reply->response->status = (unsigned)status;
	reply->response->is_untrusted = result == CURLE_PEER_FAILED_VERIFICATION;
	if (result == CURLE_SSL_CACERT_BADFILE && http->settings.is_of_probe)
		return error_set(error, CODE_UNSUPPORTED, "%s", details);
	return result == CURLE_OK || reply->has_enough
	           ? CODE_OK
	           : libcurl_fail(libcurl, result, details, error);
}

enum code http_ask(struct http *http, const struct http_request *request,
                   struct http_response *response, struct error *error)
{
	struct reply reply = {.response = response};
	bool fits;

	prepare(http);
	response->status = 0;
	response->tag[0] = '\0';
	struct curl_slist *headers = make_headers(http, request, &fits);
	set_request(http, request);
	(void)http->libcurl.set(http->curl, CURLOPT_HTTPHEADER, headers);
	(void)http->libcurl.set(http->curl, CURLOPT_WRITEDATA, &reply);
	(void)http->libcurl.set(http->curl, CURLOPT_HEADERDATA, &reply);
	const enum code code = fits ? perform(http, &reply, error)
	                            : error_set(error, CODE_UNSUPPORTED, "out of memory");
	(void)http->libcurl.set(http->curl, CURLOPT_HTTPHEADER, NULL);
	http->libcurl.free_list(headers);
	return code;
}
