/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Makes and parses notices. A table lists the events; a line that does not fit is omitted.
 */
#include "daemon/notify/notice.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "config/text.h"
#include "proto/explain/decision.h"

static const char ROLE[] = "FAILOVERD_ROLE=";

/* What can be lost and come back. */
enum subject { SUBJECT_NONE, SUBJECT_QUORUM, SUBJECT_MEMBER };

static const struct noticed {
	enum event_id id; /* 0 if the decision causes no notice */
	enum subject subject;
	bool is_back;
	bool has_reason; /* the event is about the start or stop of a role on this node */
} events[DECISIONS] = {
    [DECISION_UP] = {.id = EVENT_ID_UP, .has_reason = true},
    [DECISION_RELEASED] = {.id = EVENT_ID_RELEASED, .has_reason = true},
    [DECISION_FAILED_HERE] = {.id = EVENT_ID_FAILED, .has_reason = true},
    [DECISION_LEASE_OVER] = {.id = EVENT_ID_LEASE_OVER, .has_reason = true},
    [DECISION_MAY_RUN] = {.id = EVENT_ID_MAY_RUN, .has_reason = true},
    [DECISION_UNOWNED] = {.id = EVENT_ID_UNOWNED},
    [DECISION_PENALTY] = {.id = EVENT_ID_PENALTY},
    [DECISION_PENALTY_GONE] = {.id = EVENT_ID_PENALTY_GONE},
    [DECISION_STALE] = {.id = EVENT_ID_COPY_STALE},
    [DECISION_IN_SYNC] = {.id = EVENT_ID_COPY_IN_SYNC},
    [DECISION_ROLLED_BACK] = {.id = EVENT_ID_COPY_ROLLED_BACK},
    [DECISION_SEEDED] = {.id = EVENT_ID_SEEDED},
    [DECISION_DATA_LOSS] = {.id = EVENT_ID_DATA_LOSS},
    [DECISION_FENCED] = {.id = EVENT_ID_FENCED},
    [DECISION_FENCE_FAILED] = {.id = EVENT_ID_FENCE_FAILED},
    [DECISION_QUORUM_LOST] = {.id = EVENT_ID_QUORUM_LOST, .subject = SUBJECT_QUORUM},
    [DECISION_QUORUM_SEEN] = {.id = EVENT_ID_QUORUM_BACK,
                              .subject = SUBJECT_QUORUM,
                              .is_back = true},
    [DECISION_PEER_SILENT] = {.id = EVENT_ID_MEMBER_LOST, .subject = SUBJECT_MEMBER},
    [DECISION_PEER_LEAVING] = {.id = EVENT_ID_MEMBER_LEAVING, .subject = SUBJECT_MEMBER},
    [DECISION_PEER_HEARD] = {.id = EVENT_ID_MEMBER_BACK,
                             .subject = SUBJECT_MEMBER,
                             .is_back = true},
    [DECISION_PATH_SILENT] = {.id = EVENT_ID_NETWORK_LOST},
    [DECISION_PATH_HEARD] = {.id = EVENT_ID_NETWORK_BACK},
    [DECISION_GENERATION] = {.id = EVENT_ID_VOTERS_CHANGED},
    [DECISION_FORCED] = {.id = EVENT_ID_QUORUM_FORCED},
    [DECISION_DISARMED] = {.id = EVENT_ID_DISARMED},
    [DECISION_ARMED] = {.id = EVENT_ID_ARMED},
};

enum event_id notice_id(enum decision_kind kind)
{
	return events[kind].id != 0 ? events[kind].id : EVENT_ID_OTHER;
}

/* A member that starts hears every other one for the first time, which is not a recovery. */
static bool needs_notice(struct notice_past *past, const struct decision *decision)
{
	const struct noticed *event = &events[decision->kind];
	if (event->subject == SUBJECT_NONE)
		return event->id != 0;
	if (event->subject == SUBJECT_MEMBER && decision->peer >= MEMBERS_MAX)
		return false;
	bool *lost =
	    event->subject == SUBJECT_QUORUM ? &past->quorum : &past->members[decision->peer];
	const bool was_lost = *lost;
	*lost = !event->is_back;
	return was_lost || !event->is_back;
}

static void add(struct notice *notice, const char *name, const char *value)
{
	const size_t used = strlen(notice->lines), room = sizeof notice->lines - used;
	const int length =
	    snprintf(notice->lines + used, room, "%s%s\n", name, value != NULL ? value : "");
	if (length < 0 || (size_t)length >= room)
		notice->lines[used] = '\0';
}

static void begin(struct notice *notice, const struct config *config, const char *event)
{
	memset(notice, 0, sizeof *notice);
	add(notice, "FAILOVERD_EVENT=", event);
	add(notice, "FAILOVERD_CLUSTER=", config->cluster);
	add(notice, "FAILOVERD_NODE=", config->setup.members[config->setup.self].name);
}

