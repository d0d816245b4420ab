/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What comes of the comparisons: sentences, and whether this host may own a role. Nodes are counted
 * by their place in the list of the role here.
 */
#include <stdio.h>
#include <string.h>

#include "daemon/match/matcher.h"
#include "daemon/match/matcher_state.h"

/* A certificate that is about to end is in the log once a day. */
static const struct span REMIND = {24 * 3600 * 1000000000LL};

/* Long enough for a takeover or a cold start. Not for ever: a node may never get its vote, and one
 * that has forgotten the owner compares differently, so that two could yield to each other. */
enum { PATIENCE_PROMISES = 4 };

struct scene {
	struct match_node nodes[MEMBERS_MAX];
	uint8_t count, owner, self; /* `count`: none of them */
	bool claims;                /* this host owns the role, or is about to */
};

static const struct setup_role *role_of(const struct matcher *matcher, uint8_t match)
{
	return &matcher->settings.config->setup
	            .roles[matcher->settings.config->matches[match].role];
}

static struct span patience_of(const struct matcher *matcher)
{
	return span_times(timing_promise(matcher->settings.config->setup.timing),
	                  PATIENCE_PROMISES);
}

/* An owner that is heard keeps the role, whatever speaks against it as a candidate. A node that
 * yields stops doing so once the others agree with it. At a cold start, all are about to vote. */
static bool is_fit(const struct matcher *matcher, const struct candidate_view *candidate,
                   const struct role_view *view, struct instant now)
{
	const bool is_starting =
	    candidate->unfit == UNFIT_MUTE &&
	    instant_since(now, matcher->opened_at).ns < patience_of(matcher).ns;

	return candidate->member == view->owner || candidate->unfit == UNFIT_YIELDS || is_starting
	           ? candidate->reachable
	           : candidate_is_ready(candidate);
}

/* The nodes that fail another binding match of the same role. No node yields to those, or two
 * could yield to each other. */
static uint16_t failing_others(const struct matcher *matcher, uint8_t match)
{
	uint16_t nodes = 0;

	for (uint8_t i = 0; i < matcher->count; i++) {
		const struct match_item *other = &matcher->items[i];

		if (i != match && other->match->binds &&
		    other->match->role == matcher->items[match].match->role)
			nodes |=
			    other->verdict.odd | other->verdict.missing | other->verdict.unreadable;
	}
	return nodes;
}

static void survey(const struct matcher *matcher, uint8_t match, struct instant now,
                   struct scene *scene)
{
	const struct setup *setup = &matcher->settings.config->setup;
	const uint16_t failing = failing_others(matcher, match);
	struct role_view view;

	member_view_role(matcher->settings.member, matcher->items[match].match->role, now, &view);
	scene->count = scene->owner = scene->self = view.candidate_count;
	scene->claims = view.claim != CLAIM_NONE;
	for (uint8_t i = 0; i < view.candidate_count; i++) {
		const struct candidate_view *candidate = &view.candidates[i];
		const uint8_t member = candidate->member;

		/* What a lost node had there is of no interest until it is back. */
		scene->nodes[i] = (struct match_node){
		    .id = setup->members[member].id,
		    .report =
			candidate->reachable ? matcher_report(matcher, match, member, now) : NULL,
		    .is_fit = is_fit(matcher, candidate, &view, now) &&
		              (member == view.owner || (failing >> i & 1) == 0),
		};
		if (member == view.owner)
			scene->owner = i;
		if (member == setup->self)
			scene->self = i;
	}
}

/* Names with commas between them; "" for none. */
static const char *list(const struct matcher *matcher, uint8_t match, uint16_t nodes, char *out,
                        size_t size)
{
	const struct setup_role *role = role_of(matcher, match);
	size_t used = 0;

	out[0] = '\0';
	for (uint8_t i = 0; i < role->node_count && used < size; i++)
		if ((nodes >> i & 1) != 0)
			used += (size_t)snprintf(
			    out + used, size - used, "%s%s", used == 0 ? "" : ", ",
			    matcher->settings.config->setup.members[role->nodes[i]].name);
	return out;
}

static const char *subject_of(const struct config_match *match)
{
	return match->file[0] != '\0'              ? match->file
	       : match->glob[0] != '\0'            ? match->glob
	       : match->version[0] != '\0'         ? match->version
	       : match->certificate[0] != '\0'     ? match->certificate
	       : match->registry[0] != '\0'        ? match->registry
	       : match->service_account[0] != '\0' ? match->service_account
	                                           : match->command.words;
}

