/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A table maps each metric to the objects of the status document that have it, and to their field.
 * A null value has no sample.
 */
#include "tools/web/metrics.h"

#include <ctype.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "proto/base/count.h"
#include "tools/client/document.h"
#include "tools/client/turns.h"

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

/* For each scope, the type of the sampled objects and the names of their labels. */
static const struct {
	const struct decode_type *type; /* nullptr if the sampled value is a number itself */
	const char *labels[2];
} scopes[] = {
    [OF_THIS] = {&status_type, {}},
    [OF_MEMBERS] = {&status_member_type, {"member"}},
    [OF_PATHS] = {&status_member_path_type, {"member", "path"}},
    [OF_REFUSALS] = {nullptr, {"member", "reason"}},
    [OF_ROLES] = {&status_role_type, {"role"}},
    [OF_PHASES] = {&status_role_type, {"role", "phase"}},
    [OF_TAKEOVERS] = {&status_role_type, {"role", "member"}},
    [OF_NODES] = {&status_role_node_type, {"role", "member"}},
    [OF_OWNED] = {&status_role_resource_type, {"role", "resource"}},
    [OF_COPIES] = {&status_role_replication_copy_type, {"role", "member"}},
    [OF_RESOURCES] = {&status_resource_type, {"role", "resource"}},
};

/* The sampled object and the objects around it. Those that the scope lacks are nullptr. */
struct sample {
	const struct status *status;
	const struct status_member *member;
	const struct status_role *role;
	const struct status_role_replication_copy *copy;
	const char *second_label;
};

struct metric {
	enum scope scope;
	const char *name;
	const char *help;
	/* The offset of the sampled field in the scope's type: a number, a boolean, a list that is
	 * counted, or a text that is compared with `word`. */
	size_t field;
	enum unit unit;
	const char *word;
	bool (*value)(const struct sample *sample); /* computes the sample in place of `field` */
};

static bool peer_is_up(const struct sample *sample)
{
	return turns_is_up(sample->member);
}

static bool is_owner(const struct sample *sample)
{
	return strcmp(sample->role->owner, sample->second_label) == 0;
}

static bool is_in_phase(const struct sample *sample)
{
	return !sample->role->owner_unknown &&
	       strcmp(text_or(sample->role->phase_text, "down"), sample->second_label) == 0;
}

static bool role_is_up(const struct sample *sample)
{
	return sample->role->phase == STATUS_ROLE_PHASE_UP;
}

static bool is_in_maintenance(const struct sample *sample)
{
	return view_in_maintenance(sample->role);
}

static bool cannot_store(const struct sample *sample)
{
	return text_is_set(sample->status->state_error);
}

static bool is_in_sync(const struct sample *sample)
{
	return copy_is_in_sync(sample->copy);
}

static bool is_disarmed(const struct sample *sample)
{
	return sample->status->maintenance.is_present;
}

static bool is_planned(const struct sample *sample)
{
	return text_is_set(sample->role->planned_text);
}

static bool lacks_leader(const struct sample *sample)
{
	const char *name = text_or(sample->role->with, sample->role->with_replica);

	return text_is_set(name) &&
	       status_role_named(&sample->status->roles, name)->phase != STATUS_ROLE_PHASE_UP;
}

static bool has_unplanned(const struct status *status, struct text_list sentences)
{
	FOR_EACH (sentence, sentences)
		if (!text_list_has(&status->planned, *sentence))
			return true;
	return false;
}

static bool has_unplanned_findings(const struct sample *sample)
{
	const struct status *status = sample->status;

	return has_unplanned(status, status->problems) || has_unplanned(status, status->risks);
}

