/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A switch port can stop forwarding and keep its carrier. So each node asks, by ARP or neighbour
 * solicitation, for hosts on the network of a role's address: a standby for the owner's address,
 * and otherwise for a landmark, which is the gateway, a neighbour or another member. That is one
 * question a second. When an answer changes, all nodes ask quickly for a while, and tell each other
 * the results.
 *
 * Silence alone proves nothing: a neighbour may have left, and clouds and isolated ports never
 * answer for a role's address. A node is cut off only if
 *
 *   - a landmark is silent to this node, while it answers another node now;
 *   - that landmark is this node's gateway, or nothing else answers this node either; and
 *   - that other node does not get answers from this node's role.
 *
 * So a fault that all nodes share cuts nobody off. Safety does not depend on any of this.
 */
#include "proto/policy/reach.h"

#include "proto/base/count.h"

enum {
	TICK_MS = 200,
	REST_TICKS = 5,
	/* A target is silent after SILENT_MISSES among its last SILENT_OF questions, so a port that
	 * loses most of its frames counts as dead. */
	SILENT_MISSES = 8,
	SILENT_OF = 10,
	/* A target answers after this many replies in a row, with at most one miss in all of its
	 * history. Losses that all nodes share then almost never look like one node's fault. */
	ANSWERS_RUN = 6,
	HISTORY = 32,
	/* A report this young is about an answer that came after the silence here had begun. */
	PROOF_TICKS = 2,
	/* A report is believed for so long, which outlasts the loss of one at the resting pace. */
	REPORT_TICKS = 3 * REST_TICKS,
	/* The first rounds count as trouble, so that the others name their landmarks at once. */
	FIRST_ROUNDS = 2,
	MEMBER_LANDMARKS_MAX = 3,
	ENOUGH_LANDMARKS = 4,
};

