/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A table maps each metric to the objects of the status document that have it, and to their field.
 * A null value has no sample.
 */
#include "tools/web/metrics.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "tools/client/document.h"

/* The document's units, and their factors to the base units of Prometheus. */
enum unit { ONE, MS, US, PERCENT };
static const double scales[] = {[ONE] = 1, [MS] = 1e-3, [US] = 1e-6, [PERCENT] = 1e-2};

/* The buckets of the renewal histogram: from 1 ms to 33 s, which is beyond the lease of every
 * preset. */
enum { BUCKETS = 16 };

enum scope {
	OF_THIS,
	OF_MEMBERS,
	OF_PATHS,
	OF_REFUSALS,
	OF_ROLES,
	OF_PHASES,
	OF_TAKEOVERS,
	OF_NODES,
	OF_OWNED,
	OF_COPIES,
	OF_RESOURCES
};

/* For each scope, which objects of the document yield a sample, and with which labels. They are the
 * objects of a list, or of an inner list in each of those objects. */
static const struct {
	const char *list, *label, *key; /* NULL means the document itself, without labels */
	const char *inner; /* the inner list; if NULL, a second label comes from the same object */
	const char *inner_label; /* NULL if there is only one label */
	/* if NULL, the label is the inner object's name, or its position from 1 */
	const char *inner_key;
} scopes[] = {
    [OF_THIS] = {NULL, NULL, NULL, NULL, NULL, NULL},
    [OF_MEMBERS] = {"members", "member", "name", NULL, NULL, NULL},
    [OF_PATHS] = {"members", "member", "name", "paths", "path", NULL},
    [OF_REFUSALS] = {"members", "member", "name", "refused", "reason", NULL},
    [OF_ROLES] = {"roles", "role", "name", NULL, NULL, NULL},
    [OF_PHASES] = {"roles", "role", "name", NULL, "phase", NULL},
    [OF_TAKEOVERS] = {"roles", "role", "name", NULL, "member", "taken_over_from"},
    [OF_NODES] = {"roles", "role", "name", "nodes", "member", "member"},
    [OF_OWNED] = {"roles", "role", "name", "resources", "resource", "name"},
    [OF_COPIES] = {"roles", "role", "name", "replication.copies", "member", "member"},
    [OF_RESOURCES] = {"resources", "role", "role", NULL, "resource", "name"},
};

struct sample {
	const cJSON *object, *above; /* the sampled object, and the object that contains it */
	const char *labels[2];       /* unused labels are NULL */
	const char *values[2];
};

struct metric {
	enum scope scope;
	const char *name;
	const char *help;
	/* The field to sample: a number, a boolean, a list that is counted, or a text that is
	 * compared with `word`. A dot selects an inner object. If NULL, `value` computes the
	 * sample. */
	const char *member;
	enum unit unit;
	const char *word;
	bool (*value)(const struct sample *sample);
};

static bool peer_is_up(const struct sample *sample)
{
	const char *state = json_string(sample->object, "state", "");

	return strcmp(state, "up") == 0 || strcmp(state, "self") == 0;
}

static bool is_owner(const struct sample *sample)
{
	return strcmp(json_string(sample->above, "owner", ""), sample->values[1]) == 0;
}

static bool is_in_phase(const struct sample *sample)
{
	const bool is_unknown = json_is(sample->object, "owner_unknown");

	return !is_unknown &&
	       strcmp(json_string(sample->object, "phase", "down"), sample->values[1]) == 0;
}

static bool role_is_up(const struct sample *sample)
{
	return json_equals(sample->object, "phase", "up");
}

static bool is_in_maintenance(const struct sample *sample)
{
	return view_in_maintenance(sample->object);
}

static bool cannot_store(const struct sample *sample)
{
	return cJSON_IsString(json_get(sample->object, "state_error"));
}

static bool is_in_sync(const struct sample *sample)
{
	return json_equals(sample->object, "state", "primary") ||
	       json_equals(sample->object, "state", "in-sync");
}

static bool is_disarmed(const struct sample *sample)
{
	return cJSON_IsObject(json_get(sample->object, "maintenance"));
}

static bool is_planned(const struct sample *sample)
{
	return cJSON_IsString(json_get(sample->object, "planned"));
}

static bool lacks_leader(const struct sample *sample)
{
	const char *name =
	    json_string(sample->object, "with", json_string(sample->object, "with_replica", NULL));

	return name != NULL &&
	       !json_equals(json_named(json_get(sample->above, "roles"), name), "phase", "up");
}

