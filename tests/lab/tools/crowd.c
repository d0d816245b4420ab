/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The nodes of thousands of clusters, as their common witness hears them: real datagrams at the
 * pace of the timing `lan`, and roles that move from node to node. A node does not verify the
 * signatures of the witness, but it confirms its statements and counts the renewals that it would
 * refuse.
 *
 * usage: crowd write DIRECTORY CLUSTERS KEY PORT      the configuration files
 *        crowd run CLUSTERS KEY PORT SECONDS MOVES    MOVES roles move each second
 *
 * KEY is the public key of the witness, which listens at 127.0.0.3. Prints one JSON line.
 */
#include <arpa/inet.h>
#include <netinet/in.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <time.h>
#include <unistd.h>

#include "config/load.h"
#include "proto/wire/auth.h"
#include "proto/wire/heartbeat.h"
#include "proto/wire/statement.h"

enum {
	NODES = 2,
	WITNESS_PAGES = 2, /* with that for a generation */
	HEARTBEAT_MS = 200,
	/* An owner is early by a 64th, and the others keep step with it. */
	PERIOD_MS = HEARTBEAT_MS - HEARTBEAT_MS / 64,
	LEASE_MS = 2000,
	NS_PER_MS = 1000000,
	TEXT_BYTES = 1024,
	RECEIVE_BYTES = 8 << 20,
	MOVES_MAX = 1 << 20,
	/* Nothing moves before every witness has learned from its nodes. */
	CALM_MS = 8000,
};

struct node {
	uint64_t id;
	struct session session; /* with the witness */
	struct confirmation confirmation;
	struct stamp heard; /* of it */
	int64_t heard_ns;
	uint64_t seq;
	struct secret_key secret;
	struct page_body held[WITNESS_PAGES];
	struct statement *statement; /* large, and mostly untouched */
};

struct group {
	uint64_t id, config, role, witness;
	struct generation_report generation; /* without a cluster until the witness is heard */
	uint64_t voters;                     /* its digest */
	bool has_witness;                    /* which is in that generation */
	uint32_t definition;
	struct identities identities;
	struct node nodes[NODES];
	uint8_t owner;
	enum claim_state claim;
	uint64_t epoch, top;
	int64_t asked_ns;  /* for the vote, by a move; 0: it has it */
	int64_t sought_ns; /* at this epoch */
	bool has_vote;
};

/* How a datagram finds its cluster. */
struct route {
	uint64_t pseudonym;
	struct group *group;
};

struct crowd {
	unsigned count;
	struct group *groups;
	struct statement *statements;
	struct route *routes; /* one for each node, sorted */
	int sockets[NODES];
	struct sockaddr_in witness;
	uint32_t incarnation;
	uint64_t sent, received, refused, renewals, stale;
	unsigned move_count;
	double *moves_ms;
};

static int64_t now_ns(void)
{
	struct timespec now;
	(void)clock_gettime(CLOCK_BOOTTIME, &now);
	return (int64_t)now.tv_sec * 1000000000 + now.tv_nsec;
}

[[noreturn]] static void die(const char *why)
{
	(void)fprintf(stderr, "crowd: %s\n", why);
	exit(1);
}

/* Always the same pair for this node of this cluster. */
static void make_key(unsigned group, unsigned node, struct secret_key *secret,
                     struct public_key *public)
{
	uint8_t seed[crypto_sign_SEEDBYTES] = {(uint8_t)group, (uint8_t)(group >> 8),
	                                       (uint8_t)(group >> 16), (uint8_t)(node + 1)};
	(void)crypto_sign_seed_keypair(public->bytes, secret->bytes, seed);
}

