/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Loads libcurl's symbols from a table.
 */
#include "daemon/platform/linux/tls/libcurl.h"

#include "daemon/platform/library.h"

enum code libcurl_load(struct libcurl *curl, struct error *error)
{
	static const char *const files[] = {"libcurl.so.4", "libcurl-gnutls.so.4"};
	const struct library_function functions[] = {
	    {"curl_easy_init", &curl->init},       {"curl_easy_setopt", &curl->set},
	    {"curl_easy_perform", &curl->perform}, {"curl_easy_getinfo", &curl->get},
	    {"curl_easy_cleanup", &curl->cleanup}, {"curl_easy_strerror", &curl->explain},
	    {"curl_slist_append", &curl->append},  {"curl_slist_free_all", &curl->free_list},
	    {"curl_getdate", &curl->date},         {"curl_easy_reset", &curl->reset},
	};

	if (library_load(files, sizeof files / sizeof files[0], functions,
	                 sizeof functions / sizeof functions[0]))
		return CODE_OK;
	return error_set(error, CODE_UNSUPPORTED,
	                 "libcurl is missing on this host: install libcurl4");
}

enum code libcurl_fail(const struct libcurl *curl, CURLcode code, const char *details,
                       struct error *error)
{
	const enum code ours = code == CURLE_OPERATION_TIMEDOUT ? CODE_TIMEOUT
	                       : code == CURLE_OUT_OF_MEMORY    ? CODE_UNSUPPORTED
	                                                        : CODE_SYSTEM;

	return error_set(error, ours, "%s", *details == '\0' ? curl->explain(code) : details);
}