static bool is_among(const cJSON *list, const cJSON *sentence)
{
	const cJSON *item;

	cJSON_ArrayForEach(item, list)
	{
		if (cJSON_Compare(item, sentence, true))
			return true;
	}
	return false;
}

static bool has_unplanned(const cJSON *status, const char *list)
{
	const cJSON *sentence;

	cJSON_ArrayForEach(sentence, json_get(status, list))
	{
		if (!is_among(json_get(status, "planned"), sentence))
			return true;
	}
	return false;
}

static bool has_unplanned_findings(const struct sample *sample)
{
	return has_unplanned(sample->object, "problems") || has_unplanned(sample->object, "risks");
}

/* A name that ends in _total is a counter, every other one a gauge. */
static const struct metric metrics[] = {
    {OF_THIS, "failoverd_healthy",
     "1 if the cluster has a quorum, and every role that should run is up.", .member = "healthy"},
    {OF_THIS, "failoverd_degraded",
     "1 if the cluster is healthy, but the status has a finding that needs attention.",
     .member = "degraded"},
    {OF_THIS, "failoverd_single_point_of_failure", "1 if one more failure would cause an outage.",
     .member = "single_point_of_failure"},
    {OF_THIS, "failoverd_unplanned_findings",
     "1 if the status has a problem or risk that is not due to planned work.",
     .value = has_unplanned_findings},
    {OF_THIS, "failoverd_only_giving_way",
     "1 if roles are down, but only to make room for roles of higher priority.",
     .member = "only_giving_way"},
    {OF_THIS, "failoverd_quorum", "1 if this member reaches a majority of the voters.",
     .member = "quorum.seen"},
    {OF_THIS, "failoverd_voters", "Number of voting members in the cluster.",
     .member = "quorum.voters_total"},
    {OF_THIS, "failoverd_voters_reachable",
     "Number of voters that this member reaches, including itself.",
     .member = "quorum.voters_heard"},
    {OF_THIS, "failoverd_votes_needed", "Number of votes needed for a majority.",
     .member = "quorum.votes_needed"},
    {OF_THIS, "failoverd_voters_spare",
     "How many more voters can fail before the cluster loses its quorum.",
     .member = "generation.spare"},
    {OF_THIS, "failoverd_voters_generation",
     "Number of changes to the set of voting members since quorum was last forced.",
     .member = "generation.number"},
    {OF_THIS, "failoverd_voters_forced", "How often an operator has forced quorum.",
     .member = "generation.forced"},
    {OF_THIS, "failoverd_voters_open",
     "0 while the new set of voters cannot vote yet after quorum was forced, otherwise 1.",
     .member = "generation.open"},
    {OF_THIS, "failoverd_voters_differ",
     "1 if the current voting members differ from those in the configuration.",
     .member = "file_voters_differ"},
    {OF_THIS, "failoverd_voters_change_accepted",
     "Number of voters that have accepted the pending change to the set of voting members.",
     .member = "generation.change.accepted"},
    {OF_THIS, "failoverd_voters_force_contested",
     "1 if a forced quorum is contested, and takes effect only when all members have joined it.",
     .member = "generation.contested"},
    {OF_THIS, "failoverd_joining",
     "1 while this member is joining the cluster, and has no vote until it hears the voters.",
     .member = "generation.joining"},
    {OF_THIS, "failoverd_maintenance",
     "1 if failover is suspended in the whole cluster for maintenance.", .value = is_disarmed},
    {OF_THIS, "failoverd_promise_seconds",
     "Minimum time between the loss of a role's owner and a takeover by another node.",
     .member = "timing.promise_ms", .unit = MS},
    {OF_THIS, "failoverd_uptime_seconds", "Time since the daemon was started.",
     .member = "uptime_ms", .unit = MS},
    {OF_THIS, "failoverd_worker_starts_total",
     "How often the guard process has started the daemon's worker process.",
     .member = "guard.worker_starts"},
    {OF_THIS, "failoverd_pauses_total",
     "How often the daemon stalled because the operating system scheduled it late.",
     .member = "pauses.count"},
    {OF_THIS, "failoverd_pause_longest_seconds",
     "The longest stall during which the operating system did not schedule the daemon.",
     .member = "pauses.longest_ms", .unit = MS},
    {OF_THIS, "failoverd_state_error",
     "1 if this member cannot write its state file, and so grants no votes.",
     .value = cannot_store},
    {OF_THIS, "failoverd_log_lines_lost_total",
     "Number of log lines that were dropped because the log's destination was too slow.",
     .member = "log_lines_lost"},
    {OF_THIS, "failoverd_watchdog_armed",
     "1 if a watchdog device is armed to reset this host when the daemon hangs.",
     .member = "watchdog.armed"},

    {OF_MEMBERS, "failoverd_member_up",
     "1 if this host and the member receive each other's heartbeats.", .value = peer_is_up},
    {OF_MEMBERS, "failoverd_member_heartbeat_age_seconds",
     "Time since the last heartbeat of the member.", .member = "age_ms", .unit = MS},
    {OF_MEMBERS, "failoverd_member_votes", "1 if the member currently has a vote.",
     .member = "votes"},
    {OF_MEMBERS, "failoverd_member_relearning",
     "1 if the member has lost its state file, and does not vote until it has recovered its state.",
     .member = "relearning"},
    {OF_MEMBERS, "failoverd_member_abstaining",
     "1 if the member currently abstains: it grants no new votes for leases.",
     .member = "abstaining"},
    {OF_MEMBERS, "failoverd_member_disk_fails", "1 if the member cannot write its state file.",
     .member = "disk_fails"},
    {OF_MEMBERS, "failoverd_member_witness_refuses",
     "1 if the member cannot write to the storage of the passive witness.",
     .member = "witness_refuses"},
    {OF_MEMBERS, "failoverd_member_strays",
     "Number of resources that run on the member although it does not own their role.",
     .member = "strays"},
    {OF_MEMBERS, "failoverd_member_paused", "1 if the member is paused, and so acquires no roles.",
     .member = "paused"},
    {OF_MEMBERS, "failoverd_member_config_differs",
     "1 if the member's configuration differs from this host's.", .member = "config_differs"},

    {OF_MEMBERS, "failoverd_witness_healthy",
     "1 if the storage of the passive witness has the expected identity and answers in time.",
     .member = "witness.health", .word = "good"},
    {OF_MEMBERS, "failoverd_witness_answer_seconds",
     "Response time of the last request to the storage of the passive witness.",
     .member = "witness.took_ms", .unit = MS},
    {OF_MEMBERS, "failoverd_witness_answer_age_seconds",
     "Time since the storage of the passive witness last answered.",
     .member = "witness.answered_ms", .unit = MS},
    {OF_MEMBERS, "failoverd_witness_needed",
     "Number of roles that this node owns only because of the passive witness's vote.",
     .member = "witness.needed_by"},

    {OF_PATHS, "failoverd_path_up", "1 if the member's heartbeats arrive on this network path.",
     .member = "heard"},
    {OF_PATHS, "failoverd_path_heartbeat_age_seconds",
     "Time since the last heartbeat arrived on this network path.", .member = "age_ms", .unit = MS},
    {OF_PATHS, "failoverd_path_round_trip_seconds",
     "Round-trip time of a heartbeat and its answer on this network path.", .member = "rtt_us",
     .unit = US},
    {OF_PATHS, "failoverd_path_loss_in_ratio",
     "Fraction of the datagrams from the other member that are lost on this network path.",
     .member = "loss_in_percent", .unit = PERCENT},
    {OF_PATHS, "failoverd_path_loss_out_ratio",
     "Fraction of the datagrams to the other member that are lost on this network path.",
     .member = "loss_out_percent", .unit = PERCENT},
    {OF_PATHS, "failoverd_path_send_errors_total",
     "Number of datagrams that this host could not send on this network path.",
     .member = "send_errors"},
    {OF_REFUSALS, "failoverd_refused_datagrams_total",
     "Number of received datagrams that were refused, by sender and reason; unknown senders have "
     "no member label.",
     .member = NULL},

    {OF_ROLES, "failoverd_role_wanted",
     "1 if the role should run, that is, no operator has stopped it.", .member = "wanted",
     .word = "started"},
    {OF_ROLES, "failoverd_role_up", "1 if the role has an owner and is up on that node.",
     .value = role_is_up},
    {OF_PHASES, "failoverd_role_phase",
     "1 for the role's current phase (down, starting, up or stopping), 0 for the others.",
     .value = is_in_phase},
    {OF_ROLES, "failoverd_role_maintenance",
     "1 if the role or one of its resources is in maintenance.", .value = is_in_maintenance},
    {OF_ROLES, "failoverd_role_planned",
     "1 while a planned move, restart, start or stop of the role is under way.",
     .value = is_planned},
    {OF_ROLES, "failoverd_role_leader_down",
     "1 if the role named in this role's `with` or `with_replica` is not up.",
     .value = lacks_leader},
    {OF_TAKEOVERS, "failoverd_role_takeover_age_seconds",
     "Time since this node took the role over from a failed or unreachable member.",
     .member = "taken_over_ms", .unit = MS},
    {OF_OWNED, "failoverd_role_resource_up",
     "1 if the resource is up on the node that owns its role.", .member = "state", .word = "up"},
    {OF_ROLES, "failoverd_role_owner_unknown",
     "1 if the role may be owned by a node that this member cannot reach.",
     .member = "owner_unknown"},
    {OF_ROLES, "failoverd_role_epoch", "The epoch of the role, which grows with each new owner.",
     .member = "epoch"},
    {OF_ROLES, "failoverd_role_lease_left_seconds",
     "Time until this member's lease on the role expires; 0 when it has none.",
     .member = "lease_left_ms", .unit = MS},
    {OF_NODES, "failoverd_role_owner", "1 for the node that owns the role, 0 for the others.",
     .value = is_owner},
    {OF_NODES, "failoverd_role_ready", "1 if the node is ready to own the role now.",
     .member = "ready"},
    {OF_NODES, "failoverd_role_failures", "Number of recent failures of the role on the node.",
     .member = "failures"},
    {OF_NODES, "failoverd_role_penalty",
     "Sum of the weights of the role's probes that fail on the node; the role prefers the node "
     "with the lowest sum.",
     .member = "penalty"},
    {OF_NODES, "failoverd_role_may_still_run",
     "1 if the role may still run on the node: its lease has expired, but nothing proves that it "
     "stopped.",
     .member = "may_still_run"},

    {OF_ROLES, "failoverd_role_copies_in_sync",
     "Number of copies of the role's replicated data that are in sync, including the primary.",
     .member = "replication.in_sync"},
    {OF_ROLES, "failoverd_role_copies_wanted",
     "Number of copies of the role's replicated data that should be in sync, including the "
     "primary.",
     .member = "replication.wanted"},
    {OF_ROLES, "failoverd_role_writes_wait",
     "1 while writes on the primary are blocked, waiting for a missing replica.",
     .member = "replication.writes_wait"},
    {OF_COPIES, "failoverd_copy_in_sync",
     "1 if the replicated data on the member is the primary, or in sync with the primary.",
     .value = is_in_sync},
    {OF_COPIES, "failoverd_copy_lag_seconds",
     "Replication lag: how many seconds the replica on the member is behind the primary.",
     .member = "lag_ms", .unit = MS},
    {OF_COPIES, "failoverd_copy_lag_bytes",
     "Replication lag: how many bytes the replica on the member has yet to confirm.",
     .member = "lag_bytes"},
    {OF_COPIES, "failoverd_copy_archiving_fails",
     "1 if WAL archiving of the database on this node fails or is stuck.",
     .member = "archiving_fails"},

    {OF_RESOURCES, "failoverd_resource_up", "1 if the resource is up on this host.",
     .member = "state", .word = "up"},
    {OF_RESOURCES, "failoverd_resource_restarts_total",
     "How often the resource was restarted on this host since its role came up here.",
     .member = "restarts"},
};