static void make_text(unsigned group, const char *witness_key, unsigned port, char text[TEXT_BYTES])
{
	char keys[NODES]
		 [sodium_base64_ENCODED_LEN(SEAL_PUBLIC_BYTES, sodium_base64_VARIANT_ORIGINAL)];
	for (unsigned i = 0; i < NODES; i++) {
		struct secret_key secret;
		struct public_key public;
		make_key(group, i, &secret, &public);
		(void)sodium_bin2base64(keys[i], sizeof keys[i], public.bytes, sizeof public.bytes,
		                        sodium_base64_VARIANT_ORIGINAL);
	}
	(void)snprintf(text, TEXT_BYTES,
	               "[cluster]\nname = c%05u\nport = %u\n"
	               "[node alpha]\naddress = 127.0.0.1\nkey = %s\n"
	               "[node beta]\naddress = 127.0.0.2\nkey = %s\n"
	               "[witness w1]\naddress = 127.0.0.3\nkey = %s\n"
	               "[role web]\nnodes = alpha, beta\nresources = ip\n"
	               "[resource ip]\ntype = vip\naddress = 10.0.0.100/24\ninterface = eth0\n",
	               group, port, keys[0], keys[1], witness_key);
}

static void write_files(const char *directory, unsigned count, const char *key, unsigned port)
{
	for (unsigned i = 0; i < count; i++) {
		char path[512], text[TEXT_BYTES];
		(void)snprintf(path, sizeof path, "%s/c%05u.ini", directory, i);
		make_text(i, key, port, text);
		FILE *file = fopen(path, "w");
		if (file == NULL || fputs(text, file) < 0 || fclose(file) != 0)
			die("cannot write a file");
	}
}

/* What the pages of this cluster say, from the file that the witness reads. */
static void make_group(struct group *group, unsigned number, const char *key, unsigned port)
{
	static struct config config;
	static struct findings findings;
	char text[TEXT_BYTES];
	make_text(number, key, port, text);
	if (config_load(text, strlen(text), NULL, &config, &findings) != CODE_OK)
		die(findings.items[0].text);
	const struct setup *setup = &config.setup;
	const struct voters voters = setup_voters(setup);
	*group = (struct group){
	    .id = setup->name_hash,
	    .config = setup->config_digest,
	    .generation = {.voters = voters, .succession.cluster_id = CLUSTER_ID_NONE},
	    .role = setup->roles[0].id,
	    .witness = setup->members[NODES].id,
	    .definition = setup->roles[0].definition,
	    .identities = setup->roles[0].identities};
	for (unsigned i = 0; i < NODES; i++) {
		struct secret_key secret;
		struct public_key public;
		make_key(number, i, &secret, &public);
		group->nodes[i].secret = secret;
		group->nodes[i].id = setup->members[i].id;
		const struct session_names names = {config.cluster, setup->members[i].name,
		                                    setup->members[NODES].name};
		session_begin(&group->nodes[i].session, names, &secret, config.members[NODES].keys,
		              1);
	}
}

static void fill_echo(struct echo *echo, uint64_t member, struct stamp stamp, int64_t age_ns)
{
	const uint32_t age_us = (uint32_t)(age_ns / 1000);
	*echo = (struct echo){.member = member, .stamp = stamp, .age_us = age_us, .path_count = 1};
	echo->paths[0] = (struct path_echo){.age_us = age_us};
}

static void fill_role(struct role_report *role, const struct group *group, unsigned node)
{
	const bool owns = node == group->owner && group->claim != CLAIM_NONE;
	const struct node *owner = &group->nodes[group->owner];
	*role = (struct role_report){
	    .role = group->role,
	    .is_candidate = true,
	    .claim = owns ? group->claim : CLAIM_NONE,
	    .claim_epoch = owns ? group->epoch : 0,
	    .phase = owns && group->claim == CLAIM_HOLDING ? PHASE_UP : PHASE_DOWN,
	    .definition = group->definition,
	    .top = group->top,
	};
	if (owns)
		role->identities = group->identities;
	if (group->claim != CLAIM_NONE && owner->seq > 0) {
		role->holder = owner->id;
		role->granted = group->epoch;
	}
}

