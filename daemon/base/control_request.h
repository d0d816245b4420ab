/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A request on the control socket, for both ends: one line of JSON, such as
 * {"verb": "move", "role": "ledger", "node": "beta", "timeout_ms": 30000}. A new operand is a field
 * here and a row in the table of control_request.c.
 */
#pragma once

#include <stddef.h>

#include "proto/base/clock.h"
#include "proto/base/error.h"
#include "proto/base/limits.h"

enum {
	REQUEST_ACTION_BYTES = 16,
	REQUEST_REASON_BYTES = 128,
	REQUEST_MEMBERS_BYTES = MEMBERS_MAX * NAME_BYTES,
	REQUEST_STORAGE_BYTES = 1024, /* at least the sum of the limits of all texts */
};

/* A client leaves absent fields zero. After request_parse an absent text is "", and the others
 * point into `storage`, so the struct must not be copied. */
struct control_request {
	const char *action; /* the verb of the request, which is the only required field */
	const char *role, *node;
	const char *members;  /* member names, separated by commas */
	struct span limit;    /* how long the client waits, or a maintenance lasts */
	const char *reason;   /* the text of the --reason option */
	const char *document; /* the name of the document that an ask or status request wants */
	uint32_t before;      /* an ask for a journal wants only the lines before this one */
	const char *cluster;  /* selects a cluster on a witness that serves many */
	/* The next five fields describe the goal of an await request; see struct goal. `members`
	 * are then the excused nodes. */
	const char *goal;
	uint32_t definition, ago_ms;
	bool must_settle, outlasts_failures;
	/* A command is followed by its progress; see daemon/control/waiters.h. A watch request
	 * serves a command, and so needs none of the watchers' slots. */
	bool waits;
	bool keeps_roles;      /* drain --keep-roles; only for the journal */
	bool returns, vacates; /* the purpose of a move; see enum move_purpose */
	/* In the dry run of a resume, `returns` stands for --failback. */
	bool reloads;        /* restart --reload */
	bool ends;           /* maintenance --end */
	bool others_are_off; /* force-quorum --others-are-off */
	bool is_dry_run;     /* only report what would happen; see daemon/control/dry_run.h */
	char storage[REQUEST_STORAGE_BYTES];
};

/* `line` is untrusted. Refuses unknown keys and wrong types with CODE_INVALID, and then leaves
 * *request unchanged. */
enum code request_parse(const char *line, size_t length, struct control_request *request,
                        struct error *error);
/* Returns the request as a line without a newline, or NULL if memory runs out. The caller frees the
 * line with cJSON_free. */
char *request_format(const struct control_request *request);
