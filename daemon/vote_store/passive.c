/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The store numbers its values, while the member identifies votes by their marks. The last read
 * maps one to the other. A write that follows any other mark is stale, and is answered with the
 * current votes.
 */
#include "daemon/vote_store/passive.h"

#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "config/print.h"
#include "daemon/base/timer.h"
#include "daemon/io/writer.h"
#include "daemon/platform/platform.h"
#include "daemon/vote_store/helper.h"

/*
 * The file witness-verified holds only the digest. A revoked key gains nothing from it, because
 * anything that it signs later has another digest. Writing the same bytes back is like restoring a
 * backup, which needs no key and which the member detects by the version.
 *
 * Nothing waits for the file. If it is missing, damaged or stale, fewer votes are accepted.
 */

enum {
	DIGEST_BYTES = 32,
	/* The least time between two writes of the digest file. It is longer while votes are being
	 * renewed, since they are soon replaced, to spare the disk. */
	AT_REST_MS = 1000,
	RENEWED_MS = 60 * 1000,
};

struct verified {
	uint8_t digest[DIGEST_BYTES]; /* the digest of the last verified votes; all zero if none */
	uint8_t kept[DIGEST_BYTES];   /* the digest that is on disk, or is being written */
	struct instant kept_at;
	struct writer *writer; /* owned; NULL if it could not be opened */
	bool is_writing, has_failed;
};

static void encode_digest(void *context, struct buffer *content)
{
	const struct verified *verified = context;

	buffer_add_bytes(content, verified->kept, DIGEST_BYTES);
}

static void digest_written(void *context, bool has_failed)
{
	struct verified *verified = context;

	verified->is_writing = false;
	verified->has_failed = has_failed;
}

struct verified *verified_open(const char *state_dir, uv_loop_t *loop, struct log *log)
{
	struct verified *made = calloc(1, sizeof *made);
	const struct writer_settings file = {.loop = loop,
	                                     .log = log,
	                                     .topic = "witness",
	                                     .context = made,
	                                     .encode = encode_digest,
	                                     .written = digest_written};
	size_t length = 0;

	if (made == NULL)
		return NULL;
	made->kept_at = INSTANT_PAST;
	if (writer_open(&made->writer, state_dir, "witness-verified", &file, NULL) != CODE_OK)
		return made;
	char *bytes = writer_load(made->writer, DIGEST_BYTES, &length);
	if (bytes != NULL)
		memcpy(made->kept, bytes, length);
	memcpy(made->digest, made->kept, DIGEST_BYTES);
	free(bytes);
	return made;
}

enum code verified_unseal(struct verified *verified, const struct config *config, uint8_t witness,
                          const struct store_message *value, struct witness_votes *votes,
                          bool *needs_seal, struct error *error)
{
	uint8_t digest[DIGEST_BYTES];
	const enum code code = witness_unseal(config, witness, value->mark.number, value->bytes,
	                                      value->length, votes, error);

	(void)crypto_generichash(digest, sizeof digest, value->bytes, value->length, NULL, 0);
	if (code == CODE_OK)
		memcpy(verified->digest, digest, sizeof digest);
	*needs_seal = code != CODE_OK && memcmp(digest, verified->digest, sizeof digest) == 0 &&
	              witness_read_unverified(config, witness, value->mark.number, value->bytes,
	                                      value->length, votes);
	return *needs_seal ? CODE_OK : code;
}

/* Writes the digest in the background if that is due. Call this after each answer. `is_at_rest`
 * means that the previous answer had the same votes. Never blocks. */
static void verified_keep(struct verified *verified, bool is_at_rest, struct instant now)
{
	const struct span pause = span_ms(is_at_rest ? AT_REST_MS : RENEWED_MS);
	const bool is_behind =
	    verified->has_failed || memcmp(verified->kept, verified->digest, DIGEST_BYTES) != 0;

	if (!is_behind || verified->writer == NULL || verified->is_writing ||
	    instant_before(now, instant_plus(verified->kept_at, pause)))
		return;
	memcpy(verified->kept, verified->digest, DIGEST_BYTES);
	verified->kept_at = now;
	verified->is_writing = true;
	writer_save(verified->writer);
}

void verified_close(struct verified *verified)
{
	if (verified != NULL)
		writer_close(verified->writer);
	free(verified);
}