static void send_page(struct crowd *crowd, struct group *group, unsigned number)
{
	static struct heartbeat page;
	struct node *node = &group->nodes[number], *other = &group->nodes[1 - number];
	const int64_t now = now_ns();
	uint8_t message[MESSAGE_BYTES], datagram[DATAGRAM_BYTES];
	size_t length;
	struct error error;

	memset(&page, 0, offsetof(struct heartbeat, roles));
	page.minor = WIRE_MINOR;
	page.cluster = group->id;
	page.sender = node->id;
	page.stamp = (struct stamp){crowd->incarnation, ++node->seq};
	page.timing = (struct timing){span_ms(HEARTBEAT_MS), span_ms(LEASE_MS), span_ms(500)};
	page.longest_promise = timing_promise(page.timing);
	page.cluster_id = group->generation.succession.cluster_id;
	page.voters = group->voters;
	page.has_generation = page.cluster_id != CLUSTER_ID_NONE && !group->has_witness;
	page.generation = page.has_generation ? group->generation : (struct generation_report){0};
	page.config = group->config;
	page.has_requests = true;
	if (node->heard.incarnation != 0)
		fill_echo(&page.echoes[page.echo_count++], group->witness, node->heard,
		          now - node->heard_ns);
	if (other->seq > 0)
		fill_echo(&page.echoes[page.echo_count++], other->id,
		          (struct stamp){crowd->incarnation, other->seq}, NS_PER_MS);
	page.role_count = 1;
	fill_role(&page.roles[0], group, number);
	if (page.roles[0].holder != 0)
		page.roles[0].by =
		    (struct stamp){crowd->incarnation, group->nodes[group->owner].seq};
	page.has_clock = true;
	page.clock = (struct instant){now / 1000 * 1000};
	if (statement_add(node->statement, &page, &node->secret, &error) != CODE_OK)
		die(error.text);
	(void)statement_finish(node->statement);
	length = statement_message(node->statement, &node->confirmation, 0, page.clock, message);
	length = envelope_seal(&node->session.to[0], message, length, datagram);
	if (sendto(crowd->sockets[number], datagram, length, 0, (struct sockaddr *)&crowd->witness,
	           sizeof crowd->witness) < 0)
		crowd->refused++;
	else
		crowd->sent++;
}

/* The vote of the witness, as its page says. */
static void follow_vote(struct crowd *crowd, struct group *group, const struct role_report *role)
{
	const struct node *owner = &group->nodes[group->owner];
	if (role->top > group->top)
		group->top = role->top;
	group->has_vote = group->claim != CLAIM_NONE && role->holder == owner->id &&
	                  role->granted == group->epoch;
	if (!group->has_vote || group->claim != CLAIM_SEEKING)
		return;
	group->claim = CLAIM_HOLDING;
	if (group->asked_ns != 0 && crowd->move_count < MOVES_MAX)
		crowd->moves_ms[crowd->move_count++] =
		    (double)(now_ns() - group->asked_ns) / NS_PER_MS;
	group->asked_ns = 0;
}

static int by_pseudonym(const void *a, const void *b)
{
	const struct route *x = a, *y = b;
	return x->pseudonym < y->pseudonym ? -1 : x->pseudonym > y->pseudonym;
}

/* As admission.c does, which is too large for thousands; loopback keeps the order. False: a real
 * node would refuse the message. */
static bool confirm(struct confirmation *known, const struct statement_reader *reader)
{
	if (reader->signature == NULL && (known->theirs != reader->digest || known->missing != 0))
		return false;
	if (known->theirs != reader->digest)
		known->missing = (UINT64_C(1) << reader->page_count) - 1;
	known->missing &= ~(UINT64_C(1) << reader->next);
	known->theirs = reader->digest;
	known->ours = reader->confirmed;
	known->ours_until = instant_plus((struct instant){now_ns()}, span_ms(2 * HEARTBEAT_MS));
	return true;
}

/* The nodes found their cluster with the state id that the witness reports. */
static void found_cluster(struct group *group, const struct heartbeat *page)
{
	struct generation_report *first = &group->generation;
	if (first->succession.cluster_id == CLUSTER_ID_NONE && page->state_id != STATE_ID_UNKNOWN) {
		first->succession.cluster_id = group->id;
		for (uint8_t i = 0; i < first->voters.count; i++)
			if (first->voters.ids[i] == group->witness)
				first->voters.state_ids[i] = page->state_id;
		group->voters = generation_digest(&first->succession, &first->voters);
	}
	group->has_witness = page->voters == group->voters;
}

