/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Reads the certificate of a TLS server with libcurl, which stops after the handshake.
 */
#include "daemon/platform/http.h"

#include <stdio.h>
#include <string.h>

#include "daemon/platform/linux/tls/libcurl.h"

enum { PLACE_BYTES = 300 }; /* room for a DNS name with a port */

/* Returns the named date of the server's certificate, or -1 if the certificate has no such
 * field. */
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

static enum code shake_hands(const struct libcurl *api, CURL *curl, struct validity *validity,
                             struct error *error)
{
	char details[CURL_ERROR_SIZE] = "";
	const struct curl_certinfo *chain = NULL;

	(void)api->set(curl, CURLOPT_PROXY, "");
	(void)api->set(curl, CURLOPT_CONNECT_ONLY, 1L);
	(void)api->set(curl, CURLOPT_CERTINFO, 1L);
	(void)api->set(curl, CURLOPT_ERRORBUFFER, details);
	const CURLcode result = api->perform(curl);
	(void)api->set(curl, CURLOPT_ERRORBUFFER, NULL);
	if (result == CURLE_PEER_FAILED_VERIFICATION || result == CURLE_SSL_CACERT_BADFILE)
		return error_set(
		    error, result == CURLE_SSL_CACERT_BADFILE ? CODE_UNSUPPORTED : CODE_DENIED,
		    "%s", details[0] != '\0' ? details : api->explain(result));
	if (result != CURLE_OK)
		return libcurl_fail(api, result, details, error);
	if (api->get(curl, CURLINFO_CERTINFO, &chain) != CURLE_OK || chain == NULL ||
	    (validity->begin_s = date_of(api, chain, "Start date:")) == -1 ||
	    (validity->end_s = date_of(api, chain, "Expire date:")) == -1)
		return error_set(error, CODE_UNSUPPORTED,
		                 "libcurl did not return the server's certificate, so its dates "
		                 "cannot be checked");
	return CODE_OK;
}

static void set_trust(const struct libcurl *api, CURL *curl, const struct tls_server *server)
{
	(void)api->set(curl, CURLOPT_SSL_VERIFYPEER, server->is_verified ? 1L : 0L);
	(void)api->set(curl, CURLOPT_SSL_VERIFYHOST,
	               server->is_verified || server->name != NULL ? 2L : 0L);
	if (!server->is_verified || server->ca == NULL)
		return;
	(void)api->set(curl, CURLOPT_CAINFO, server->ca);
	(void)api->set(curl, CURLOPT_CAPATH, NULL);
}

enum code tls_read_validity(const struct tls_server *server, struct validity *validity,
                            struct error *error)
{
	const char *host = server->host, *name = server->name;
	const uint16_t port = server->port;
	struct libcurl api;
	char url[PLACE_BYTES + 8], place[PLACE_BYTES];
	const bool has_brackets = strchr(host, ':') != NULL;
	enum code code = libcurl_load(&api, error);

	if (code != CODE_OK)
		return code;
	(void)snprintf(place, sizeof place, "::%s%s%s:%u", has_brackets ? "[" : "", host,
	               has_brackets ? "]" : "", port);
	if (name == NULL)
		(void)snprintf(url, sizeof url, "https://%s", place + 2);
	else
		(void)snprintf(url, sizeof url, "https://%s:%u", name, port);
	CURL *curl = api.init();
	struct curl_slist *places = api.append(NULL, place);
	if (curl == NULL || places == NULL) {
		code = error_set(error, CODE_UNSUPPORTED, "out of memory");
	} else {
		(void)api.set(curl, CURLOPT_URL, url);
		(void)api.set(curl, CURLOPT_CONNECT_TO, places);
		set_trust(&api, curl, server);
		code = shake_hands(&api, curl, validity, error);
	}
	api.cleanup(curl);
	api.free_list(places);
	return code;
}