static void finish(struct notice *notice, int64_t time, const char *text)
{
	char number[24];
	(void)snprintf(number, sizeof number, "%" PRId64, time);
	add(notice, "FAILOVERD_TIME=", number);
	add(notice, "FAILOVERD_TEXT=", text);
}

/* A failure and the end of a lease are noted before the release that they cause. */
static const char *reason_of(const struct notice_past *past, const struct decision *decision,
                             uint8_t role)
{
	if (decision->kind == DECISION_FAILED_HERE || decision->kind == DECISION_LEASE_OVER)
		return decision_word(decision->kind);
	return past->reasons[role];
}

bool notice_make(const struct config *config, struct notice_past *past,
                 const struct decision *decision, const char *text, int64_t time,
                 struct notice *notice)
{
	const struct setup *setup = &config->setup;
	const uint8_t role = decision->role != 0 ? setup_role_of(setup, decision->role) : ROLES_MAX;
	char number[24];
	if (!needs_notice(past, decision))
		return false;
	begin(notice, config, decision_word(decision->kind));
	if (role < setup->role_count) {
		add(notice, ROLE, setup->roles[role].name);
		(void)snprintf(number, sizeof number, "%" PRIu64, decision->epoch);
		add(notice, "FAILOVERD_EPOCH=", number);
	}
	if (decision->kind == DECISION_PENALTY || decision->kind == DECISION_PENALTY_GONE) {
		(void)snprintf(number, sizeof number, "%" PRIu32, decision->count);
		add(notice, "FAILOVERD_PENALTY=", number);
	} else if (role < setup->role_count && events[decision->kind].has_reason) {
		add(notice, "FAILOVERD_REASON=", reason_of(past, decision, role));
		add(notice, "FAILOVERD_PREVIOUS_OWNER=", past->previous_owners[role]);
	}
	if (decision->peer < setup->member_count)
		add(notice, "FAILOVERD_MEMBER=", setup->members[decision->peer].name);
	finish(notice, time, text);
	return true;
}

void notice_add_cause(struct notice *notice, const struct causes *causes,
                      const struct decision *decision)
{
	const struct setup *setup = causes->member->setup;
	const uint8_t role = setup_role_of(setup, decision->role);
	const bool is_afterwards =
	    decision->kind == DECISION_UP || decision->kind == DECISION_UNOWNED;
	char text[CAUSE_TEXT_BYTES];
	if (role == setup->role_count || (!is_afterwards && !events[decision->kind].has_reason))
		return;
	const struct cause *cause = is_afterwards ? causes_last(causes, role)
	                                          : causes_ending(causes, role, decision->epoch);
	if (cause == nullptr || !cause_is_ending(cause->code))
		return;
	memcpy(text, cause->text, sizeof text);
	plain_make(text);
	add(notice, "FAILOVERD_CAUSE=", cause_row(cause->code)->word);
	add(notice, "FAILOVERD_CAUSE_TEXT=", text);
}

void notice_make_stray(const struct config *config, const struct stray_notice *stray, int64_t time,
                       struct notice *notice)
{
	begin(notice, config, stray->runs ? "stray" : "stray-gone");
	add(notice, ROLE, config->setup.roles[stray->role].name);
	add(notice, "FAILOVERD_RESOURCE=", stray->resource);
	finish(notice, time, stray->text);
}

const struct command *notice_command(const struct config *config, const struct notice *notice)
{
	const char *line = strstr(notice->lines, ROLE);
	for (uint8_t r = 0; line != NULL && r < config->setup.role_count; r++) {
		const char *name = config->setup.roles[r].name, *value = line + strlen(ROLE);
		const size_t length = strlen(name);
		if (strncmp(value, name, length) == 0 && value[length] == '\n' &&
		    config->roles[r].notify.word_count > 0)
			return &config->roles[r].notify;
	}
	return config->notify.word_count > 0 ? &config->notify : NULL;
}

void notice_words(const struct notice *notice, struct notice *scratch,
                  const char *words[NOTICE_WORDS_MAX + 1])
{
	unsigned count = 0;
	*scratch = *notice;
	for (char *line = scratch->lines; *line != '\0' && count < NOTICE_WORDS_MAX;) {
		char *end = line + strcspn(line, "\n");
		words[count++] = line;
		line = *end == '\0' ? end : end + 1;
		*end = '\0';
	}
	words[count] = NULL;
}

/* Finds the next empty line. Avoids strstr, which may measure the whole text on each call, and the
 * text can be megabytes long. */
static const char *empty_line(const char *text)
{
	for (; *text != '\0'; text++)
		if (text[0] == '\n' && text[1] == '\n')
			return text;
	return NULL;
}

const char *notice_read(const char *text, struct notice *notice)
{
	for (const char *end; (end = empty_line(text)) != NULL; text = end + 2) {
		const size_t length = (size_t)(end + 1 - text);
		if (length >= sizeof notice->lines || strncmp(text, "FAILOVERD_EVENT=", 16) != 0)
			continue;
		memset(notice, 0, sizeof *notice);
		memcpy(notice->lines, text, length);
		return end + 2;
	}
	return NULL;
}
