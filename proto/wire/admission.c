/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Turns an untrusted datagram into an authenticated page, or a reason for refusing it. The checks
 * run in order of cost, so that a flood from outsiders costs little.
 */
#include "proto/wire/admission.h"

#include <assert.h>
#include <string.h>

#include "proto/wire/heartbeat.h"
#include "proto/wire/wire.h"

static_assert(PATHS_MAX <= 8, "admission_recent.seen_on has a bit for each path");

static uint8_t member_of(const struct admission *admission, uint64_t id)
{
	for (uint8_t i = 0; i < admission->member_count; i++)
		if (admission->ids[i] == id)
			return i;
	return NO_MEMBER;
}

void admission_count(struct admission *admission, uint8_t member, enum refusal refusal)
{
	if (member < admission->member_count)
		admission->refused[member][refusal]++;
	else
		admission->refused_strangers[refusal]++;
}

static enum refusal refuse(struct admission *admission, uint8_t member, enum refusal reason)
{
	admission_count(admission, member, reason);
	return reason;
}

static bool open_tag_matches(const struct admission *admission, const uint8_t *datagram,
                             size_t length)
{
	for (uint8_t i = 0; i < admission->tag_key_count; i++)
		if (auth_tag_matches(datagram, length, &admission->tag_keys[i]))
			return true;
	return false;
}

/* The index of the sender's key that made the pair tag, or SEAL_KEYS_MAX. */
static uint8_t pair_key(const struct session_keys *session, const uint8_t *datagram, size_t length)
{
	for (uint8_t i = 0; i < session->key_count; i++)
		if (auth_tag_matches(datagram, length, &session->from[i]))
			return i;
	return SEAL_KEYS_MAX;
}

/* The index of the sender's key that signed it, or SEAL_KEYS_MAX. */
static uint8_t signing_key(const struct admission *admission, uint8_t sender,
                           const uint8_t *datagram, size_t length)
{
	for (uint8_t i = 0; i < admission->key_count[sender]; i++)
		if (auth_signature_matches(datagram, length, &admission->keys[sender][i]))
			return i;
	return SEAL_KEYS_MAX;
}

/* A datagram that has passed the cheap checks. */
struct offer {
	const uint8_t *bytes;
	size_t length;
	struct instant at;
	uint8_t sender;
	bool is_known_incarnation; /* of the incarnation that was heard last */
	uint8_t key; /* from pair_key; once the signature is checked, from signing_key */
};

static bool decodes(const struct offer *offer, struct heartbeat *page, struct error *error)
{
	return wire_decode(offer->bytes, offer->length - WIRE_TRAILER_BYTES, page, error) ==
	       CODE_OK;
}

/*
 * Nothing is parsed before the pair tag or the signature has proven the sender.
 *
 * The pair tag covers the same bytes, and only the two members can make it. So it proves the sender
 * as the signature does, at a fiftieth of the cost, with one exception: a thief of this member's
 * key can make such tags in the name of the others. A thief of a witness's key can vote in its
 * place anyway, so a witness checks the signature only of a new incarnation, which it would
 * remember beyond the theft. A node could be made to believe that a role is free, so it checks the
 * signature of everything but renewals.
 */
static enum refusal check_content(struct admission *admission, struct offer *offer,
                                  struct heartbeat *page, struct error *error)
{
	struct renewal *renewal = &admission->renewals[offer->sender];
	const bool is_paired = offer->key != SEAL_KEYS_MAX;
	const bool is_bare = auth_is_bare(offer->bytes, offer->length);
	const bool is_decoded = is_paired && decodes(offer, page, error);

	if (is_paired && admission->trusts_pairs && offer->is_known_incarnation)
		return is_decoded ? REFUSAL_NONE : REFUSAL_MALFORMED;
	/* A sender that omits signatures signs just before the last one expires: renewal.c. */
	if (is_decoded && (is_bare || !renewal->saw_bare) &&
	    renewal_covers(renewal, page, offer->at)) {
		renewal->saw_bare = is_bare;
		return REFUSAL_NONE;
	}
	/* It was delayed, or was meant for the previous process. */
	if (is_bare && is_paired)
		return REFUSAL_REPLAY;
	offer->key = signing_key(admission, offer->sender, offer->bytes, offer->length);
	if (offer->key == SEAL_KEYS_MAX)
		return REFUSAL_BAD_SIGNATURE;
	if (is_paired ? !is_decoded : !decodes(offer, page, error))
		return REFUSAL_MALFORMED;
	renewal_begin(renewal, page, admission->lease, offer->at);
	return REFUSAL_NONE;
}

/* The first eight bytes of the signature identify a page. */
static uint64_t short_signature(const uint8_t *datagram, size_t length)
{
	uint64_t value;
	memcpy(&value, datagram + length - WIRE_TRAILER_BYTES, sizeof value);
	return value;
}

/* Whether a page with this stamp was admitted recently. */
static bool remembers(const struct admission_recent *recent, struct stamp stamp)
{
	size_t slot = stamp.seq % LOSS_WINDOW;

	return recent->incarnation == stamp.incarnation && recent->seen_on[slot] != 0 &&
	       recent->seqs[slot] == stamp.seq;
}

