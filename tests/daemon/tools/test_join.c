/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Guests that join over loopback: those who were invited, and those who were not.
 */
#include <check.h>
#include <stdio.h>
#include <string.h>

#include "config/value.h"
#include "tests/daemon/fixtures/loop_fixture.h"
#include "tests/suite.h"
#include "tools/setup/invitation.h"
#include "tools/setup/join/guest.h"
#include "tools/setup/join/inviter.h"
#include "tools/setup/join/link.h"

enum { PATIENCE_MS = 20000, STRANGERS = 4 * INVITER_VISITORS_MAX };

static const char FILE_TEXT[] = "[cluster]\nname = ledger\n";

struct visit {
	struct guest *guest;
	bool is_accepted, is_over;
	char words[JOIN_WORDS_BYTES], text[sizeof FILE_TEXT];
	struct error error;
};

/* The inviter, and all who come to it. */
struct party {
	struct loop_fixture fixture;
	struct inviter *inviter;
	unsigned joined, left, missed;
	char words[MEMBERS_MAX][JOIN_WORDS_BYTES];
	struct inviter_guests guests; /* when the file was made */
	bool is_over;
	enum inviter_end end;
};

static enum code fits(void *context, const struct inviter_guests *guests, struct error *error)
{
	(void)context;
	for (size_t i = 0; i + 1 < guests->count; i++)
		if (strcmp(guests->items[i].name, guests->items[i + 1].name) == 0)
			return error_set(error, CODE_INVALID, "two of one name");
	return CODE_OK;
}

static void joined(void *context, const struct join_guest *guest, const struct address *from,
                   const char *words)
{
	struct party *party = context;
	(void)guest;
	(void)from;
	memcpy(party->words[party->joined++], words, JOIN_WORDS_BYTES);
}

static void left(void *context, const struct join_guest *guest)
{
	(void)guest;
	((struct party *)context)->left++;
}

static const char *complete(void *context, const struct inviter_guests *guests, size_t *length)
{
	((struct party *)context)->guests = *guests;
	*length = sizeof FILE_TEXT;
	return FILE_TEXT;
}

static void missed(void *context, const struct join_guest *guest)
{
	(void)guest;
	((struct party *)context)->missed++;
}

static void ended(void *context, enum inviter_end end)
{
	struct party *party = context;
	party->end = end;
	party->is_over = true;
}

static void party_open(struct party *party, uint8_t count, int64_t ms)
{
	struct inviter_settings settings = {
	    .loop = &party->fixture.loop,
	    .limit = span_ms(ms),
	    .count = count,
	    .hooks = {party, fits, joined, left, complete, missed, ended},
	};
	memset(party, 0, sizeof *party);
	loop_fixture_open(&party->fixture);
	ck_assert(address_read("127.0.0.1", &settings.address));
	ck_assert_int_eq(inviter_open(&party->inviter, &settings, NULL), CODE_OK);
}

static void party_close(struct party *party)
{
	inviter_close(party->inviter);
	loop_fixture_close(&party->fixture);
}

static void accepted(void *context, const char *words)
{
	struct visit *visit = context;
	memcpy(visit->words, words, sizeof visit->words);
	visit->is_accepted = true;
}

static enum code store(void *context, const char *text, size_t length, bool is_private,
                       struct error *error)
{
	struct visit *visit = context;
	(void)error;
	ck_assert(!is_private);
	ck_assert_uint_eq(length, sizeof visit->text);
	memcpy(visit->text, text, length);
	return CODE_OK;
}

static void visit_ended(void *context, const struct error *error)
{
	struct visit *visit = context;
	visit->error = *error;
	visit->is_over = true;
	guest_close(visit->guest);
}

static void come_to(struct visit *visit, struct party *party, uint16_t port,
                    const struct join_token *token, const char *name)
{
	struct guest_settings settings = {
	    .loop = &party->fixture.loop,
	    .port = port,
	    .token = *token,
	    .hooks = {visit, accepted, store, visit_ended},
	};
	memset(visit, 0, sizeof *visit);
	(void)snprintf(settings.self.name, sizeof settings.self.name, "%s", name);
	settings.self.key.bytes[0] = (uint8_t)name[0]; /* a host keeps its first letter */
	ck_assert(address_read("127.0.0.1", &settings.address));
	ck_assert_int_eq(guest_open(&visit->guest, &settings, NULL), CODE_OK);
}