static void say_end(const struct match_item *item, const struct match_report *report,
                    const char *names, char *out)
{
	const unsigned days = report->days;

	if (days == 0)
		(void)snprintf(out, MATCH_SENTENCE_BYTES, "match %s: %s has ended on %s",
		               item->match->name, item->match->certificate, names);
	else
		(void)snprintf(out, MATCH_SENTENCE_BYTES, "match %s: %s ends within %u day%s on %s",
		               item->match->name, item->match->certificate, days,
		               days == 1 ? "" : "s", names);
}

/* The report of the node whose certificate ends first. */
static const struct match_report *first_to_end(const struct matcher *matcher, uint8_t match,
                                               uint16_t nodes)
{
	const struct setup_role *role = role_of(matcher, match);
	const struct match_report *first = NULL;

	for (uint8_t i = 0; i < role->node_count; i++) {
		const struct match_report *report =
		    (nodes >> i & 1) == 0
			? NULL
			: matcher_report(matcher, match, role->nodes[i], platform_now());

		if (report != NULL && (first == NULL || report->days < first->days))
			first = report;
	}
	return first;
}

bool matcher_sentence(const struct matcher *matcher, uint8_t match, enum match_trouble trouble,
                      char out[MATCH_SENTENCE_BYTES])
{
	enum { NAMES_BYTES = 160 };
	const struct match_item *item = &matcher->items[match];
	const char *name = item->match->name, *subject = subject_of(item->match);
	const uint16_t nodes = item->troubles[trouble].nodes;
	const struct match_report *ends;
	char odd[NAMES_BYTES], good[NAMES_BYTES];

	if (nodes == 0)
		return false;
	list(matcher, match, nodes, odd, sizeof odd);
	list(matcher, match, item->verdict.good, good, sizeof good);
	switch (trouble) {
	case TROUBLE_ODD:
		(void)snprintf(
		    out, MATCH_SENTENCE_BYTES,
		    item->match->differs
			? "match %s: %s%.200s is the same on %s and on %s, and should differ"
			: "match %s: %s%.200s on %s differs from that on %s",
		    name, item->match->service_account[0] != '\0' ? "the account of " : "", subject,
		    odd, good);
		break;
	case TROUBLE_MISSING:
		(void)snprintf(out, MATCH_SENTENCE_BYTES, "match %s: there is no %.200s on %s",
		               name, subject, odd);
		break;
	case TROUBLE_UNREADABLE:
		(void)snprintf(out, MATCH_SENTENCE_BYTES,
		               item->match->private_key[0] != '\0'
		                   ? "match %s: %.200s or its private key cannot be used on %s: "
		                     "see the log there"
		                   : "match %s: %.200s cannot be compared on %s: see the log there",
		               name, subject, odd);
		break;
	case TROUBLE_ENDS:
		ends = first_to_end(matcher, match, nodes);
		if (ends == NULL)
			return false;
		say_end(item, ends, odd, out);
		break;
	}
	return true;
}

static uint16_t ending(const struct scene *scene, uint16_t warn_days)
{
	uint16_t set = 0;

	for (uint8_t i = 0; i < scene->count; i++)
		if (scene->nodes[i].report != NULL && scene->nodes[i].report->state == MATCH_READ &&
		    scene->nodes[i].report->days <= warn_days)
			set |= (uint16_t)(1u << i);
	return set;
}

static void log_trouble(struct matcher *matcher, uint8_t match, enum match_trouble trouble)
{
	const struct match_item *item = &matcher->items[match];
	char sentence[MATCH_SENTENCE_BYTES];

	if (matcher_sentence(matcher, match, trouble, sentence))
		log_write(matcher->settings.log, LEVEL_WARNING, "%s", sentence);
	/* Why, only the node itself knows. */
	if (trouble == TROUBLE_UNREADABLE && item->is_ours && item->content.problem[0] != '\0')
		log_write(matcher->settings.log, LEVEL_WARNING, "match %s: %s", item->match->name,
		          item->content.problem);
}

static bool is_in_order(const struct match_item *item)
{
	for (unsigned t = 0; t < MATCH_TROUBLES; t++)
		if (item->troubles[t].nodes != 0)
			return false;
	return true;
}

static void note_troubles(struct matcher *matcher, uint8_t match, const struct scene *scene,
                          struct instant now)
{
	struct match_item *item = &matcher->items[match];
	const bool was_in_order = is_in_order(item);
	const uint16_t found[MATCH_TROUBLES] = {
	    [TROUBLE_ODD] = item->verdict.odd,
	    [TROUBLE_MISSING] = item->verdict.missing,
	    [TROUBLE_UNREADABLE] = item->verdict.unreadable,
	    [TROUBLE_ENDS] = ending(scene, item->match->warn_days),
	};