/* Appends a label, escaping newlines, quotation marks and backslashes in its value. */
static void add_label(struct buffer *buffer, const char *name, const char *value)
{
	buffer_add(buffer, "%s=\"", name);
	for (const char *c = value; *c != '\0'; c++) {
		if (*c == '\n')
			buffer_add(buffer, "\\n");
		else
			buffer_add(buffer, "%s%c", *c == '"' || *c == '\\' ? "\\" : "", *c);
	}
	buffer_add(buffer, "\"");
}

/* Returns the object's member at `path`, which is "name" or "outer.inner". */
static const cJSON *find_member(const cJSON *object, const char *path)
{
	const char *point = strchr(path, '.');
	char outer[32];

	if (point == NULL)
		return json_get(object, path);
	(void)snprintf(outer, sizeof outer, "%.*s", (int)(point - path), path);
	return find_member(json_get(object, outer), point + 1);
}

/* Returns false if the value is unknown. */
static bool find_value(const struct metric *metric, const struct sample *sample, double *value)
{
	const cJSON *item =
	    metric->member == NULL ? sample->object : find_member(sample->object, metric->member);

	if (metric->value != NULL)
		*value = metric->value(sample);
	else if (metric->word != NULL && cJSON_IsString(item))
		*value = strcmp(item->valuestring, metric->word) == 0;
	else if (cJSON_IsBool(item))
		*value = cJSON_IsTrue(item);
	else if (cJSON_IsNumber(item))
		*value = item->valuedouble * scales[metric->unit];
	else if (cJSON_IsArray(item))
		*value = cJSON_GetArraySize(item);
	else
		return false;
	return true;
}

