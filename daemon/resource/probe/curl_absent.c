/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Replaces curl.c in builds without the headers of libcurl.
 */
#include "daemon/resource/probe/builtin.h"

enum code probe_ask_is_possible(struct error *error)
{
	return error_set(error, CODE_UNSUPPORTED, "this program was built without libcurl");
}

enum code probe_ask_http(const struct probe_question *question, struct error *error)
{
	(void)question;
	return probe_ask_is_possible(error);
}

enum code probe_ask_tls(const struct probe_question *question, struct error *error)
{
	(void)question;
	return probe_ask_is_possible(error);
}
