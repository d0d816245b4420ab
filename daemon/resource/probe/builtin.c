/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The small built-in probes, and the table of all built-in probes.
 */
#include "daemon/resource/probe/builtin.h"

#include <stdio.h>
#include <uv.h>

#include "config/print.h"
#include "config/text.h"
#include "daemon/base/wall_clock.h"
#include "daemon/io/certificate.h"
#include "daemon/io/file.h"
#include "daemon/platform/ping.h"
#include "daemon/platform/process.h"

/* --- file */

static enum code probe_ask_file(const struct probe_question *question, struct error *error)
{
	uv_stat_t facts;
	const int failed = file_stat(question->path, &facts);
	const int64_t changed = (int64_t)facts.st_mtim.tv_sec;
	if (failed == UV_EACCES || failed == UV_EPERM || failed == UV_EBUSY ||
	    probe_is_local_shortage(failed))
		return error_set(error, CODE_UNSUPPORTED, "%s: %s", question->path,
		                 uv_strerror(failed));
	if (failed != 0)
		return error_set(error, CODE_NOT_FOUND, "%s", uv_strerror(failed));
	if (question->newer.ns == 0)
		return CODE_OK;
	const struct span since = {(wall_clock_s() - changed) * 1000000000};
	if (since.ns <= question->newer.ns)
		return CODE_OK;
	return error_set(error, CODE_INVALID,
	                 "the file is stale: last changed %s ago, more than %s",
	                 span_string(since).text, span_string(question->newer).text);
}

/* --- key */

static enum code probe_ask_key(const struct probe_question *question, struct error *error)
{
	platform_no_core_dumps();
	const enum code code = certificate_check_key(
	    question->certificate != NULL ? question->certificate : question->path, question->path,
	    error);
	/* Report CODE_SYSTEM as "cannot run". A file that is missing, unreadable or wrong has
	 * another error code, and fails the probe. */
	return code == CODE_SYSTEM ? (error->code = CODE_UNSUPPORTED) : code;
}

/* --- ping */

/* The ping timeout for a run by hand; the daemon's own timeout is usually shorter. */
enum { PING_LIMIT_S = 5 };

static enum code probe_ask_ping(const struct probe_question *question, struct error *error)
{
	char list[ERROR_TEXT_BYTES] = "", text[PING_TARGET_BYTES];
	const enum code code =
	    platform_ping(&question->targets, span_ms(PING_LIMIT_S * 1000), error);
	if (code != CODE_TIMEOUT)
		return code;
	for (unsigned i = 0; i < question->targets.count; i++) {
		ping_target_format(&question->targets.items[i], text);
		text_append_item(list, sizeof list, ", ", text);
	}
	return error_set(error, code, "no ping answer from %s within %ds", list, PING_LIMIT_S);
}

/* --- all */

enum code probe_ask(enum probe_kind kind, const struct probe_question *question,
                    struct error *error)
{
	static enum code (*const kinds[PROBE_KINDS])(const struct probe_question *question,
	                                             struct error *error) = {
	    [PROBE_TCP] = probe_ask_tcp, [PROBE_HTTP] = probe_ask_http,
	    [PROBE_TLS] = probe_ask_tls, [PROBE_FILE] = probe_ask_file,
	    [PROBE_KEY] = probe_ask_key, [PROBE_PING] = probe_ask_ping,
	};
	if (kinds[kind] == NULL)
		return error_set(
		    error, CODE_UNSUPPORTED,
		    "this probe is a command, not a built-in probe: run the command directly");
	return kinds[kind](question, error);
}