static void add_sample(struct buffer *buffer, const struct metric *metric,
                       const struct sample *sample)
{
	double value;
	char mark = '{';

	if (!find_value(metric, sample, &value))
		return;
	buffer_add(buffer, "%s", metric->name);
	for (unsigned i = 0; i < 2; i++) {
		if (sample->labels[i] == NULL)
			continue;
		buffer_add(buffer, "%c", mark);
		add_label(buffer, sample->labels[i], sample->values[i]);
		mark = ',';
	}
	buffer_add(buffer, "%s %.15g\n", mark == ',' ? "}" : "", value);
}

static void add_phases(struct buffer *buffer, const struct metric *metric, struct sample *sample)
{
	static const char *const phases[] = {"down", "starting", "up", "stopping"};

	for (size_t i = 0; i < sizeof phases / sizeof phases[0]; i++) {
		sample->values[1] = phases[i];
		add_sample(buffer, metric, sample);
	}
}

/* Writes a sample for each object in `list`, an inner list of the object that supplies the first
 * label. */
static void add_inner(struct buffer *buffer, const struct metric *metric, struct sample *sample,
                      const cJSON *list)
{
	const char *key = scopes[metric->scope].inner_key;
	unsigned place = 0;

	sample->above = sample->object;
	cJSON_ArrayForEach(sample->object, list)
	{
		char number[16];

		(void)snprintf(number, sizeof number, "%u", ++place);
		sample->values[1] = key != NULL ? json_string(sample->object, key, "")
		                    : sample->object->string != NULL ? sample->object->string
		                                                     : number;
		add_sample(buffer, metric, sample);
	}
}