/* A name that ends in _total is a counter, every other one a gauge. */
static const struct metric metrics[] = {
    {OF_THIS, "failoverd_healthy",
     "1 if the cluster has a quorum, and every role that should run is up.",
     .field = offsetof(struct status, healthy)},
    {OF_THIS, "failoverd_degraded",
     "1 if the cluster is healthy, but the status has a finding that needs attention.",
     .field = offsetof(struct status, degraded)},
    {OF_THIS, "failoverd_single_point_of_failure", "1 if one more failure would cause an outage.",
     .field = offsetof(struct status, single_point_of_failure)},
    {OF_THIS, "failoverd_unplanned_findings",
     "1 if the status has a problem or risk that is not due to planned work.",
     .value = has_unplanned_findings},
    {OF_THIS, "failoverd_only_giving_way",
     "1 if roles are down, but only to make room for roles of higher priority.",
     .field = offsetof(struct status, only_giving_way)},
    {OF_THIS, "failoverd_quorum", "1 if this member reaches a majority of the voters.",
     .field = offsetof(struct status, quorum.seen)},
    {OF_THIS, "failoverd_voters", "Number of voting members in the cluster.",
     .field = offsetof(struct status, quorum.voters_total)},
    {OF_THIS, "failoverd_voters_reachable",
     "Number of voters that this member reaches, including itself.",
     .field = offsetof(struct status, quorum.voters_heard)},
    {OF_THIS, "failoverd_votes_needed", "Number of votes needed for a majority.",
     .field = offsetof(struct status, quorum.votes_needed)},
    {OF_THIS, "failoverd_voters_spare",
     "How many more voters can fail before the cluster loses its quorum.",
     .field = offsetof(struct status, generation.spare)},
    {OF_THIS, "failoverd_voters_generation",
     "Number of changes to the set of voting members since quorum was last forced.",
     .field = offsetof(struct status, generation.number)},
    {OF_THIS, "failoverd_voters_forced", "How often an operator has forced quorum.",
     .field = offsetof(struct status, generation.forced)},
    {OF_THIS, "failoverd_voters_open",
     "0 while the new set of voters cannot vote yet after quorum was forced, otherwise 1.",
     .field = offsetof(struct status, generation.open)},
    {OF_THIS, "failoverd_voters_differ",
     "1 if the current voting members differ from those in the configuration.",
     .field = offsetof(struct status, file_voters_differ)},
    {OF_THIS, "failoverd_voters_change_accepted",
     "Number of voters that have accepted the pending change to the set of voting members.",
     .field = offsetof(struct status, generation.change.accepted)},
    {OF_THIS, "failoverd_voters_force_contested",
     "1 if a forced quorum is contested, and takes effect only when all members have joined it.",
     .field = offsetof(struct status, generation.contested)},
    {OF_THIS, "failoverd_joining",
     "1 while this member is joining the cluster, and has no vote until it hears the voters.",
     .field = offsetof(struct status, generation.joining)},
    {OF_THIS, "failoverd_maintenance",
     "1 if failover is suspended in the whole cluster for maintenance.", .value = is_disarmed},
    {OF_THIS, "failoverd_promise_seconds",
     "Minimum time between the loss of a role's owner and a takeover by another node.",
     .field = offsetof(struct status, timing.promise_ms), .unit = MS},
    {OF_THIS, "failoverd_uptime_seconds", "Time since the daemon was started.",
     .field = offsetof(struct status, uptime_ms), .unit = MS},
    {OF_THIS, "failoverd_worker_starts_total",
     "How often the guard process has started the daemon's worker process.",
     .field = offsetof(struct status, guard.worker_starts)},
    {OF_THIS, "failoverd_pauses_total",
     "How often the daemon stalled because the operating system scheduled it late.",
     .field = offsetof(struct status, pauses.count)},
    {OF_THIS, "failoverd_pause_longest_seconds",
     "The longest stall during which the operating system did not schedule the daemon.",
     .field = offsetof(struct status, pauses.longest_ms), .unit = MS},
    {OF_THIS, "failoverd_state_error",
     "1 if this member cannot write its state file, and so grants no votes.",
     .value = cannot_store},
    {OF_THIS, "failoverd_log_lines_lost_total",
     "Number of log lines that were dropped because the log's destination was too slow.",
     .field = offsetof(struct status, log_lines_lost)},
    {OF_THIS, "failoverd_watchdog_armed",
     "1 if a watchdog device is armed to reset this host when the daemon hangs.",
     .field = offsetof(struct status, watchdog.armed)},

    {OF_MEMBERS, "failoverd_member_up",
     "1 if this host and the member receive each other's heartbeats.", .value = peer_is_up},
    {OF_MEMBERS, "failoverd_member_heartbeat_age_seconds",
     "Time since the last heartbeat of the member.",
     .field = offsetof(struct status_member, age_ms), .unit = MS},
    {OF_MEMBERS, "failoverd_member_votes", "1 if the member currently has a vote.",
     .field = offsetof(struct status_member, votes)},
    {OF_MEMBERS, "failoverd_member_relearning",
     "1 if the member has lost its state file, and does not vote until it has recovered its state.",
     .field = offsetof(struct status_member, relearning)},
    {OF_MEMBERS, "failoverd_member_abstaining",
     "1 if the member currently abstains: it grants no new votes for leases.",
     .field = offsetof(struct status_member, abstaining)},
    {OF_MEMBERS, "failoverd_member_disk_fails", "1 if the member cannot write its state file.",
     .field = offsetof(struct status_member, disk_fails)},
    {OF_MEMBERS, "failoverd_member_witness_refuses",
     "1 if the member cannot write to the storage of the passive witness.",
     .field = offsetof(struct status_member, witness_refuses)},
    {OF_MEMBERS, "failoverd_member_strays",
     "Number of resources that run on the member although it does not own their role.",
     .field = offsetof(struct status_member, strays)},
    {OF_MEMBERS, "failoverd_member_paused", "1 if the member is paused, and so acquires no roles.",
     .field = offsetof(struct status_member, paused)},
    {OF_MEMBERS, "failoverd_member_config_differs",
     "1 if the member's configuration differs from this host's.",
     .field = offsetof(struct status_member, config_differs)},

    {OF_MEMBERS, "failoverd_witness_healthy",
     "1 if the storage of the passive witness has the expected identity and answers in time.",
     .field = offsetof(struct status_member, witness.health), .word = "good"},
    {OF_MEMBERS, "failoverd_witness_answer_seconds",
     "Response time of the last request to the storage of the passive witness.",
     .field = offsetof(struct status_member, witness.took_ms), .unit = MS},
    {OF_MEMBERS, "failoverd_witness_answer_age_seconds",
     "Time since the storage of the passive witness last answered.",
     .field = offsetof(struct status_member, witness.answered_ms), .unit = MS},
    {OF_MEMBERS, "failoverd_witness_needed",
     "Number of roles that this node owns only because of the passive witness's vote.",
     .field = offsetof(struct status_member, witness.needed_by)},

    {OF_PATHS, "failoverd_path_up", "1 if the member's heartbeats arrive on this network path.",
     .field = offsetof(struct status_member_path, heard)},
    {OF_PATHS, "failoverd_path_heartbeat_age_seconds",
     "Time since the last heartbeat arrived on this network path.",
     .field = offsetof(struct status_member_path, age_ms), .unit = MS},
    {OF_PATHS, "failoverd_path_round_trip_seconds",
     "Round-trip time of a heartbeat and its answer on this network path.",
     .field = offsetof(struct status_member_path, rtt_us), .unit = US},
    {OF_PATHS, "failoverd_path_loss_in_ratio",
     "Fraction of the datagrams from the other member that are lost on this network path.",
     .field = offsetof(struct status_member_path, loss_in_percent), .unit = PERCENT},
    {OF_PATHS, "failoverd_path_loss_out_ratio",
     "Fraction of the datagrams to the other member that are lost on this network path.",
     .field = offsetof(struct status_member_path, loss_out_percent), .unit = PERCENT},
    {OF_PATHS, "failoverd_path_send_errors_total",
     "Number of datagrams that this host could not send on this network path.",
     .field = offsetof(struct status_member_path, send_errors)},
    {OF_REFUSALS, "failoverd_refused_datagrams_total",
     "Number of received datagrams that were refused, by sender and reason; unknown senders have "
     "no member label.",
     .unit = ONE},

    {OF_ROLES, "failoverd_role_wanted",
     "1 if the role should run, that is, no operator has stopped it.",
     .field = offsetof(struct status_role, wanted), .word = "started"},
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
     .field = offsetof(struct status_role, taken_over_ms), .unit = MS},
    {OF_OWNED, "failoverd_role_resource_up",
     "1 if the resource is up on the node that owns its role.",
     .field = offsetof(struct status_role_resource, state), .word = "up"},
    {OF_ROLES, "failoverd_role_owner_unknown",
     "1 if the role may be owned by a node that this member cannot reach.",
     .field = offsetof(struct status_role, owner_unknown)},
    {OF_ROLES, "failoverd_role_epoch", "The epoch of the role, which grows with each new owner.",
     .field = offsetof(struct status_role, epoch)},
    {OF_ROLES, "failoverd_role_lease_left_seconds",
     "Time until this member's lease on the role expires; 0 when it has none.",
     .field = offsetof(struct status_role, lease_left_ms), .unit = MS},
    {OF_NODES, "failoverd_role_owner", "1 for the node that owns the role, 0 for the others.",
     .value = is_owner},
    {OF_NODES, "failoverd_role_ready", "1 if the node is ready to own the role now.",
     .field = offsetof(struct status_role_node, ready)},
    {OF_NODES, "failoverd_role_failures", "Number of recent failures of the role on the node.",
     .field = offsetof(struct status_role_node, failures)},
    {OF_NODES, "failoverd_role_penalty",
     "Sum of the weights of the role's probes that fail on the node; the role prefers the node "
     "with the lowest sum.",
     .field = offsetof(struct status_role_node, penalty)},
    {OF_NODES, "failoverd_role_may_still_run",
     "1 if the role may still run on the node: its lease has expired, but nothing proves that it "
     "stopped.",
     .field = offsetof(struct status_role_node, may_still_run)},

    {OF_ROLES, "failoverd_role_copies_in_sync",
     "Number of copies of the role's replicated data that are in sync, including the primary.",
     .field = offsetof(struct status_role, replication.in_sync)},
    {OF_ROLES, "failoverd_role_copies_wanted",
     "Number of copies of the role's replicated data that should be in sync, including the "
     "primary.",
     .field = offsetof(struct status_role, replication.wanted)},
    {OF_ROLES, "failoverd_role_writes_wait",
     "1 while writes on the primary are blocked, waiting for a missing replica.",
     .field = offsetof(struct status_role, replication.writes_wait)},
    {OF_COPIES, "failoverd_copy_in_sync",
     "1 if the replicated data on the member is the primary, or in sync with the primary.",
     .value = is_in_sync},
    {OF_COPIES, "failoverd_copy_lag_seconds",
     "Replication lag: how many seconds the replica on the member is behind the primary.",
     .field = offsetof(struct status_role_replication_copy, lag_ms), .unit = MS},
    {OF_COPIES, "failoverd_copy_lag_bytes",
     "Replication lag: how many bytes the replica on the member has yet to confirm.",
     .field = offsetof(struct status_role_replication_copy, lag_bytes)},
    {OF_COPIES, "failoverd_copy_archiving_fails",
     "1 if WAL archiving of the database on this node fails or is stuck.",
     .field = offsetof(struct status_role_replication_copy, archiving_fails)},

    {OF_RESOURCES, "failoverd_resource_up", "1 if the resource is up on this host.",
     .field = offsetof(struct status_resource, state), .word = "up"},
    {OF_RESOURCES, "failoverd_resource_restarts_total",
     "How often the resource was restarted on this host since its role came up here.",
     .field = offsetof(struct status_resource, restarts)},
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

