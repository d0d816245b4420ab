/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The stub for builds that are static or lack the headers of libcurl.
 */
#include "daemon/platform/http.h"

static enum code refuse(struct error *error)
{
	return error_set(error, CODE_UNSUPPORTED, "this program was built without libcurl");
}

enum code http_open(struct http **http, const struct http_settings *settings, struct error *error)
{
	(void)http, (void)settings;
	return refuse(error);
}

void http_close(struct http *http)
{
	(void)http;
}

enum code http_ask(struct http *http, const struct http_request *request,
                   struct http_response *response, struct error *error)
{
	(void)http, (void)request, (void)response;
	return refuse(error);
}

enum code tls_read_validity(const struct tls_server *server, struct validity *validity,
                            struct error *error)
{
	(void)server, (void)validity;
	return refuse(error);
}
