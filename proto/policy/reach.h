/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Decides whom this node asks on one network of the clients, and concludes from the answers and
 * from the other nodes' reports whether it is cut off there.
 *
 * Once a tick the caller passes in the answers, and calls reach_conclude. If reach_is_due, it then
 * updates the owners, and sends the questions of reach_ask.
 */
#pragma once

#include <stdint.h>

#include "proto/base/clock.h"
#include "proto/base/limits.h"
#include "proto/base/setup.h"
#include "proto/wire/reach_report.h"

enum reach_kind : uint8_t {
	TARGET_NONE,
	TARGET_GATEWAY,
	TARGET_NEIGHBOUR,
	TARGET_MEMBER, /* another member's own address */
	TARGET_ROLE,   /* the address of a role */
};

/* Switches that inspect ARP disable a port at more than 15 packets a second, so a round has at most
 * two questions, and there are at most five rounds a second. */
enum { REACH_QUESTIONS_MAX = 2, REACH_LANDMARKS_MAX = 10 };

struct reach_target {
	struct address address;
	enum reach_kind kind;
	bool is_known;    /* the target has answered, and has not been found to be gone since */
	bool has_replied; /* to the question that is open */
	uint8_t asked;    /* how many bits of `missed` are valid */
	uint32_t missed;  /* a bit for each question without an answer; bit 0 is the latest */
	struct instant asked_at, answered_at;
};

struct reach {
	struct span tick;
	uint8_t self;
	struct address network, own; /* `own` has no family if this node has no address there */
	/* Hosts that answer whichever node owns a role. */
	struct reach_target landmarks[REACH_LANDMARKS_MAX];
	/* By member: the address of one role that the member owns. */
	struct reach_target roles[MEMBERS_MAX];
	struct {
		struct reach_report report;
		struct instant at;
	} heard[MEMBERS_MAX];
	/* The last round: the landmark that it was mainly about, and the targets that it asked. */
	struct reach_target *focus, *asked[REACH_QUESTIONS_MAX];
	bool is_open;     /* the last round has not been concluded */
	bool will_report; /* the other nodes are to hear of the last round */
	bool is_troubled; /* a target that should answer does not do so reliably */
	struct instant asked_at, report_at;
	uint8_t rounds;       /* the number of rounds so far, up to a small limit */
	uint8_t quick_rounds; /* how many more rounds follow each other without a pause */
	/* While this node is cut off: the nodes that a landmark answers, which this node misses. */
	uint16_t better;
	struct address missing;
};

enum { REACH_REMEMBERED_MAX = 16 };

/* The addresses that have answered. Without them, the next worker would take a dead network for one
 * in which questions never get an answer. */
struct reach_memory {
	uint8_t count;
	struct address addresses[REACH_REMEMBERED_MAX];
};

/* Returns the shortest time between two rounds. */
struct span reach_tick(struct timing timing);
/* Returns the longest time from the death of a port until its node knows that it is cut off. */
struct span reach_verdict(struct timing timing);

/* The struct points into itself, and must not be moved afterwards. */
void reach_begin(struct reach *reach, const struct address *network, uint8_t self,
                 struct timing timing, struct instant now);

/* Returns whether the address is a landmark already. */
bool reach_has(struct reach *reach, const struct address *address);
/* Offers a host on this network as a landmark. It is ignored if there are enough good ones. */
void reach_offer(struct reach *reach, const struct address *address, enum reach_kind kind);
/* Sets this node's gateway on this network; a null pointer if it has none. */
void reach_set_gateway(struct reach *reach, const struct address *address);
/* Sets the address of a role that is up on the member; a null pointer if there is none. */
void reach_set_owner(struct reach *reach, uint8_t member, const struct address *address);

/* Appends the targets that have answered, as far as there is room. */
void reach_remember(const struct reach *reach, struct reach_memory *memory);
/* Notes that the address has answered an earlier worker. Returns false if it is no target yet. */
bool reach_recall(struct reach *reach, const struct address *address);

void reach_hear(struct reach *reach, uint8_t member, const struct reach_report *report,
                struct instant now);
void reach_answer(struct reach *reach, const struct address *address);
/* Makes the next rounds follow each other quickly. */
void reach_hurry(struct reach *reach);

/* Evaluates the answers. Returns true, and fills in *report, if the others should hear of them. */
bool reach_conclude(struct reach *reach, struct instant now, struct reach_report *report);
bool reach_is_due(const struct reach *reach, struct instant now);
/* Begins a round, and returns the number of addresses to ask for. */
unsigned reach_ask(struct reach *reach, struct instant now,
                   struct address questions[REACH_QUESTIONS_MAX]);

/* Discards the round, because this host could not send its questions. */
void reach_cancel(struct reach *reach);

/* Returns whether anything on the network answers this node. */
bool reach_hears_any(const struct reach *reach, struct instant now);
/* Returns whether a target that has answered before has fallen silent. */
bool reach_is_lost(const struct reach_target *target);
/* Returns how this node stands on the network, having missed its partner `since` then. */
enum side reach_side(const struct reach *reach, uint8_t partner, struct instant since);