/* Writes the samples of one metric. */
struct writer {
	struct buffer *buffer;
	const struct metric *metric;
	struct sample sample;
};

/* Returns false if the value is unknown. */
static bool find_value(const struct metric *metric, const struct sample *sample,
                       const cJSON *object, double *value)
{
	const struct decode_type *type = scopes[metric->scope].type;
	const cJSON *item = type == nullptr ? object : decode_source(type, object, metric->field);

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

/* Writes the sample of `object`. `first` and `second` are the values of the scope's labels. */
static void add_sample(struct writer *writer, const cJSON *object, const char *first,
                       const char *second)
{
	const char *const *labels = scopes[writer->metric->scope].labels;
	const char *const values[] = {first, second};
	double value;
	char mark = '{';

	writer->sample.second_label = second;
	if (!find_value(writer->metric, &writer->sample, object, &value))
		return;
	buffer_add(writer->buffer, "%s", writer->metric->name);
	for (size_t i = 0; i < COUNT_OF(values) && labels[i] != nullptr; i++) {
		buffer_add(writer->buffer, "%c", mark);
		add_label(writer->buffer, labels[i], values[i]);
		mark = ',';
	}
	buffer_add(writer->buffer, "%s %.15g\n", mark == ',' ? "}" : "", value);
}

static void add_refusals(struct writer *writer, const char *member, const cJSON *refused)
{
	const cJSON *count;

	cJSON_ArrayForEach(count, refused)
	{
		add_sample(writer, count, member, count->string != nullptr ? count->string : "");
	}
}

static void add_member(struct writer *writer, const struct status_member *member)
{
	const enum scope scope = writer->metric->scope;

	writer->sample.member = member;
	if (scope == OF_MEMBERS)
		add_sample(writer, member->json, member->name, "");
	if (scope == OF_REFUSALS)
		add_refusals(writer, member->name, member->refused);
	for (size_t i = 0; scope == OF_PATHS && i < member->paths.count; i++) {
		char number[16];

		(void)snprintf(number, sizeof number, "%u", (unsigned)i + 1);
		add_sample(writer, member->paths.at[i].json, member->name, number);
	}
}

static void add_role(struct writer *writer, const struct status_role *role)
{
	static const char *const phases[] = {"down", "starting", "up", "stopping"};

	writer->sample.role = role;
	switch (writer->metric->scope) {
	case OF_ROLES:
	case OF_TAKEOVERS:
		add_sample(writer, role->json, role->name, role->taken_over_from);
		break;
	case OF_PHASES:
		for (size_t i = 0; i < COUNT_OF(phases); i++)
			add_sample(writer, role->json, role->name, phases[i]);
		break;
	case OF_NODES:
		FOR_EACH (node, role->nodes)
			add_sample(writer, node->json, role->name, node->member);
		break;
	case OF_OWNED:
		FOR_EACH (resource, role->resources)
			add_sample(writer, resource->json, role->name, resource->name);
		break;
	case OF_COPIES:
		FOR_EACH (copy, role->replication.copies) {
			writer->sample.copy = copy;
			add_sample(writer, copy->json, role->name, copy->member);
		}
		break;
	case OF_THIS:
	case OF_MEMBERS:
	case OF_PATHS:
	case OF_REFUSALS:
	case OF_RESOURCES:
		break;
	}
}

static void add_head(struct buffer *buffer, const char *name, const char *help)
{
	const size_t length = strlen(name), end = strlen("_total");
	const bool is_counter = length > end && strcmp(name + length - end, "_total") == 0;

	buffer_add(buffer, "# HELP %s %s\n# TYPE %s %s\n", name, help, name,
	           is_counter ? "counter" : "gauge");
}

static void add_metric(struct buffer *buffer, const struct metric *metric,
                       const struct status *status)
{
	struct writer writer = {buffer, metric, {.status = status}};

	add_head(buffer, metric->name, metric->help);
	if (metric->scope == OF_THIS)
		add_sample(&writer, status->json, "", "");
	FOR_EACH (member, status->members)
		add_member(&writer, member);
	if (metric->scope == OF_REFUSALS)
		add_refusals(&writer, "", status->strangers.refused);
	/* A role that only other members have is known here only by a number, and soon
	 * disappears. */
	FOR_EACH (role, status->roles)
		if (role->configured)
			add_role(&writer, role);
	if (metric->scope == OF_RESOURCES)
		FOR_EACH (resource, status->resources)
			add_sample(&writer, resource->json, resource->role, resource->name);
}

/* Writes the renewal histogram. The document lists only the classes in use, but queries need the
 * same buckets in every scrape. Each power of two is the limit of a class, so the counts are exact;
 * the sum is an upper bound. */
static void add_renewals(struct buffer *buffer, const struct status_timing_renewals *renewals)
{
	static const char name[] = "failoverd_lease_renewal_seconds";
	double counts[BUCKETS] = {0}, all = 0, sum_ms = 0;
	const cJSON *class;

	cJSON_ArrayForEach(class, renewals->classes)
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

void metrics_write(struct buffer *buffer, const struct status *status)
{
	static const char *const labels[] = {"cluster", "member", "version"};

	add_head(buffer, "failoverd_up", "1 if the failoverd daemon on this host answers.");
	buffer_add(buffer, "failoverd_up %d\n", status != NULL);
	if (status == NULL)
		return;
	add_head(buffer, "failoverd_info", "Always 1; the labels identify the member.");
	const char *const values[] = {status->cluster, status->self, status->version};

	for (size_t i = 0; i < COUNT_OF(values); i++) {
		buffer_add(buffer, "%s", i == 0 ? "failoverd_info{" : ",");
		add_label(buffer, labels[i], values[i]);
	}
	buffer_add(buffer, "} 1\n");
	for (size_t i = 0; i < sizeof metrics / sizeof metrics[0]; i++)
		add_metric(buffer, &metrics[i], status);
	add_renewals(buffer, &status->timing.renewals);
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