static void add_object(struct buffer *buffer, const struct metric *metric, const cJSON *status,
                       const cJSON *object)
{
	struct sample sample = {
	    .object = object,
	    .above = status,
	    .labels = {scopes[metric->scope].label, scopes[metric->scope].inner_label}};

	if (sample.labels[0] != NULL)
		sample.values[0] = json_string(object, scopes[metric->scope].key, "");
	if (scopes[metric->scope].inner != NULL) {
		add_inner(buffer, metric, &sample,
		          find_member(object, scopes[metric->scope].inner));
	} else if (metric->scope == OF_PHASES) {
		add_phases(buffer, metric, &sample);
	} else {
		if (sample.labels[1] != NULL)
			sample.values[1] = json_string(object, scopes[metric->scope].inner_key, "");
		add_sample(buffer, metric, &sample);
	}
}

static void add_head(struct buffer *buffer, const char *name, const char *help)
{
	const size_t length = strlen(name), end = strlen("_total");
	const bool is_counter = length > end && strcmp(name + length - end, "_total") == 0;

	buffer_add(buffer, "# HELP %s %s\n# TYPE %s %s\n", name, help, name,
	           is_counter ? "counter" : "gauge");
}

static void add_metric(struct buffer *buffer, const struct metric *metric, const cJSON *status)
{
	const char *list = scopes[metric->scope].list;
	const cJSON *objects = list != NULL ? json_get(status, list) : NULL, *object;

	add_head(buffer, metric->name, metric->help);
	if (list == NULL)
		add_object(buffer, metric, status, status);
	cJSON_ArrayForEach(object, objects)
	{
		/* Skip a role that only other members have: it is known here only by a number, and
		 * soon disappears. */
		if (!cJSON_IsFalse(json_get(object, "configured")))
			add_object(buffer, metric, status, object);
	}
	if (metric->scope == OF_REFUSALS)
		add_object(buffer, metric, status, json_get(status, "strangers"));
}

/* Writes the renewal histogram. The document lists only the classes in use, but queries need the
 * same buckets in every scrape. Each power of two is the limit of a class, so the counts are exact;
 * the sum is an upper bound. */