static void come(struct visit *visit, struct party *party, uint8_t token, const char *name)
{
	come_to(visit, party, inviter_port(party->inviter), inviter_token(party->inviter, token),
	        name);
}

static void wait_for(struct party *party, const bool *done)
{
	ck_assert(loop_fixture_run(&party->fixture, done, PATIENCE_MS));
}

START_TEST(two_that_come_at_once_get_the_file_when_both_are_there)
{
	struct party party;
	struct visit beta, w1;
	party_open(&party, 2, PATIENCE_MS);
	come(&w1, &party, 1, "w1");
	come(&beta, &party, 0, "beta");
	wait_for(&party, &party.is_over);
	wait_for(&party, &beta.is_over);
	wait_for(&party, &w1.is_over);

	ck_assert_int_eq(party.end, INVITER_DONE);
	ck_assert_int_eq(beta.error.code, CODE_OK);
	ck_assert_str_eq(beta.text, FILE_TEXT);
	ck_assert_str_eq(w1.text, FILE_TEXT);
	ck_assert_uint_eq(party.guests.count, 2);
	ck_assert_str_eq(party.guests.items[0].name, "beta");
	ck_assert_str_eq(party.guests.items[1].name, "w1");
	/* The address from which they came. */
	ck_assert_uint_eq(party.guests.items[0].addresses[0].bytes[0], 127);
	ck_assert(strcmp(party.words[0], beta.words) == 0 ||
	          strcmp(party.words[1], beta.words) == 0);
	ck_assert_str_ne(beta.words, w1.words);
	party_close(&party);
}
END_TEST

START_TEST(a_wrong_token_opens_nothing)
{
	struct party party;
	struct visit visit;
	party_open(&party, 1, PATIENCE_MS);
	struct join_token token = *inviter_token(party.inviter, 0);
	token.bytes[15] ^= 1;
	come_to(&visit, &party, inviter_port(party.inviter), &token, "beta");
	wait_for(&party, &visit.is_over);
	ck_assert_int_eq(visit.error.code, CODE_DENIED);
	ck_assert_ptr_nonnull(strstr(visit.error.text, "does not accept this token"));
	ck_assert_uint_eq(party.joined, 0);
	party_close(&party);
}
END_TEST

START_TEST(a_used_token_is_valid_again_only_for_the_host_that_used_it)
{
	struct party party;
	struct visit first, second;
	party_open(&party, 2, PATIENCE_MS);
	come(&first, &party, 0, "beta");
	wait_for(&party, &first.is_accepted);
	come(&second, &party, 0, "gamma");
	wait_for(&party, &second.is_over);
	ck_assert_ptr_nonnull(strstr(second.error.text, "beta has used this token"));

	guest_close(first.guest);
	while (party.left == 0)
		ck_assert_int_ne(uv_run(&party.fixture.loop, UV_RUN_ONCE), 0);
	come(&second, &party, 0, "gamma");
	wait_for(&party, &second.is_over);
	ck_assert_ptr_nonnull(strstr(second.error.text, "another host has used this token"));
	come(&second, &party, 0, "beta");
	wait_for(&party, &second.is_accepted);
	/* A name that does not fit: the guest hears why, and its token is still valid. */
	come(&first, &party, 1, "beta");
	wait_for(&party, &first.is_over);
	ck_assert_ptr_nonnull(strstr(first.error.text, "two of one name"));
	come(&first, &party, 1, "bob");
	wait_for(&party, &first.is_over);
	ck_assert_int_eq(first.error.code, CODE_OK);
	wait_for(&party, &second.is_over);
	wait_for(&party, &party.is_over);
	party_close(&party);
}
END_TEST