static void remember(struct admission_recent *recent, struct stamp stamp, uint64_t signature,
                     uint8_t path)
{
	size_t slot = stamp.seq % LOSS_WINDOW;

	if (recent->incarnation != stamp.incarnation)
		*recent = (struct admission_recent){.incarnation = stamp.incarnation};
	recent->seqs[slot] = stamp.seq;
	recent->signatures[slot] = signature;
	recent->seen_on[slot] = (uint8_t)(1u << path);
}

/* An admitted page arrives again. On a new path it is the sender's intended copy, however late; on
 * the same path it is a replay. */
static enum refusal again(struct admission_recent *recent, struct stamp stamp, uint64_t signature,
                          uint8_t path)
{
	size_t slot = stamp.seq % LOSS_WINDOW;
	uint8_t bit = (uint8_t)(1u << path);

	if (recent->signatures[slot] != signature || (recent->seen_on[slot] & bit) != 0)
		return REFUSAL_REPLAY;
	recent->seen_on[slot] |= bit;
	return REFUSAL_TWIN;
}

/* The checks that cost a microsecond or two. On REFUSAL_NONE *sender is a member, and *paired is
 * from pair_key. */
static enum refusal check_cheap(const struct admission *admission, const uint8_t *datagram,
                                size_t length, struct instant now, struct wire_head *head,
                                uint8_t *sender, uint8_t *paired)
{
	enum code code = wire_peek(datagram, length, head);

	if (code == CODE_UNSUPPORTED)
		return REFUSAL_VERSION;
	if (code != CODE_OK)
		return REFUSAL_JUNK;
	if (head->cluster != admission->cluster)
		return REFUSAL_WRONG_CLUSTER;
	*sender = member_of(admission, head->sender);
	if (*sender != NO_MEMBER)
		*paired = pair_key(&admission->pairs[*sender], datagram, length);
	if (*paired != SEAL_KEYS_MAX)
		return REFUSAL_NONE;
	if ((*sender != NO_MEMBER && !session_accepts_open(&admission->pairs[*sender], now)) ||
	    !open_tag_matches(admission, datagram, length))
		return REFUSAL_BAD_TAG;
	return *sender == NO_MEMBER ? REFUSAL_UNKNOWN_KEY : REFUSAL_NONE;
}

enum refusal admission_receive(struct admission *admission, const uint8_t *datagram, size_t length,
                               struct arrival arrival,
                               const struct replay_window heard[MEMBERS_MAX],
                               struct heartbeat *heartbeat, uint8_t *sender, struct error *error)
{
	struct wire_head head;
	uint8_t from = NO_MEMBER;
	uint8_t paired = SEAL_KEYS_MAX;

	assert(arrival.path < PATHS_MAX);
	enum refusal reason =
	    check_cheap(admission, datagram, length, arrival.at, &head, &from, &paired);
	if (reason != REFUSAL_NONE)
		return refuse(admission, arrival.source, reason);
	if (arrival.source != from)
		return refuse(admission, from, REFUSAL_SOURCE);
	/* Our own datagram, reflected. */
	if (from == admission->self)
		return refuse(admission, from, REFUSAL_REPLAY);

	struct admission_recent *recent = &admission->recent[from];
	uint64_t signature = short_signature(datagram, length);
	if (remembers(recent, head.stamp)) {
		reason = again(recent, head.stamp, signature, arrival.path);
		if (reason == REFUSAL_TWIN) {
			heartbeat->stamp = head.stamp;
			*sender = from;
		}
		return refuse(admission, from, reason);
	}
	if (!replay_window_is_news(&heard[from], head.stamp))
		return refuse(admission, from, REFUSAL_REPLAY);
	struct session_keys *session = &admission->pairs[from];
	const bool is_paired = paired != SEAL_KEYS_MAX;
	if (!session_may_check(session, is_paired, arrival.at))
		return refuse(admission, from, REFUSAL_TOO_MANY);
	struct offer offer = {.bytes = datagram,
	                      .length = length,
	                      .at = arrival.at,
	                      .sender = from,
	                      .is_known_incarnation =
	                          head.stamp.incarnation == heard[from].newest.incarnation,
	                      .key = paired};
	struct heartbeat page;
	reason = check_content(admission, &offer, &page, error);
	if (reason != REFUSAL_BAD_SIGNATURE && reason != REFUSAL_REPLAY)
		session_heard(session, offer.key, is_paired, arrival.at);
	if (reason != REFUSAL_NONE)
		return refuse(admission, from, reason);
	remember(recent, head.stamp, signature, arrival.path);
	heartbeat_copy(heartbeat, &page);
	*sender = from;
	return REFUSAL_NONE;
}

const char *refusal_word(enum refusal refusal)
{
	static const char *const words[REFUSALS] = {
	    [REFUSAL_NONE] = "let-in",
	    [REFUSAL_TWIN] = "twin",
	    [REFUSAL_JUNK] = "junk",
	    [REFUSAL_VERSION] = "version",
	    [REFUSAL_WRONG_CLUSTER] = "wrong-cluster",
	    [REFUSAL_BAD_TAG] = "bad-tag",
	    [REFUSAL_UNKNOWN_KEY] = "unknown-key",
	    [REFUSAL_SOURCE] = "source",
	    [REFUSAL_REPLAY] = "replay",
	    [REFUSAL_TOO_MANY] = "too-many",
	    [REFUSAL_BAD_SIGNATURE] = "bad-signature",
	    [REFUSAL_MALFORMED] = "malformed",
	};
	return words[refusal];
}