static void add_renewals(struct buffer *buffer, const cJSON *renewals)
{
	static const char name[] = "failoverd_lease_renewal_seconds";
	double counts[BUCKETS] = {0}, all = 0, sum_ms = 0;
	const cJSON *class;

	cJSON_ArrayForEach(class, json_get(renewals, "classes"))
	{
		const double ms = cJSON_GetNumberValue(cJSON_GetArrayItem(class, 0));
		const double count = cJSON_GetNumberValue(cJSON_GetArrayItem(class, 1));

		for (unsigned i = 0; i < BUCKETS; i++)
			counts[i] += ms <= 1U << i ? count : 0;
		all += count;
		sum_ms += ms * count;
	}
	buffer_add(buffer,
	           "# HELP %s Age of this member's lease at each renewal.\n"
	           "# TYPE %s histogram\n",
	           name, name);
	for (unsigned i = 0; i < BUCKETS; i++)
		buffer_add(buffer, "%s_bucket{le=\"%g\"} %.15g\n", name, (1U << i) * scales[MS],
		           counts[i]);
	buffer_add(buffer, "%s_bucket{le=\"+Inf\"} %.15g\n%s_sum %.15g\n%s_count %.15g\n", name,
	           all, name, sum_ms * scales[MS], name, all);
}

void metrics_write(struct buffer *buffer, const cJSON *status)
{
	static const char *const names[] = {"cluster", "self", "version"};
	static const char *const labels[] = {"cluster", "member", "version"};

	add_head(buffer, "failoverd_up", "1 if the failoverd daemon on this host answers.");
	buffer_add(buffer, "failoverd_up %d\n", status != NULL);
	if (status == NULL)
		return;
	add_head(buffer, "failoverd_info", "Always 1; the labels identify the member.");
	for (size_t i = 0; i < sizeof names / sizeof names[0]; i++) {
		buffer_add(buffer, "%s", i == 0 ? "failoverd_info{" : ",");
		add_label(buffer, labels[i], json_string(status, names[i], ""));
	}
	buffer_add(buffer, "} 1\n");
	for (size_t i = 0; i < sizeof metrics / sizeof metrics[0]; i++)
		add_metric(buffer, &metrics[i], status);
	add_renewals(buffer, find_member(status, "timing.renewals"));
}

/* --- OpenMetrics: the same samples, but a counter is described without "_total", and the text has
 * an end marker */

static const char *skip_blanks(const char *text)
{
	return text + strspn(text, " \t");
}

/* Returns the text after the lower-case `word`, or NULL if the text does not begin with it. */
static const char *behind(const char *text, const char *word)
{
	for (text = skip_blanks(text); *word != '\0'; text++, word++)
		if (tolower((unsigned char)*text) != *word)
			return NULL;
	return skip_blanks(text);
}

/* Returns the quality value of the first entry in `list` (RFC 9110, 12.5.1), or 0 if that entry is
 * for another type. */
static double weight_of_entry(const char *list, const char *type)
{
	const char *at = behind(list, type);

	if (at == NULL || strcspn(at, ";,") > 0)
		return 0;
	for (; *at == ';'; at += 1 + strcspn(at + 1, ";,")) {
		const char *number = behind(at + 1, "q=");

		if (number != NULL)
			return strtod(number, NULL);
	}
	return 1;
}

static double weight_of(const char *list, const char *type)
{
	double best = 0;

	while (list != NULL) {
		const double weight = weight_of_entry(list, type);
		const char *comma = strchr(list, ',');

		best = weight > best ? weight : best;
		list = comma != NULL ? comma + 1 : NULL;
	}
	return best;
}

bool openmetrics_is_preferred(const char *accept)
{
	const double weight = weight_of(accept, "application/openmetrics-text");

	return weight > 0 && weight >= weight_of(accept, "text/plain");
}

void openmetrics_write(struct buffer *buffer, const char *text)
{
	static const char total[] = "_total";
	const size_t before_name = strlen("# TYPE "), ending = strlen(total);

	while (*text != '\0') {
		const char *end = strchr(text, '\n') + 1;
		const char *name_end = *text == '#' ? strchr(text + before_name, ' ') : NULL;

		if (name_end != NULL && strncmp(name_end - ending, total, ending) == 0) {
			buffer_add_bytes(buffer, text, (size_t)(name_end - ending - text));
			text = name_end;
		}
		buffer_add_bytes(buffer, text, (size_t)(end - text));
		text = end;
	}
	buffer_add(buffer, "# EOF\n");
}