enum {
	PATIENCE_LEASES = 2,
	/* The least time that a new helper process gets. Loading a library, connecting and
	 * authenticating may take longer than two short leases, and then no helper would ever
	 * answer. */
	START_MS = 2000,
	/* An answer is slow if it takes longer than the lease divided by this. The witness's vote
	 * counts from before it was requested, and is renewed three times in a lease, so such an
	 * answer may come too late. */
	SLOW_PART = 4,
	TIMES = 100,
	/* between attempts to sign again, so an unwritable store is still read */
	RESEAL_MS = 10 * 1000,
	/* The interval between trial writes to an object store, which cost money. */
	TRY_S3_MS = 3 * 1000,
};

struct passive_witness {
	struct passive_witness_settings settings;
	uint8_t index;         /* the witness's member index */
	struct helper *helper; /* `helper`, `verified` and `limit` are owned */
	struct verified *verified;
	struct timer *limit;
	struct witness_request request; /* the newest request */
	bool is_asked;                  /* the newest request has not been answered yet */
	uint64_t passed_on;             /* the number of the request that the helper has, or 0 */
	uint64_t requests;
	struct instant asked_at; /* when the helper got its request */

	/* The newest value that was read. */
	bool is_known;
	struct value_mark mark;
	enum witness_answer found;
	struct witness_votes votes; /* the stored votes; all zero for WITNESS_NONE */
	bool needs_seal;            /* the key that signed the votes has left the configuration */
	struct instant reseal_at;
	struct store_message message; /* scratch */

	bool is_trying;        /* the helper is busy with a trial write, not with the request */
	struct instant try_at; /* the next trial write follows the first answer after this time */
	char refusal[WITNESS_WHY_BYTES]; /* why the last trial write failed; "" if it succeeded */

	enum witness_health health;
	char why[WITNESS_WHY_BYTES];
	bool has_answered;
	struct instant answered_at;
	struct span took[TIMES]; /* a ring of the latest response times */
	unsigned took_count;     /* the number of response times ever recorded */
};

/* --- health */

const char *witness_health_word(enum witness_health health)
{
	static const char *const words[WITNESS_HEALTHS] = {
	    [HEALTH_UNKNOWN] = "unknown",
	    [HEALTH_GOOD] = "good",
	    [HEALTH_SLOW] = "slow",
	    [HEALTH_READ_ONLY] = "read-only",
	    [HEALTH_UNMOUNTED] = "not-mounted",
	    [HEALTH_EMPTY] = "empty",
	    [HEALTH_OTHER] = "other-identity",
	    [HEALTH_UNREACHABLE] = "unreachable",
	};
	return words[health];
}

/* The second longest of the recent response times. */
static struct span most_took(const struct passive_witness *witness)
{
	const unsigned count = witness->took_count < TIMES ? witness->took_count : TIMES;
	struct span longest = {0}, second = {0};

	for (unsigned i = 0; i < count; i++) {
		const struct span took = witness->took[i];

		if (took.ns > longest.ns) {
			second = longest;
			longest = took;
		} else if (took.ns > second.ns) {
			second = took;
		}
	}
	return second;
}

/* Sets the witness's health, and logs one line for each change. */
static void set_health(struct passive_witness *witness, enum witness_health health, const char *why)
{
	const char *name = witness->settings.config->setup.members[witness->index].name;
	const enum witness_health before = witness->health;

	witness->health = health;
	if (why != witness->why)
		(void)snprintf(witness->why, sizeof witness->why, "%s", why);
	if (health == before)
		return;
	if (health == HEALTH_GOOD)
		log_write(witness->settings.log, LEVEL_INFO, "witness %s: %s", name,
		          before == HEALTH_UNKNOWN ? "answers" : "answers again, and in time");
	else
		log_write(witness->settings.log, LEVEL_WARNING, "witness %s: %s: %s", name,
		          witness_health_word(health), why);
}

static void judge_time(struct passive_witness *witness)
{
	const struct span lease = witness->settings.config->setup.timing.lease;
	const struct span took = most_took(witness);
	char why[WITNESS_WHY_BYTES];

	if (passive_witness_refuses(witness)) {
		set_health(witness, HEALTH_READ_ONLY, witness->refusal);
		return;
	}
	if (took.ns <= span_divided(lease, SLOW_PART).ns) {
		set_health(witness, HEALTH_GOOD, "");
		return;
	}
	(void)snprintf(why, sizeof why,
	               "it takes up to %s to answer, more than a quarter of the lease: "
	               "its vote may come too late",
	               span_string(span_ms(took.ns / 1000000)).text);
	set_health(witness, HEALTH_SLOW, why);
}