static void hear(struct crowd *crowd, struct group *group, unsigned number, const uint8_t *message,
                 size_t length)
{
	static struct heartbeat page;
	struct node *node = &group->nodes[number];
	struct statement_reader reader;
	struct page_body body;
	if (!statement_open(&reader, message, length) || reader.page_count > WITNESS_PAGES)
		die("a datagram of the witness is not understood");
	crowd->received++;
	crowd->renewals += reader.signature == NULL;
	if (!confirm(&node->confirmation, &reader)) {
		crowd->stale++;
		return;
	}
	node->heard_ns = now_ns();
	while (reader.next < reader.end) {
		struct page_body *held = &node->held[reader.next];
		if (!statement_read(&reader, held, &body) ||
		    !wire_peek(body.bytes, body.length, &node->heard))
			die("a page of the witness is cut short");
		held->length = wire_statement_bytes(body.bytes, body.length);
		memcpy(held->bytes, body.bytes, held->length);
		/* Both nodes get the same page. */
		if (number != group->owner ||
		    wire_decode(body.bytes, body.length, &page, NULL) != CODE_OK)
			continue;
		found_cluster(group, &page);
		if (page.role_count > 0)
			follow_vote(crowd, group, &page.roles[0]);
	}
}

static void receive(struct crowd *crowd, unsigned number)
{
	uint8_t datagram[DATAGRAM_BYTES], message[MESSAGE_BYTES];
	ssize_t length;
	while ((length = recv(crowd->sockets[number], datagram, sizeof datagram, MSG_DONTWAIT)) >
	       0) {
		struct envelope_head head;
		if (envelope_peek(datagram, (size_t)length, &head) != CODE_OK)
			continue;
		const struct route wanted = {.pseudonym = head.pseudonyms.cluster};
		const struct route *route = bsearch(&wanted, crowd->routes, crowd->count * NODES,
		                                    sizeof wanted, by_pseudonym);
		if (route == NULL)
			continue;
		const struct channel *channel = &route->group->nodes[number].session.from[0];
		hear(crowd, route->group, number, message,
		     envelope_open(channel, datagram, (size_t)length, message));
	}
}

/* The owner releases the role, and the other node asks for it. */
static void move(struct crowd *crowd, struct group *group)
{
	if (group->claim != CLAIM_HOLDING)
		return;
	group->claim = CLAIM_NONE;
	send_page(crowd, group, group->owner);
	group->owner = 1 - group->owner;
	group->epoch = group->top = group->top + 1;
	group->claim = CLAIM_SEEKING;
	group->sought_ns = group->asked_ns = now_ns();
	send_page(crowd, group, group->owner);
}

/* Again after a lease: a witness that was still learning counts the epoch as used. */
static void begin(struct group *group)
{
	const bool waits =
	    group->claim == CLAIM_SEEKING && now_ns() - group->sought_ns < span_ms(LEASE_MS).ns;
	if (group->claim == CLAIM_HOLDING || waits || group->nodes[0].heard.incarnation == 0)
		return;
	group->sought_ns = now_ns();
	group->epoch = group->top = group->top + 1;
	group->claim = CLAIM_SEEKING;
}

static void run(struct crowd *crowd, unsigned seconds, unsigned moves)
{
	const int64_t start = now_ns();
	const unsigned nodes = crowd->count * NODES;
	unsigned next_move = 0;
	for (int64_t tick = 0; tick < (int64_t)seconds * 1000; tick++) {
		const int64_t due = start + tick * NS_PER_MS;
		while (now_ns() < due) {
			const struct timespec pause = {.tv_nsec = NS_PER_MS / 10};
			(void)nanosleep(&pause, NULL);
		}
		for (unsigned i = (unsigned)(tick % PERIOD_MS); i < nodes; i += PERIOD_MS) {
			struct group *group = &crowd->groups[i / NODES];
			if (tick > CALM_MS / 2)
				begin(group);
			send_page(crowd, group, i % NODES);
		}
		const int64_t moved = (tick - CALM_MS) * moves / 1000;
		for (; (int64_t)next_move < moved; next_move++)
			move(crowd, &crowd->groups[next_move % crowd->count]);
		for (unsigned i = 0; i < NODES; i++)
			receive(crowd, i);
	}
}

static int by_size(const void *a, const void *b)
{
	const double x = *(const double *)a, y = *(const double *)b;
	return x < y ? -1 : x > y;
}