START_TEST(nobody_gets_a_file_when_the_time_is_over)
{
	struct party party;
	struct visit visit;
	party_open(&party, 2, 300);
	come(&visit, &party, 0, "beta");
	wait_for(&party, &party.is_over);
	ck_assert_int_eq(party.end, INVITER_EXPIRED);
	const uint16_t port = inviter_port(party.inviter);
	const struct join_token token = *inviter_token(party.inviter, 1);
	inviter_close(party.inviter);
	wait_for(&party, &visit.is_over);
	ck_assert_int_ne(visit.error.code, CODE_OK);
	ck_assert_str_eq(visit.text, "");

	come_to(&visit, &party, port, &token, "w1"); /* nobody listens any more */
	wait_for(&party, &visit.is_over);
	ck_assert_ptr_nonnull(strstr(visit.error.text, "the token still waiting there"));
	loop_fixture_close(&party.fixture);
}
END_TEST

/* --- somebody on the way, who changes one message and passes on the others */

struct middle {
	struct party *party;
	uv_tcp_t listener;
	struct link *of_guest, *of_host;
	unsigned changed; /* the number of that message, from 0, in both directions together */
	unsigned passed;
	bool is_over;
};

static void pass_on(struct middle *middle, struct link *to, uint8_t *message, size_t length)
{
	if (middle->passed++ == middle->changed)
		message[length - 1] ^= 1;
	link_send(to, message, length);
}

static void from_guest(void *context, uint8_t *message, size_t length)
{
	struct middle *middle = context;
	pass_on(middle, middle->of_host, message, length);
}

static void from_host(void *context, uint8_t *message, size_t length)
{
	struct middle *middle = context;
	pass_on(middle, middle->of_guest, message, length);
}

static void cut(void *context, const char *why)
{
	struct middle *middle = context;
	(void)why;
	link_close(middle->of_guest);
	link_close(middle->of_host);
	middle->of_guest = middle->of_host = NULL;
}

static void passed_by(uv_stream_t *listener, int status)
{
	struct middle *middle = listener->data;
	const struct link_hooks of_guest = {middle, from_guest, cut},
				of_host = {middle, from_host, cut};
	struct address address;
	ck_assert_int_eq(status, 0);
	ck_assert(address_read("127.0.0.1", &address));
	ck_assert_int_eq(link_connect(&middle->of_host, listener->loop, &address,
	                              inviter_port(middle->party->inviter), 4096, &of_host, NULL),
	                 CODE_OK);
	ck_assert_int_eq(link_accept(&middle->of_guest, listener, 4096, &of_guest, NULL), CODE_OK);
}

static uint16_t middle_open(struct middle *middle, struct party *party, unsigned changed)
{
	struct sockaddr_in here;
	int length = sizeof here;
	*middle = (struct middle){.party = party, .changed = changed};
	ck_assert_int_eq(uv_ip4_addr("127.0.0.1", 0, &here), 0);
	ck_assert_int_eq(uv_tcp_init(&party->fixture.loop, &middle->listener), 0);
	middle->listener.data = middle;
	ck_assert_int_eq(uv_tcp_bind(&middle->listener, (const struct sockaddr *)&here, 0), 0);
	ck_assert_int_eq(uv_listen((uv_stream_t *)&middle->listener, 1, passed_by), 0);
	ck_assert_int_eq(uv_tcp_getsockname(&middle->listener, (struct sockaddr *)&here, &length),
	                 0);
	return ntohs(here.sin_port);
}

/* Hello, reply, request, acceptance, file; the sixth says that it is stored. */
START_TEST(a_changed_byte_on_the_way_is_noticed)
{
	struct party party;
	struct visit visit;
	struct middle middle;
	party_open(&party, 1, PATIENCE_MS);
	const uint16_t port = middle_open(&middle, &party, (unsigned)_i);
	come_to(&visit, &party, port, inviter_token(party.inviter, 0), "beta");
	wait_for(&party, &visit.is_over);
	ck_assert_int_eq(visit.error.code, _i == 5 ? CODE_OK : CODE_DENIED);
	ck_assert_str_eq(visit.text, _i == 5 ? FILE_TEXT : "");
	if (_i >= 3) {
		wait_for(&party, &party.is_over);
		ck_assert_int_eq(party.end, INVITER_PARTLY);
		ck_assert_uint_eq(party.missed, 1);
	} else {
		ck_assert_uint_eq(party.joined, 0);
	}
	link_close(middle.of_guest);
	link_close(middle.of_host);
	uv_close((uv_handle_t *)&middle.listener, NULL);
	party_close(&party);
}
END_TEST