void passive_witness_view(const struct passive_witness *witness, struct passive_witness_view *view)
{
	*view = (struct passive_witness_view){
	    .health = witness->health,
	    .why = witness->why,
	    .is_refused = witness->mark.number != 0 && witness->found != WITNESS_VOTES,
	    .has_answered = witness->has_answered,
	    .answered_at = witness->answered_at,
	    .took_99 = most_took(witness),
	};
	if (witness->took_count > 0)
		view->took = witness->took[(witness->took_count - 1) % TIMES];
}

/* --- trial writes */

bool passive_witness_refuses(const struct passive_witness *witness)
{
	return witness != NULL && witness->refusal[0] != '\0';
}

/* Records the result of a write, and schedules the next trial. `refusal` is "" if the write
 * succeeded. */
static void set_refusal(struct passive_witness *witness, const char *refusal)
{
	const bool is_s3 = witness->settings.config->members[witness->index].type == WITNESS_S3;
	const bool refused = passive_witness_refuses(witness);

	/* With the wait for the next read, a refusal shows within two leases. */
	const struct span often =
	    span_divided(span_times(witness->settings.config->setup.timing.lease, 3), 4);
	witness->try_at = instant_plus(platform_now(), is_s3 ? span_ms(TRY_S3_MS) : often);
	(void)snprintf(witness->refusal, sizeof witness->refusal, "%s", refusal);
	if (refused == passive_witness_refuses(witness))
		return;
	judge_time(witness);
	witness->settings.tried(witness->settings.context);
}

static void set_limit(struct passive_witness *witness)
{
	witness->asked_at = platform_now();
	timer_set(witness->limit,
	          span_times(witness->settings.config->setup.timing.lease, PATIENCE_LEASES));
}

/* Makes a trial write if one is due. Called right after an answer, when the next request is
 * furthest away. Only nodes write votes. */
static void try_write(struct passive_witness *witness)
{
	const struct setup *setup = &witness->settings.config->setup;
	struct store_message *message = &witness->message;
	struct error error;

	if (witness->is_asked || instant_before(platform_now(), witness->try_at) ||
	    !setup->members[setup->self].is_node || witness->settings.tried == NULL)
		return;
	message->id = witness->requests;
	message->what = ACT_TRY;
	message->length = 0;
	if (helper_ask(witness->helper, message, &error) != CODE_OK)
		return;
	witness->passed_on = message->id;
	witness->is_trying = true;
	set_limit(witness);
}

static void pass_on(struct passive_witness *witness);

static void end_trial(struct passive_witness *witness, const char *refusal)
{
	witness->is_trying = false;
	witness->passed_on = 0;
	timer_stop(witness->limit);
	if (witness->is_asked)
		pass_on(witness);
	if (refusal != NULL)
		set_refusal(witness, refusal);
}

/* --- answers */

static void answer(struct passive_witness *witness, enum witness_answer answer)
{
	if (!witness->is_asked)
		return;
	witness->is_asked = false;
	timer_stop(witness->limit);
	witness->settings.answered(
	    witness->settings.context, witness->request.id, answer,
	    answer == WITNESS_VOTES || answer == WITNESS_UNREADABLE ? &witness->votes : NULL);
}

static void fail(struct passive_witness *witness, enum code code, const char *why)
{
	const bool is_directory =
	    witness->settings.config->members[witness->index].type == WITNESS_DIRECTORY;

	set_health(witness,
	           code == CODE_NOT_FOUND ? (is_directory ? HEALTH_UNMOUNTED : HEALTH_EMPTY)
	           : code == CODE_INVALID ? HEALTH_OTHER
	                                  : HEALTH_UNREACHABLE,
	           why);
	witness->try_at = INSTANT_PAST;
	answer(witness, WITNESS_SILENT);
}

/* Derives a mark for votes that this member cannot read, as a newer member may write them during a
 * rolling change of the configuration. A new mark for each change shows that the votes are in
 * use. */
