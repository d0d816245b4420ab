/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Plugs in the questions between members, and those to the passive witness: what they are answered
 * with, how datagrams leave, and who gets the answers.
 */
#include "config/config.h"
#include "daemon/check/facts.h"
#include "daemon/control/remote_query.h"
#include "daemon/events.h"
#include "daemon/observe/journal/journal.h"
#include "daemon/observe/status/status.h"
#include "daemon/parts.h"
#include "daemon/platform/platform.h"
#include "daemon/root.h"

static struct remote_peer find_peer(void *context, uint8_t member)
{
	const struct daemon *daemon = context;
	struct peer_view view;

	member_view_peer(&daemon->member, member, platform_now(), &view);
	return (struct remote_peer){.is_heard = view.heard,
	                            .is_reachable = view.fresh,
	                            .is_expected = view.expected,
	                            .minor = view.minor,
	                            .incarnation = view.incarnation};
}

static void send_datagram(void *context, uint8_t member, uint8_t path, const uint8_t *datagram,
                          size_t length)
{
	struct daemon *daemon = context;

	net_send_one(daemon->net, member, path, datagram, length);
}

static char *make_document(void *context, enum question_document document, bool *is_later)
{
	struct daemon *daemon = context;
	const struct status_sources sources = parts_sources(context);
	cJSON *json = NULL;
	char *text;

	switch (document) {
	case DOCUMENT_STATUS:
		json = status_json(&sources, platform_now());
		break;
	case DOCUMENT_FACTS:
		json = facts_json(&sources, platform_now());
		break;
	case DOCUMENT_CONFIG:
		json = facts_config(sources.config);
		break;
	case DOCUMENT_JOURNAL:
		text = journal_tail_take(daemon->journal_tail, daemon->journal);
		*is_later = text == NULL;
		return text;
	case DOCUMENT_CHECKED:
		*is_later = !self_check_refresh(&daemon->self_check);
		if (*is_later)
			return NULL;
		json = cJSON_CreateObject();
		break;
	}
	text = cJSON_PrintUnformatted(json);
	cJSON_Delete(json);
	return text;
}

static void answered(void *context, void *asker, const struct fetch_result *result)
{
	const struct daemon *daemon = context;

	ask_done(&daemon->config, asker, result);
}

static void witness_answered(void *context, uint64_t id, enum witness_answer answer,
                             const struct witness_votes *votes)
{
	struct event event = {.kind = EVENT_WITNESS};

	event.as.witness.id = id;
	event.as.witness.answer = answer;
	event.as.witness.votes = votes;
	events_step(context, event);
}

static enum code open_witness(struct daemon *daemon, struct error *error)
{
	const struct passive_witness_settings settings = {
	    .config = &daemon->config,
	    .secret = daemon->secret,
	    .log = daemon->log,
	    .state_dir = daemon->state_dir,
	    .loop = &daemon->loop,
	    .context = daemon,
	    .answered = witness_answered,
	    .tried = events_writes,
	};

	return passive_witness_open(&daemon->witness, &settings, error);
}

enum code parts_open_remote(struct daemon *daemon, struct error *error)
{
	const struct remote_settings settings = {
	    .config = &daemon->config,
	    .admission = &daemon->admission,
	    .loop = &daemon->loop,
	    .hooks = {.context = daemon,
	              .peer = find_peer,
	              .send = send_datagram,
	              .make = make_document,
	              .done = answered},
	};

	daemon->journal_tail = journal_tail_open(&daemon->loop, daemon->state_dir);
	if (daemon->journal_tail == NULL)
		return error_set(error, CODE_SYSTEM, "out of memory");
	const enum code code = open_witness(daemon, error);
	return code == CODE_OK ? remote_open(&daemon->remote, &settings, error) : code;
}

void parts_close_remote(struct daemon *daemon)
{
	remote_close(&daemon->remote);
	passive_witness_close(daemon->witness);
	daemon->witness = NULL;
}