/* --- a flood */

struct stranger {
	struct link *link;
	unsigned *gone;
};

static void ignore(void *context, uint8_t *message, size_t length)
{
	(void)context, (void)message, (void)length;
	ck_abort_msg("a stranger got an answer");
}

static void sent_away(void *context, const char *why)
{
	struct stranger *stranger = context;
	(void)why;
	(*stranger->gone)++;
	link_close(stranger->link);
	stranger->link = NULL;
}

START_TEST(strangers_who_take_every_place_keep_no_guest_out)
{
	static struct stranger strangers[STRANGERS];
	struct party party;
	struct visit visit;
	struct address address;
	unsigned gone = 0;
	party_open(&party, 1, PATIENCE_MS);
	ck_assert(address_read("127.0.0.1", &address));
	for (unsigned i = 0; i < STRANGERS; i++) {
		const struct link_hooks hooks = {&strangers[i], ignore, sent_away};
		strangers[i] = (struct stranger){.gone = &gone};
		ck_assert_int_eq(link_connect(&strangers[i].link, &party.fixture.loop, &address,
		                              inviter_port(party.inviter), 4096, &hooks, NULL),
		                 CODE_OK);
		if (i % 2 == 0) /* the others say nothing, and only take a place */
			link_send(strangers[i].link, (const uint8_t *)FILE_TEXT, sizeof FILE_TEXT);
	}
	while (gone < STRANGERS - INVITER_VISITORS_MAX)
		ck_assert_int_ne(uv_run(&party.fixture.loop, UV_RUN_ONCE), 0);
	come(&visit, &party, 0, "beta");
	wait_for(&party, &visit.is_over);
	ck_assert_int_eq(visit.error.code, CODE_OK);
	for (unsigned i = 0; i < STRANGERS; i++)
		link_close(strangers[i].link);
	wait_for(&party, &party.is_over);
	party_close(&party);
}
END_TEST

START_TEST(what_a_guest_says_cannot_begin_a_line_of_the_file)
{
	struct join_guest guest = {.name = "beta", .address_count = 1};
	guest.addresses[0].family = ADDRESS_IPV4;
	ck_assert_int_eq(compose_check(&guest, NULL), CODE_OK);
	guest.addresses[0].family = 3;
	ck_assert_int_eq(compose_check(&guest, NULL), CODE_INVALID);
	guest.addresses[0].family = ADDRESS_IPV6;
	for (int byte = 1; byte < 256; byte++) {
		guest.name[2] = (char)byte;
		const bool is_harmless =
		    strchr("-_.@", byte) != NULL || (byte >= '0' && byte <= '9') ||
		    (byte >= 'A' && byte <= 'Z') || (byte >= 'a' && byte <= 'z');
		ck_assert_int_eq(compose_check(&guest, NULL), is_harmless ? CODE_OK : CODE_INVALID);
	}
	guest.name[0] = '\0';
	ck_assert_int_eq(compose_check(&guest, NULL), CODE_INVALID);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    two_that_come_at_once_get_the_file_when_both_are_there,
	    a_wrong_token_opens_nothing,
	    a_used_token_is_valid_again_only_for_the_host_that_used_it,
	    nobody_gets_a_file_when_the_time_is_over,
	    strangers_who_take_every_place_keep_no_guest_out,
	    what_a_guest_says_cannot_begin_a_line_of_the_file,
	};
	const struct suite suite = {
	    .name = "join",
	    .seconds = 60,
	    .loops = {{a_changed_byte_on_the_way_is_noticed, 6}},
	};
	return suite_run(&suite, tests);
}