static void mark_unreadable(struct passive_witness *witness)
{
	struct witness_mark *mark = &witness->votes.mark;

	static_assert(sizeof mark->writer <= sizeof witness->mark.digest,
	              "the digest must be at least as large as the writer field");
	memcpy(&mark->writer, witness->mark.digest, sizeof mark->writer);
	mark->by.seq = witness->mark.number;
}

static enum witness_answer take_votes(struct passive_witness *witness,
                                      const struct store_message *value)
{
	const struct config *config = witness->settings.config;
	struct error error;
	const enum code code = verified_unseal(witness->verified, config, witness->index, value,
	                                       &witness->votes, &witness->needs_seal, &error);

	if (code == CODE_OK)
		return WITNESS_VOTES;
	memset(&witness->votes, 0, sizeof witness->votes);
	if (witness->found == WITNESS_VOTES) /* otherwise the problem is already logged */
		log_write(witness->settings.log, LEVEL_WARNING,
		          "witness %s: %s: it has no vote; " VERIFIED_REMEDY,
		          config->setup.members[witness->index].name, error.text);
	if (code == CODE_DENIED)
		return WITNESS_NONE;
	mark_unreadable(witness);
	return WITNESS_UNREADABLE;
}

static void take_value(struct passive_witness *witness, const struct store_message *value)
{
	const struct instant now = platform_now();
	const bool is_same = witness->is_known && value_mark_equal(&witness->mark, &value->mark);

	witness->took[witness->took_count++ % TIMES] = instant_since(now, witness->asked_at);
	witness->has_answered = true;
	witness->answered_at = now;
	judge_time(witness);
	if (!is_same) {
		witness->is_known = true;
		witness->needs_seal = false;
		witness->mark = value->mark;
		memset(&witness->votes, 0, sizeof witness->votes);
		witness->found =
		    value->mark.number == 0 ? WITNESS_NONE : take_votes(witness, value);
	}
	verified_keep(witness->verified, is_same, now);
}

static void on_answered(void *context, const struct store_message *message)
{
	struct passive_witness *witness = context;
	const bool is_latest = witness->passed_on == witness->requests;
	const bool was_write = message_writes(&witness->message);
	char why[WITNESS_WHY_BYTES] = "";

	if (message->id != witness->passed_on)
		return;
	if (message->what != CODE_OK)
		(void)snprintf(why, sizeof why, "%.*s", (int)message->length,
		               (const char *)message->bytes);
	if (witness->is_trying) {
		end_trial(witness, why);
		return;
	}
	witness->passed_on = 0;
	if (message->what == CODE_OK)
		take_value(witness, message);
	if (!is_latest) {
		pass_on(witness);
	} else if (message->what != CODE_OK) {
		fail(witness, (enum code)message->what, why);
	} else {
		answer(witness, witness->found);
		if (was_write)
			set_refusal(witness, "");
		try_write(witness);
	}
}

static void on_ended(void *context, const char *why)
{
	struct passive_witness *witness = context;

	if (witness->is_trying) {
		end_trial(witness, NULL);
		return;
	}
	if (witness->passed_on == 0)
		return;
	witness->passed_on = 0;
	fail(witness, CODE_SYSTEM, why);
}

static void on_limit(void *context)
{
	struct passive_witness *witness = context;
	const struct span waited = instant_since(platform_now(), witness->asked_at);

	if (helper_is_starting(witness->helper) && waited.ns < span_ms(START_MS).ns) {
		answer(witness, WITNESS_SILENT);
		timer_set(witness->limit, span_ms(START_MS - waited.ns / 1000000));
		return;
	}
	helper_give_up(witness->helper);
	const bool was_trying = witness->is_trying;

	witness->is_trying = false;
	witness->passed_on = 0;
	if (was_trying)
		set_refusal(witness,
		            "the witness store did not answer a write within two lease periods");
	/* set_refusal may have led to another request. */
	if (witness->passed_on != 0)
		return;
	if (witness->is_asked)
		fail(witness, CODE_TIMEOUT,
		     witness->health == HEALTH_UNREACHABLE
		         ? witness->why
		         : "the witness store did not answer within two lease periods");
}

/* --- requests */

/* Whether the request replaces the votes that were read last. */
static bool follows_newest(const struct passive_witness *witness)
{
	return witness->is_known &&
	       witness_mark_equal(&witness->request.follows, &witness->votes.mark);
}