	for (unsigned t = 0; t < MATCH_TROUBLES; t++) {
		const bool is_new = found[t] != item->troubles[t].nodes;
		const bool is_daily = t == TROUBLE_ENDS &&
		                      instant_since(now, item->troubles[t].logged).ns >= REMIND.ns;

		item->troubles[t].nodes = found[t];
		if (is_new)
			item->troubles[t].since = now;
		if (found[t] == 0 || (!is_new && !is_daily))
			continue;
		item->troubles[t].logged = now;
		log_trouble(matcher, match, (enum match_trouble)t);
	}
	if (!was_in_order && is_in_order(item))
		log_write(matcher->settings.log, LEVEL_INFO,
		          "match %s: the nodes that are heard agree again", item->match->name);
}

/* The first reason of the role counts. */
static void find_reason(const struct matcher *matcher, uint8_t match, const struct scene *scene,
                        char why[BINDING_WHY_BYTES])
{
	const struct match_item *item = &matcher->items[match];
	char good[64];

	if (!item->match->binds || why[0] != '\0' || scene->claims || scene->self == scene->count ||
	    !match_yields(&item->verdict, scene->nodes, scene->count, scene->self))
		return;
	(void)snprintf(why, BINDING_WHY_BYTES, "match %s: what is here does not agree with %s",
	               item->match->name,
	               list(matcher, match, item->verdict.good, good, sizeof good));
}

/* Whether this host would still yield if the nodes that agree with the owner were lost. */
static bool is_outranked(const struct match_item *item, struct scene scene)
{
	if (!item->match->binds || scene.self == scene.count)
		return false;
	for (uint8_t i = 0; i < scene.count; i++)
		if ((item->verdict.good >> i & 1) != 0)
			scene.nodes[i].report = NULL;
	const struct match_verdict then =
	    match_judge(scene.nodes, scene.count, scene.count, item->match->differs);

	return match_yields(&then, scene.nodes, scene.count, scene.self);
}

static void tell_fitness(struct matcher *matcher, char why[ROLES_MAX][BINDING_WHY_BYTES],
                         uint64_t outranked)
{
	const uint64_t changed = outranked ^ matcher->outranked;

	matcher->outranked = outranked;
	for (uint8_t r = 0; r < matcher->settings.config->setup.role_count; r++) {
		if (strcmp(why[r], matcher->why[r]) == 0 && (changed >> r & 1) == 0)
			continue;
		memcpy(matcher->why[r], why[r], sizeof matcher->why[r]);
		matcher->settings.fitness(matcher->settings.context, r,
		                          why[r][0] == '\0' ? NULL : why[r],
		                          (outranked >> r & 1) == 0);
	}
}

static bool has_read(const struct scene *scene, uint8_t node)
{
	return node < scene->count && scene->nodes[node].report != NULL &&
	       scene->nodes[node].report->state == MATCH_READ;
}

/* The nodes are compared with the owner, and during a takeover with one that agreed with it. */
static void compare(const struct matcher *matcher, struct match_item *item,
                    const struct scene *scene, struct instant now)
{
	const uint16_t agreed = instant_before(now, item->agreed_until) ? item->agreed : 0;
	uint8_t reference = scene->owner;

	for (uint8_t i = 0; i < scene->count && !has_read(scene, reference); i++)
		if ((agreed >> i & 1) != 0)
			reference = i;
	item->verdict = match_judge(scene->nodes, scene->count, reference, item->match->differs);
	if (!has_read(scene, scene->owner))
		return;
	item->agreed = item->verdict.good;
	item->agreed_until = instant_plus(now, patience_of(matcher));
}

void matcher_judge(struct matcher *matcher, struct instant now)
{
	char why[ROLES_MAX][BINDING_WHY_BYTES] = {{0}};
	uint64_t outranked = 0;

	for (uint8_t i = 0; i < matcher->count; i++) {
		struct match_item *item = &matcher->items[i];
		struct scene scene;

		matcher_make_report(matcher, item, now);
		survey(matcher, i, now, &scene);
		compare(matcher, item, &scene, now);
		note_troubles(matcher, i, &scene, now);
		find_reason(matcher, i, &scene, why[item->match->role]);
		if (is_outranked(item, scene))
			outranked |= (uint64_t)1 << item->match->role;
	}
	tell_fitness(matcher, why, outranked);
}