static void report(const struct crowd *crowd, double seconds)
{
	unsigned votes = 0;
	for (unsigned i = 0; i < crowd->count; i++)
		votes += crowd->groups[i].has_vote;
	qsort(crowd->moves_ms, crowd->move_count, sizeof *crowd->moves_ms, by_size);
	const unsigned last = crowd->move_count == 0 ? 0 : crowd->move_count - 1;
	(void)printf("{\"clusters\": %u, \"votes\": %u, \"sent_per_s\": %.0f, "
	             "\"received_per_s\": %.0f, \"refused\": %llu, \"moves\": %u, "
	             "\"renewals\": %llu, \"stale\": %llu, "
	             "\"vote_median_ms\": %.2f, \"vote_p99_ms\": %.2f, \"vote_worst_ms\": %.2f}\n",
	             crowd->count, votes, (double)crowd->sent / seconds,
	             (double)crowd->received / seconds, (unsigned long long)crowd->refused,
	             crowd->move_count, (unsigned long long)crowd->renewals,
	             (unsigned long long)crowd->stale, crowd->moves_ms[last / 2],
	             crowd->moves_ms[last - last / 100], crowd->moves_ms[last]);
}

static void open_sockets(struct crowd *crowd, unsigned port)
{
	for (unsigned i = 0; i < NODES; i++) {
		const struct sockaddr_in own = {.sin_family = AF_INET,
		                                .sin_port = htons((uint16_t)port),
		                                .sin_addr.s_addr = htonl(INADDR_LOOPBACK + i)};
		const int size = RECEIVE_BYTES;
		crowd->sockets[i] = socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0);
		if (setsockopt(crowd->sockets[i], SOL_SOCKET, SO_RCVBUFFORCE, &size, sizeof size) !=
		    0)
			(void)setsockopt(crowd->sockets[i], SOL_SOCKET, SO_RCVBUF, &size,
			                 sizeof size);
		if (bind(crowd->sockets[i], (const struct sockaddr *)&own, sizeof own) != 0)
			die("the port is taken");
	}
	crowd->witness = (struct sockaddr_in){.sin_family = AF_INET,
	                                      .sin_port = htons((uint16_t)port),
	                                      .sin_addr.s_addr = htonl(INADDR_LOOPBACK + 2)};
}

static unsigned number(const char *word)
{
	char *end = NULL;
	const unsigned long value = strtoul(word, &end, 10);
	if (end == word || *end != '\0' || value > UINT32_MAX)
		die("expected a number");
	return (unsigned)value;
}

int main(int argc, char **argv)
{
	if (sodium_init() < 0)
		die("libsodium");
	if (argc == 6 && strcmp(argv[1], "write") == 0) {
		write_files(argv[2], number(argv[3]), argv[4], number(argv[5]));
		return 0;
	}
	if (argc != 7 || strcmp(argv[1], "run") != 0)
		die("expected write or run: see the head of its source");
	const unsigned port = number(argv[4]), seconds = number(argv[5]);
	struct crowd crowd = {.count = number(argv[2]),
	                      .incarnation = (uint32_t)time(NULL),
	                      .moves_ms = calloc(MOVES_MAX, sizeof(double))};
	crowd.groups = calloc(crowd.count, sizeof *crowd.groups);
	crowd.statements = calloc(crowd.count, NODES * sizeof *crowd.statements);
	crowd.routes = calloc(crowd.count, NODES * sizeof *crowd.routes);
	if (crowd.groups == NULL || crowd.statements == NULL || crowd.routes == NULL ||
	    crowd.moves_ms == NULL || crowd.count == 0)
		die("out of memory");
	for (unsigned i = 0; i < crowd.count; i++)
		make_group(&crowd.groups[i], i, argv[3], port);
	for (unsigned i = 0; i < crowd.count * NODES; i++) {
		struct group *group = &crowd.groups[i / NODES];
		struct node *node = &group->nodes[i % NODES];
		node->statement = &crowd.statements[i];
		crowd.routes[i] = (struct route){node->session.from[0].pseudonyms.cluster, group};
	}
	qsort(crowd.routes, crowd.count * NODES, sizeof *crowd.routes, by_pseudonym);
	open_sockets(&crowd, port);
	(void)printf("{\"ready\": true}\n");
	(void)fflush(stdout);
	run(&crowd, seconds, number(argv[6]));
	report(&crowd, seconds);
	return 0;
}