/* Returns whether the write may begin an ownership, rather than only renew or give back votes. */
static bool takes_vote(const struct witness_votes *old, const struct witness_votes *next)
{
	for (uint8_t i = 0; i < next->count; i++) {
		const struct witness_vote *before = &old->votes[i], *vote = &next->votes[i];

		if (vote->holder != 0 &&
		    (vote->holder != before->holder || vote->granted != before->granted))
			return true;
	}
	return false;
}

/* Rewrites the votes, signed with this member's key, so that other members can verify them. The
 * votes do not change, so no promise gets longer or shorter. Nor does the version: a restored
 * backup must not pass for the newest votes. */
static void reseal(struct passive_witness *witness)
{
	const struct setup *setup = &witness->settings.config->setup;
	struct witness_request *request = &witness->request;

	request->writes = true;
	request->follows = witness->votes.mark;
	request->votes = witness->votes;
	request->votes.mark.writer = setup->members[setup->self].id;
	witness->reseal_at = instant_plus(platform_now(), span_ms(RESEAL_MS));
	log_write(witness->settings.log, LEVEL_INFO,
	          "witness %s: the key that signed its votes has left the configuration: signing "
	          "them again",
	          setup->members[witness->index].name);
}

static void pass_on(struct passive_witness *witness)
{
	struct store_message *message = &witness->message;
	struct error error;

	message->id = witness->passed_on = witness->requests;
	message->what = ACT_READ;
	message->mark = witness->mark;
	message->length = 0;
	if (witness->needs_seal && !witness->request.writes &&
	    instant_reached(platform_now(), witness->reseal_at))
		reseal(witness);
	if (witness->request.writes && follows_newest(witness)) {
		message->what =
		    takes_vote(&witness->votes, &witness->request.votes) ? ACT_TAKE : ACT_WRITE;
		message->length = (uint32_t)witness_seal(
		    witness->settings.config, witness->index, witness->mark.number + 1,
		    &witness->request.votes, witness->settings.secret, message->bytes);
	}
	set_limit(witness);
	if (helper_ask(witness->helper, message, &error) == CODE_OK)
		return;
	/* Leave it to the time limit to end the request, since asking again at once would not
	 * help. */
	witness->passed_on = 0;
	set_health(witness, HEALTH_UNREACHABLE, error.text);
}

void passive_witness_ask(struct passive_witness *witness, const struct witness_request *request)
{
	if (witness == NULL)
		return;
	witness->request = *request;
	witness->is_asked = true;
	witness->requests++;
	/* If the helper is busy, the request is passed on after the answer to the previous one. */
	if (witness->passed_on == 0)
		pass_on(witness);
}

/* --- opening */

enum code passive_witness_open(struct passive_witness **witness,
                               const struct passive_witness_settings *settings, struct error *error)
{
	const uint8_t index = setup_passive(&settings->config->setup);
	struct passive_witness *made;

	if (index == NO_MEMBER)
		return CODE_OK;
	made = calloc(1, sizeof *made);
	if (made == NULL)
		return error_set(error, CODE_SYSTEM, "out of memory");
	made->settings = *settings;
	made->index = index;
	made->reseal_at = made->try_at = INSTANT_PAST;
	made->verified = verified_open(settings->state_dir, settings->loop, settings->log);
	const struct helper_settings helper = {
	    .loop = settings->loop,
	    .config = settings->config,
	    .witness = index,
	    .patience = span_times(settings->config->setup.timing.lease, PATIENCE_LEASES),
	    .context = made,
	    .answered = on_answered,
	    .ended = on_ended,
	};
	made->limit = timer_open(settings->loop, on_limit, made);
	const enum code code = made->limit == NULL || made->verified == NULL
	                           ? error_set(error, CODE_SYSTEM, "out of memory")
	                           : helper_open(&made->helper, &helper, error);
	if (code != CODE_OK) {
		passive_witness_close(made);
		return error_wrap(error, "witness %s", settings->config->setup.members[index].name);
	}
	*witness = made;
	return CODE_OK;
}

void passive_witness_close(struct passive_witness *witness)
{
	if (witness == NULL)
		return;
	timer_close(witness->limit);
	helper_close(witness->helper);
	verified_close(witness->verified);
	free(witness);
}
