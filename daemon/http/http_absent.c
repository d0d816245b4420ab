/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Replaces http.c in a build without libcurl's headers.
 */
#include "daemon/http/http.h"

enum code http_open(struct http **http, const struct http_settings *settings, struct error *error)
{
	(void)http;
	(void)settings;
	return error_set(error, CODE_UNSUPPORTED, "this program was built without libcurl");
}

void http_close(struct http *http)
{
	(void)http;
}

enum code http_ask(struct http *http, const struct http_request *request,
                   struct http_answer *answer, struct error *error)
{
	(void)request;
	(void)answer;
	return http_open(&http, NULL, error);
}
