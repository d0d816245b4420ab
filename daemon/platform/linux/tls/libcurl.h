/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The functions of libcurl-easy(3) that this program uses. They are loaded on demand, so the daemon
 * neither needs libcurl nor pays for its dependencies. Only for files that are compiled with its
 * headers.
 */
#pragma once

#include <curl/curl.h>
#include <time.h>

#include "proto/base/error.h"

struct libcurl {
	CURL *(*init)(void);
	CURLcode (*set)(CURL *handle, CURLoption option, ...);
	CURLcode (*perform)(CURL *handle);
	CURLcode (*get)(CURL *handle, CURLINFO info, ...);
	void (*reset)(CURL *handle);
	void (*cleanup)(CURL *handle);
	const char *(*explain)(CURLcode code);
	struct curl_slist *(*append)(struct curl_slist *list, const char *text);
	void (*free_list)(struct curl_slist *list);
	time_t (*date)(const char *text, const time_t *unused);
};

/* Loads libcurl, which stays loaded until this process exits. Returns CODE_UNSUPPORTED if this host
 * has no libcurl. */
enum code libcurl_load(struct libcurl *curl, struct error *error);
/* Sets *error to libcurl's `details` if there are any, and otherwise to the description of
 * `code`. */
enum code libcurl_fail(const struct libcurl *curl, CURLcode code, const char *details,
                       struct error *error);