constexpr struct span REPORT_AT_REST = {10'000'000'000};
constexpr struct span VERIFY_AFTER = {30'000'000'000};
/* A role's address that stays silent on a network that works is taken to be filtered. */
constexpr struct span FILTERED_AFTER = {300'000'000'000};

struct span reach_tick(struct timing timing)
{
	return span_longer(timing.heartbeat, span_ms(TICK_MS));
}

/* At worst the node has to try a second landmark, because no other node can ask the first, and the
 * other node has to replace a history with recent misses. One tick is for the other nodes to hear
 * of the trouble, and one for their report. */
struct span reach_verdict(struct timing timing)
{
	const struct span tick = reach_tick(timing);
	const int64_t heartbeats = (tick.ns + timing.heartbeat.ns - 1) / timing.heartbeat.ns;

	return span_times(timing.heartbeat,
	                  heartbeats * (REST_TICKS + SILENT_MISSES + HISTORY + 2));
}

void reach_begin(struct reach *reach, const struct address *network, uint8_t self,
                 struct timing timing, struct instant now)
{
	*reach = (struct reach){.tick = reach_tick(timing),
	                        .self = self,
	                        .network = *network,
	                        .asked_at = INSTANT_PAST,
	                        .report_at = now};
	for (uint8_t i = 0; i < MEMBERS_MAX; i++)
		reach->heard[i].at = INSTANT_PAST;
}

/* Ticks come a little early or late, so half a tick is allowed for. */
static bool is_within(const struct reach *reach, struct instant then, int ticks, struct instant now)
{
	return instant_before(
	    instant_minus(now, span_divided(span_times(reach->tick, 2 * ticks + 1), 2)), then);
}

/* --- what is known of one target */

static bool has_missed(const struct reach_target *target, unsigned questions)
{
	return (~target->missed & ((1U << questions) - 1)) == 0;
}

static bool has_answered(const struct reach_target *target, unsigned questions)
{
	return target->asked >= questions && (target->missed & ((1U << questions) - 1)) == 0;
}

static enum reach_state state_of(const struct reach_target *target)
{
	if (set_size(target->missed & ((1U << SILENT_OF) - 1)) >= SILENT_MISSES)
		return REACH_SILENT;
	return has_answered(target, ANSWERS_RUN) && set_size(target->missed) <= 1 ? REACH_ANSWERS
	                                                                          : REACH_UNSURE;
}

bool reach_is_lost(const struct reach_target *target)
{
	return target->is_known && state_of(target) == REACH_SILENT;
}

/* --- the targets */

static void set_target(struct reach *reach, struct reach_target *target,
                       const struct address *address, enum reach_kind kind)
{
	*target = (struct reach_target){.address = *address,
	                                .kind = kind,
	                                .asked_at = INSTANT_PAST,
	                                .answered_at = INSTANT_PAST};
	if (reach->focus == target)
		reach->focus = nullptr;
	for (unsigned i = 0; i < REACH_QUESTIONS_MAX; i++)
		if (reach->asked[i] == target)
			reach->asked[i] = nullptr;
}

static struct reach_target *find_landmark(struct reach *reach, const struct address *address)
{
	for (unsigned i = 0; i < REACH_LANDMARKS_MAX; i++)
		if (reach->landmarks[i].kind != TARGET_NONE &&
		    address_is_same(&reach->landmarks[i].address, address))
			return &reach->landmarks[i];
	return nullptr;
}

bool reach_has(struct reach *reach, const struct address *address)
{
	return find_landmark(reach, address) != nullptr;
}

/* Returns an empty place, or else that of a landmark that did not answer. The first place is the
 * gateway's. */
static struct reach_target *find_room(struct reach *reach)
{
	struct reach_target *room = nullptr;

	for (unsigned i = 1; i < REACH_LANDMARKS_MAX; i++) {
		struct reach_target *each = &reach->landmarks[i];

		if (each->kind == TARGET_NONE)
			return each;
		if (!each->is_known && has_missed(each, 1) && each != reach->focus)
			room = each;
	}
	return room;
}

static unsigned count_landmarks(const struct reach *reach, enum reach_kind kind)
{
	unsigned count = 0;

	for (unsigned i = 0; i < REACH_LANDMARKS_MAX; i++)
		count += reach->landmarks[i].kind == kind && !has_missed(&reach->landmarks[i], 1);
	return count;
}

static const struct reach_entry *find_entry(const struct reach_report *report,
                                            const struct address *address)
{
	for (uint8_t i = 0; i < report->count; i++)
		if (address_is_same(&report->entries[i].address, address))
			return &report->entries[i];
	return nullptr;
}

/* The first entry of a report is the landmark that its sender relies on. */
static bool is_first_entry(const struct reach *reach, const struct address *address)
{
	for (uint8_t p = 0; p < MEMBERS_MAX; p++) {
		const struct reach_report *report = &reach->heard[p].report;

		if (report->count > 0 && find_entry(report, address) == report->entries)
			return true;
	}
	return false;
}

void reach_offer(struct reach *reach, const struct address *address, enum reach_kind kind)
{
	struct reach_target *target = find_landmark(reach, address);

	if (target != nullptr) {
		if (kind == TARGET_MEMBER && target->kind == TARGET_NEIGHBOUR)
			target->kind = kind;
		return;
	}
	const unsigned enough = kind == TARGET_MEMBER ? MEMBER_LANDMARKS_MAX : ENOUGH_LANDMARKS;

	if ((count_landmarks(reach, kind) < enough || is_first_entry(reach, address)) &&
	    (target = find_room(reach)) != nullptr)
		set_target(reach, target, address, kind);
}

static void replace(struct reach *reach, struct reach_target *target, const struct address *address,
                    enum reach_kind kind)
{
	if (address == nullptr)
		set_target(reach, target, &(struct address){}, TARGET_NONE);
	else if (!address_is_same(&target->address, address))
		set_target(reach, target, address, kind);
}

void reach_set_gateway(struct reach *reach, const struct address *address)
{
	struct reach_target *other = address != nullptr ? find_landmark(reach, address) : nullptr;

	if (other != nullptr && other != reach->landmarks)
		replace(reach, other, nullptr, TARGET_NONE);
	replace(reach, reach->landmarks, address, TARGET_GATEWAY);
}

void reach_set_owner(struct reach *reach, uint8_t member, const struct address *address)
{
	replace(reach, &reach->roles[member], address, TARGET_ROLE);
}

static bool recall(struct reach_target *targets, unsigned count, const struct address *address)
{
	for (struct reach_target *each = targets; each < targets + count; each++)
		if (each->kind != TARGET_NONE && address_is_same(&each->address, address))
			return each->is_known = true;
	return false;
}

bool reach_recall(struct reach *reach, const struct address *address)
{
	return recall(reach->landmarks, REACH_LANDMARKS_MAX, address) ||
	       recall(reach->roles, MEMBERS_MAX, address);
}

static void remember(const struct reach_target *targets, unsigned count,
                     struct reach_memory *memory)
{
	for (unsigned i = 0; i < count && memory->count < REACH_REMEMBERED_MAX; i++)
		if (targets[i].is_known && targets[i].kind != TARGET_MEMBER)
			memory->addresses[memory->count++] = targets[i].address;
}

void reach_remember(const struct reach *reach, struct reach_memory *memory)
{
	remember(reach->landmarks, REACH_LANDMARKS_MAX, memory);
	remember(reach->roles, MEMBERS_MAX, memory);
}

/* --- what the other nodes say */

static bool is_troubled_peer(const struct reach *reach, uint8_t p, struct instant now)
{
	return reach->heard[p].report.is_troubled &&
	       is_within(reach, reach->heard[p].at, REPORT_TICKS, now);
}

/* Returns the nodes that have said within so many ticks that the address answers them. */
static uint16_t vouchers(const struct reach *reach, const struct address *address, int ticks,
                         struct instant now)
{
	uint16_t nodes = 0;

	for (uint8_t p = 0; p < MEMBERS_MAX; p++) {
		const struct reach_entry *entry = find_entry(&reach->heard[p].report, address);

		if (entry != nullptr && entry->state == REACH_ANSWERS &&
		    is_within(reach, reach->heard[p].at, ticks, now))
			nodes |= (uint16_t)(1U << p);
	}
	return nodes;
}

static bool is_vouched(const struct reach *reach, const struct reach_target *target,
                       struct instant now)
{
	return vouchers(reach, &target->address, REPORT_TICKS, now) != 0;
}

static bool is_wanted(const struct reach *reach, const struct reach_target *target,
                      struct instant now)
{
	for (uint8_t p = 0; p < MEMBERS_MAX; p++) {
		const struct reach_report *report = &reach->heard[p].report;

		if (is_troubled_peer(reach, p, now) &&
		    find_entry(report, &target->address) == report->entries)
			return true;
	}
	return false;
}

void reach_hurry(struct reach *reach)
{
	reach->quick_rounds = HISTORY;
}

void reach_hear(struct reach *reach, uint8_t member, const struct reach_report *report,
                struct instant now)
{
	const bool is_new_proof = reach->is_troubled && report->entries->state == REACH_ANSWERS &&
	                          reach->heard[member].report.entries->state != REACH_ANSWERS;

	if (is_new_proof || (report->is_troubled && !is_troubled_peer(reach, member, now)))
		reach_hurry(reach);
	reach->heard[member].report = *report;
	reach->heard[member].at = now;
}

/* --- asking */

static bool is_working(const struct reach *reach, const struct reach_target *target,
                       struct instant now)
{
	return has_answered(target, 2) && is_within(reach, target->asked_at, REST_TICKS + 1, now);
}

bool reach_hears_any(const struct reach *reach, struct instant now)
{
	bool does = false;

	for (unsigned i = 0; i < REACH_LANDMARKS_MAX; i++)
		does |= is_working(reach, &reach->landmarks[i], now);
	for (uint8_t p = 0; p < MEMBERS_MAX; p++)
		does |= is_working(reach, &reach->roles[p], now);
	return does;
}

/* How much a question to a landmark would help to tell which node is cut off. */
enum merit {
	MERIT_NONE,
	MERIT_MEMBER,
	MERIT_NEIGHBOUR,
	MERIT_GATEWAY,
	MERIT_WANTED,  /* a node in trouble relies on it */
	MERIT_VOUCHED, /* it answers another node, and nothing answers this one */
	MERIT_DOUBTED, /* it is the gateway, and has missed a question that it should answer */
};

static enum merit merit_of(const struct reach *reach, const struct reach_target *target,
                           struct instant now)
{
	static const enum merit usual[] = {[TARGET_GATEWAY] = MERIT_GATEWAY,
	                                   [TARGET_NEIGHBOUR] = MERIT_NEIGHBOUR,
	                                   [TARGET_MEMBER] = MERIT_MEMBER};
	const bool is_silent = state_of(target) == REACH_SILENT;
	const bool has_voucher = is_vouched(reach, target, now);

	if (target->kind == TARGET_GATEWAY && state_of(target) != REACH_ANSWERS &&
	    target->missed != 0 && (has_voucher || (target->is_known && !is_silent)))
		return MERIT_DOUBTED;
	if (has_voucher && (reach->better != 0 || !reach_hears_any(reach, now)))
		return MERIT_VOUCHED;
	if (!is_silent && is_wanted(reach, target, now))
		return MERIT_WANTED;
	return target->is_known && !is_silent ? usual[target->kind] : MERIT_NONE;
}

/* The focus stays the same among equals, so that its history fills quickly. Landmarks
 * without any merit take turns. */
static struct reach_target *choose_focus(struct reach *reach, struct instant now)
{
	struct reach_target *best = reach->focus;
	enum merit most = best != nullptr ? merit_of(reach, best, now) : MERIT_NONE;

	for (unsigned i = 0; i < REACH_LANDMARKS_MAX; i++) {
		struct reach_target *each = &reach->landmarks[i];

		if (each->kind == TARGET_NONE)
			continue;
		const enum merit merit = merit_of(reach, each, now);

		if (best == nullptr || merit > most ||
		    (most == MERIT_NONE && instant_before(each->asked_at, best->asked_at))) {
			best = each;
			most = merit;
		}
	}
	return best;
}

static bool is_stale(const struct reach_target *target, struct instant now)
{
	return instant_before(target->asked_at, instant_minus(now, VERIFY_AFTER));
}

/* Returns how urgent a second landmark is; 0 if it need not be asked. While the focus fails, one
 * that answers is asked again, and the others take turns. */
static int need_of_landmark(const struct reach *reach, const struct reach_target *target,
                            struct instant now)
{
	if (target->kind == TARGET_NONE || target == reach->focus)
		return 0;
	if (has_missed(reach->focus, 1))
		return has_answered(target, 1) ? 2 : 1;
	return is_stale(target, now) || (target->is_known && state_of(target) != REACH_ANSWERS);
}

static struct reach_target *choose_second(struct reach *reach, struct instant now)
{
	struct reach_target *best = nullptr;
	int most = 0;

	for (unsigned i = 0; reach->focus != nullptr && i < REACH_LANDMARKS_MAX; i++) {
		struct reach_target *each = &reach->landmarks[i];
		const int need = need_of_landmark(reach, each, now);

		if (need > most ||
		    (need == most && need > 0 && instant_before(each->asked_at, best->asked_at))) {
			best = each;
			most = need;
		}
	}
	return best;
}

/* An address that answers is asked only once a second, to spare its owner's port. One that has
 * never answered is only tried again now and then. */
static int need_of_role(const struct reach *reach, uint8_t owner, struct instant now)
{
	const struct reach_target *target = &reach->roles[owner];
	const bool is_silent = state_of(target) == REACH_SILENT;

	if (target->kind == TARGET_NONE || owner == reach->self)
		return 0;
	if (is_silent && !target->is_known)
		return is_stale(target, now);
	if (!is_silent && (target->missed != 0 || is_troubled_peer(reach, owner, now)))
		return 2;
	return is_silent || !is_within(reach, target->asked_at, REST_TICKS - 1, now);
}

static struct reach_target *choose_role(struct reach *reach, struct instant now)
{
	struct reach_target *best = nullptr;
	int most = 0;

	for (uint8_t p = 0; p < MEMBERS_MAX; p++) {
		struct reach_target *each = &reach->roles[p];
		const int need = need_of_role(reach, p, now);

		if (need > most ||
		    (need == most && need > 0 && instant_before(each->asked_at, best->asked_at))) {
			best = each;
			most = need;
		}
	}
	return best;
}

static bool is_any_peer_troubled(const struct reach *reach, struct instant now)
{
	for (uint8_t p = 0; p < MEMBERS_MAX; p++)
		if (is_troubled_peer(reach, p, now))
			return true;
	return false;
}

static bool is_report_due(const struct reach *reach, struct instant now)
{
	return reach->quick_rounds > 0 || reach->is_troubled || is_any_peer_troubled(reach, now) ||
	       instant_reached(now, reach->report_at);
}

bool reach_is_due(const struct reach *reach, struct instant now)
{
	return reach->quick_rounds > 0 || !is_within(reach, reach->asked_at, REST_TICKS - 1, now);
}

unsigned reach_ask(struct reach *reach, struct instant now,
                   struct address questions[REACH_QUESTIONS_MAX])
{
	struct reach_target *role = choose_role(reach, now);
	unsigned count = 0;

	reach->focus = choose_focus(reach, now);
	reach->will_report = is_report_due(reach, now);
	const bool needs_focus =
	    role == nullptr || !has_answered(role, 1) || reach->will_report ||
	    (reach->focus != nullptr && state_of(reach->focus) != REACH_ANSWERS &&
	     (reach->focus->is_known || is_stale(reach->focus, now)));
	struct reach_target *const wishes[] = {role, needs_focus ? reach->focus : nullptr,
	                                       choose_second(reach, now)};

	reach->asked[0] = reach->asked[1] = nullptr;
	for (unsigned i = 0; i < COUNT_OF(wishes) && count < REACH_QUESTIONS_MAX; i++) {
		if (wishes[i] == nullptr)
			continue;
		wishes[i]->has_replied = false;
		wishes[i]->asked_at = now;
		questions[count] = wishes[i]->address;
		reach->asked[count++] = wishes[i];
	}
	reach->asked_at = now;
	reach->is_open = true;
	if (reach->quick_rounds > 0)
		reach->quick_rounds--;
	return count;
}

void reach_cancel(struct reach *reach)
{
	reach->is_open = false;
}

/* --- concluding */

void reach_answer(struct reach *reach, const struct address *address)
{
	for (unsigned i = 0; i < REACH_QUESTIONS_MAX; i++)
		if (reach->asked[i] != nullptr &&
		    address_is_same(&reach->asked[i]->address, address))
			reach->asked[i]->has_replied = true;
}

static void record(struct reach *reach, struct reach_target *target)
{
	const bool is_change =
	    target->has_replied ? has_missed(target, 1) : has_answered(target, 1);

	if (is_change && (target == reach->focus || target->kind == TARGET_ROLE))
		reach_hurry(reach);
	target->missed = target->missed << 1 | !target->has_replied;
	if (target->asked < HISTORY)
		target->asked++;
	target->is_known |= target->has_replied;
	if (target->has_replied)
		target->answered_at = target->asked_at;
}

/* A host that is silent on a network that works has left. The gateway is still missed then. */
static void forget_if_gone(const struct reach *reach, struct reach_target *target,
                           struct instant now)
{
	const bool has_left =
	    target->kind == TARGET_ROLE
		? instant_before(target->answered_at, instant_minus(now, FILTERED_AFTER))
		: target->kind != TARGET_GATEWAY && has_missed(target, 3);

	if (has_left && reach_hears_any(reach, now))
		target->is_known = false;
}

static bool is_troubled(const struct reach *reach, struct instant now)
{
	const struct reach_target *focus = reach->focus;

	for (uint8_t p = 0; p < MEMBERS_MAX; p++)
		if (reach->roles[p].is_known && state_of(&reach->roles[p]) != REACH_ANSWERS &&
		    reach->roles[p].missed != 0)
			return true;
	return reach->rounds <= FIRST_ROUNDS || reach->better != 0 ||
	       (focus != nullptr && focus->missed != 0 && state_of(focus) != REACH_ANSWERS &&
	        (focus->is_known || merit_of(reach, focus, now) >= MERIT_VOUCHED));
}

/* Returns those of the nodes that have no sign of life from this node's role. */
static uint16_t without_doubters(const struct reach *reach, uint16_t nodes)
{
	const struct reach_target *own = &reach->roles[reach->self];

	for (uint8_t p = 0; own->kind != TARGET_NONE && p < MEMBERS_MAX; p++) {
		const struct reach_entry *entry =
		    find_entry(&reach->heard[p].report, &own->address);

		if (entry != nullptr && entry->state != REACH_SILENT)
			nodes &= (uint16_t)~(1U << p);
	}
	return nodes;
}

static void judge(struct reach *reach, struct instant now)
{
	const struct reach_target *focus = reach->focus;

	if (reach->better != 0) {
		const struct reach_target *missing = find_landmark(reach, &reach->missing);

		reach->better = missing == nullptr || state_of(missing) == REACH_ANSWERS
		                    ? 0
		                    : vouchers(reach, &reach->missing, REPORT_TICKS, now);
	}
	if (reach->better != 0 || focus == nullptr || state_of(focus) != REACH_SILENT ||
	    !has_missed(focus, 1) || !is_within(reach, focus->asked_at, PROOF_TICKS, now) ||
	    (focus->kind != TARGET_GATEWAY && reach_hears_any(reach, now)))
		return;
	reach->better = without_doubters(reach, vouchers(reach, &focus->address, PROOF_TICKS, now));
	reach->missing = focus->address;
}

static void add_entry(const struct reach *reach, struct reach_report *report,
                      const struct reach_target *target)
{
	const bool is_current = target == reach->asked[0] || target == reach->asked[1];
	const enum reach_state state = state_of(target);

	if (report->count < REACH_ENTRIES_MAX && find_entry(report, &target->address) == nullptr)
		report->entries[report->count++] = (struct reach_entry){
		    target->address, state == REACH_ANSWERS && !is_current ? REACH_UNSURE : state};
}

static void fill_report(const struct reach *reach, struct instant now, struct reach_report *report)
{
	*report =
	    (struct reach_report){.network = reach->network, .is_troubled = reach->is_troubled};
	if (reach->focus != nullptr)
		add_entry(reach, report, reach->focus);
	if (reach->own.family != 0)
		report->entries[report->count++] = (struct reach_entry){reach->own, REACH_OWN};
	for (uint8_t p = 0; p < MEMBERS_MAX; p++)
		if (reach->roles[p].kind != TARGET_NONE && is_troubled_peer(reach, p, now))
			add_entry(reach, report, &reach->roles[p]);
	for (unsigned i = 0; i < REACH_LANDMARKS_MAX; i++)
		if (reach->landmarks[i].is_known && reach->landmarks[i].kind != TARGET_MEMBER)
			add_entry(reach, report, &reach->landmarks[i]);
	/* A neighbour that this node found only after its port had died may answer the others. */
	for (unsigned i = 0; reach->is_troubled && i < REACH_LANDMARKS_MAX; i++)
		if (reach->landmarks[i].kind == TARGET_NEIGHBOUR)
			add_entry(reach, report, &reach->landmarks[i]);
}

bool reach_conclude(struct reach *reach, struct instant now, struct reach_report *report)
{
	const bool was_open = reach->is_open, was_troubled = reach->is_troubled;

	for (unsigned i = 0; was_open && i < REACH_QUESTIONS_MAX; i++)
		if (reach->asked[i] != nullptr) {
			record(reach, reach->asked[i]);
			forget_if_gone(reach, reach->asked[i], now);
		}
	reach->is_open = false;
	judge(reach, now);
	if (!was_open)
		return false;
	if (reach->rounds <= FIRST_ROUNDS)
		reach->rounds++;
	reach->is_troubled = is_troubled(reach, now);
	if (reach->is_troubled && !was_troubled)
		reach_hurry(reach);
	/* The verdict waits for the focus, so its history is filled without a pause. */
	if (reach->quick_rounds == 0 && reach->focus != nullptr &&
	    state_of(reach->focus) == REACH_UNSURE &&
	    (reach->is_troubled || is_any_peer_troubled(reach, now)))
		reach->quick_rounds = 1;
	if (!reach->will_report && !reach->is_troubled)
		return false;
	reach->report_at = instant_plus(now, REPORT_AT_REST);
	fill_report(reach, now, report);
	return true;
}

/* --- two nodes alone */

static bool has_answered_since(const struct reach_target *target, struct instant since)
{
	return has_answered(target, 1) && instant_reached(target->answered_at, since);
}

/* The partner's own addresses are silent if the partner is dead, so only other hosts can show that
 * this node is cut off. */
enum side reach_side(const struct reach *reach, uint8_t partner, struct instant since)
{
	const struct reach_target *role = &reach->roles[partner];
	bool knows_others = false, hears_others = false;

	if (has_answered_since(role, since) && state_of(role) == REACH_ANSWERS)
		return SIDE_WORKS;
	for (unsigned i = 0; i < REACH_LANDMARKS_MAX; i++) {
		const struct reach_target *each = &reach->landmarks[i];

		if (each->kind == TARGET_MEMBER || !each->is_known)
			continue;
		knows_others = true;
		hears_others |= has_answered_since(each, since) && set_size(each->missed) <= 2;
	}
	if (!hears_others)
		return knows_others ? SIDE_DOUBTED : SIDE_UNKNOWN;
	return role->is_known && has_missed(role, 3) ? SIDE_WORKS_ALONE : SIDE_WORKS;
}
