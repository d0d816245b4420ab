/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Kind `dns`: a DNS name that points to the owner. It is a script whose commands are actions of
 * this program. They query with dig(1) and update with nsupdate(1), or use the system's client
 * where it can do both.
 */
#include "daemon/resource/kinds/dns.h"

#include <assert.h>
#include <stdio.h>
#include <string.h>
#include <uv.h>

#include "config/dns.h"
#include "config/text.h"
#include "daemon/child/foreground.h"
#include "daemon/platform/child.h"
#include "daemon/platform/run_as.h"
#include "daemon/resource/kinds/dns_records.h"
#include "daemon/resource/kinds/keytab.h"
#include "daemon/resource/kinds/script.h"
#include "daemon/resource/kinds/table.h"

enum { TOOL_OUTPUT_BYTES = 16 * 1024 };

/* Runs dig or nsupdate in our process group, so that it dies with this process. Collects both its
 * output streams. Returns CODE_SYSTEM if the tool could not be run. */
static enum code run_tool(const char *const *words, const char *input,
                          char output[TOOL_OUTPUT_BYTES], struct error *error)
{
	struct buffer text = {0};
	const struct foreground_pipes pipes = {input, strlen(input), &text, &text,
	                                       TOOL_OUTPUT_BYTES - 1};
	char path[CONFIG_PATH_BYTES];
	const char *argv[CONFIG_WORDS_MAX + 1] = {path};
	for (size_t i = 1; words[i] != NULL; i++) {
		assert(i < CONFIG_WORDS_MAX);
		argv[i] = words[i];
	}
	const int result = platform_find_program(NULL, words[0], path)
	                       ? foreground_run(argv, &pipes, (struct span){0})
	                       : UV_ENOENT;
	(void)snprintf(output, TOOL_OUTPUT_BYTES, "%s", text.text != NULL ? text.text : "");
	buffer_clear(&text);
	if (result == UV_ENOENT)
		return error_set(error, CODE_SYSTEM,
		                 "%s is not installed; it is in the package bind9-dnsutils",
		                 words[0]);
	return result >= 0 ? CODE_OK
	                   : error_set(error, CODE_SYSTEM, "cannot run %s: %s", words[0],
	                               uv_strerror(result));
}

enum { PORT_BYTES = 8 };

static bool print_result(bool result, const char *text)
{
	(void)printf("%s\n", text);
	return result;
}

bool dns_needs_programs(const struct dns_name *name, const struct dns_server *server)
{
	return name->tsig_key != NULL || server->address.family != ADDRESS_IPV4 ||
	       server->port != DNS_PORT || !dns_client_exists();
}

/* Checks that the key file is readable; otherwise dig and nsupdate would continue unsigned. */
static enum code find_key(const char *what, const char *path, struct error *error)
{
	if (path == NULL || platform_may_use(NULL, path, USE_READ, error) == CODE_OK)
		return CODE_OK;
	return error_wrap(error, "%s %s", what, path);
}

static enum code judge_answer(const struct dns_name *name, const char *server,
                              const struct dns_answer *answer, unsigned questions,
                              struct error *error)
{
	char why[DNS_WHY_BYTES];
	if (answer->bad_key[0] != '\0') {
		dns_update_explain(answer->bad_key, why);
		return error_set(error, CODE_INVALID, "name server %s: %s", server, why);
	}
	if (answer->refusal[0] != '\0')
		return error_set(
		    error, CODE_INVALID,
		    "name server %s answers %s: it must be a server for the zone of %s, "
		    "and allow the query",
		    server, answer->refusal, name->record);
	if (answer->answers < questions)
		return error_set(error, CODE_SYSTEM, "name server %s does not answer%s%s", server,
		                 answer->silence[0] == '\0' ? "" : ": ", answer->silence);
	if (!answer->is_authoritative)
		return error_set(error, CODE_INVALID,
		                 "name server %s is not authoritative for %s: set `server` to the "
		                 "primary of its zone",
		                 server, name->record);
	return CODE_OK;
}

/* Runs dig and appends its output to `outputs`. The query is signed, because the key may select the
 * view of the zone that the update went to. */
static enum code run_dig(const struct dns_name *name, const struct dns_server *server,
                         const char *type, char outputs[TOOL_OUTPUT_BYTES], struct error *error)
{
	static_assert(DNS_SILENCE_S == 2, "two tries of a second");
	char at[ADDRESS_TEXT_BYTES + 1] = "@", port[PORT_BYTES], record[CONFIG_HOST_BYTES + 1];
	const char *const key = name->tsig_key, *const sign = key != NULL ? "-k" : NULL;
	const char *const words[] = {"dig",     "-r",          at,           "-p",     port,
	                             "+time=1", "+tries=2",    "+norecurse", "+noall", "+comments",
	                             "+answer", "+additional", record,       type,     sign,
	                             key,       NULL};
	char output[TOOL_OUTPUT_BYTES];
	address_format(&server->address, at + 1);
	(void)snprintf(port, sizeof port, "%u", server->port);
	(void)snprintf(record, sizeof record, "%s.", name->record);
	enum code code = find_key("tsig_key", key, error);
	if (code == CODE_OK)
		code = run_tool(words, "", output, error);
	if (code != CODE_OK)
		return code;
	if (key != NULL && strstr(output, "Couldn't read key") != NULL)
		return error_set(
		    error, CODE_INVALID,
		    "tsig_key %s is not a key file in the format that tsig-keygen prints", key);
	text_append(outputs, TOOL_OUTPUT_BYTES, "%s\n", output);
	return CODE_OK;
}

enum code dns_ask(const struct dns_name *name, const struct dns_server *server,
                  struct dns_records *found, struct error *error)
{
	/* Query one type at a time, so as to wait only once for a silent server. A CNAME record is
	 * the answer to both queries. */
	static const char *const types[] = {"A", "AAAA"};
	const struct dns_place place = {name->record, server->address};
	char text[DNS_SERVER_BYTES], outputs[TOOL_OUTPUT_BYTES] = "";
	struct dns_answer answer;
	dns_server_text(server, text);
	if (!dns_needs_programs(name, server))
		return dns_client_ask(&place, found, error) == CODE_OK
		           ? CODE_OK
		           : error_wrap(error, "name server %s", text);
	for (unsigned i = 0; i < sizeof types / sizeof *types; i++) {
		enum code code = run_dig(name, server, types[i], outputs, error);
		dns_answer_read(outputs, name->record, &answer);
		if (code == CODE_OK)
			code = judge_answer(name, text, &answer, i + 1, error);
		if (code != CODE_OK)
			return code;
	}
	*found = answer.records;
	return CODE_OK;
}

struct reply {
	char account[KERBEROS_NAME_BYTES]; /* the principal taken from the keytab */
	char output[TOOL_OUTPUT_BYTES];
};

static enum code run_nsupdate(const struct dns_name *name, const char *text, struct reply *reply,
                              struct error *error)
{
	/* nsupdate's command line. It allows no retries, because a retry could arrive when the role
	 * has another owner. -t is the timeout for TCP. */
	const char *words[] = {"nsupdate", "-u", "1", "-r", "0", "-t", "5", NULL, NULL, NULL};
	*reply = (struct reply){0};
	enum code code = find_key("tsig_key", name->tsig_key, error);
	if (code == CODE_OK)
		code = find_key("keytab", name->keytab, error);
	if (code != CODE_OK)
		return code;
	if (name->tsig_key != NULL) {
		words[7] = "-k";
		words[8] = name->tsig_key;
	} else if (name->keytab != NULL) {
		words[7] = "-g";
		code = keytab_use(name->keytab, reply->account, error);
	}
	return code == CODE_OK ? run_tool(words, text, reply->output, error) : code;
}

/* The result of an update at one name server. */
struct attempt {
	struct dns_records before, after;
	bool is_accepted; /* the server accepted the update, which may still have had no effect */
	char why[DNS_WHY_BYTES]; /* the explanation to give if the update had no effect */
};

static enum code update(const struct dns_name *name, const struct dns_server *server,
                        const struct dns_records *wanted, struct attempt *attempt,
                        struct error *error)
{
	const struct dns_place place = {name->record, server->address};
	struct error failure;
	if (dns_needs_programs(name, server)) {
		char text[DNS_UPDATE_BYTES];
		struct reply reply;
		dns_update_write(name->record, wanted, name->ttl, &server->address, server->port,
		                 text);
		const enum code code = run_nsupdate(name, text, &reply, error);
		attempt->is_accepted = reply.output[0] == '\0';
		dns_update_explain(reply.output, attempt->why);
		return code;
	}
	attempt->is_accepted =
	    dns_client_replace(&place, &attempt->before, wanted, name->ttl, &failure) == CODE_OK;
	if (attempt->is_accepted)
		dns_update_explain("", attempt->why);
	else
		(void)snprintf(attempt->why, DNS_WHY_BYTES, "%.*s", DNS_WHY_BYTES - 1,
		               failure.text);
	return CODE_OK;
}

enum updating { NEVER, IF_WRONG, ALWAYS };

enum record_state {
	WRONG,
	RIGHT,
	CORRECTED,
	/* The record is right, but the server rejected the update: it may be a lagging
	 * secondary. */
	DOUBTFUL,
};

/* Checks the name at one server and updates it as `updating` says. Describes the result in
 * `said`. */
static enum record_state visit(const struct dns_name *name, const struct dns_server *server,
                               enum updating updating, struct error *said)
{
	char was[DNS_TEXT_BYTES], is[DNS_TEXT_BYTES], text[DNS_SERVER_BYTES];
	struct dns_records wanted;
	struct attempt attempt;
	dns_records_wanted(name->target, &wanted);
	dns_server_text(server, text);
	if (dns_ask(name, server, &attempt.before, said) != CODE_OK)
		return WRONG;
	const bool was_right = dns_records_equal(&attempt.before, &wanted);
	dns_records_text(&attempt.before, was);
	(void)error_set(said, CODE_OK, "%s points to %s at server %s", name->record, was, text);
	if (updating == NEVER || (updating == IF_WRONG && was_right))
		return was_right ? RIGHT : WRONG;
	if (update(name, server, &wanted, &attempt, said) != CODE_OK ||
	    dns_ask(name, server, &attempt.after, said) != CODE_OK)
		return WRONG;
	dns_records_text(&attempt.after, is);
	if (!dns_records_equal(&attempt.after, &wanted)) {
		(void)error_set(said, CODE_DENIED,
		                "name server %s: %s; after the update %s points to %s", text,
		                attempt.why, name->record, is);
		return WRONG;
	}
	if (was_right)
		return attempt.is_accepted ? RIGHT : DOUBTFUL;
	(void)error_set(said, CODE_OK, "%s now points to %s; previously to %s at server %s",
	                name->record, is, was, text);
	return CORRECTED;
}

/* Checks the DNS name at each server in turn, updating it as `updating` says, until one server has
 * the right records. Returns whether any server has them. Prints the servers' results on one line,
 * but nothing if `updating` is IF_WRONG and a server needed no update. */
static bool visit_all(const struct dns_name *name, enum updating updating)
{
	char line[DNS_SERVERS_MAX * ERROR_TEXT_BYTES] = "";
	bool is_right = false;
	for (unsigned i = 0; i < name->servers.count; i++) {
		struct error said;
		const enum record_state state = visit(name, &name->servers.at[i], updating, &said);
		if (state == RIGHT && updating == IF_WRONG)
			return true;
		/* Skip a repeated message: a missing key gives the same error for every server. */
		if (strstr(line, said.text) == NULL)
			text_append_item(line, sizeof line, "; ", said.text);
		is_right |= state != WRONG;
		if (state == RIGHT || state == CORRECTED)
			break;
	}
	return print_result(is_right, line);
}

/* Points the DNS name at its target. Even a correct name is updated, as its TTL may differ. */
bool dns_start(const struct dns_name *name)
{
	return visit_all(name, ALWAYS);
}

bool dns_stop(const struct dns_name *name)
{
	(void)name;
	return true;
}

bool dns_status(const struct dns_name *name)
{
	return visit_all(name, NEVER);
}

bool dns_watch(const struct dns_name *name)
{
	return visit_all(name, IF_WRONG);
}

static bool is_computer(const char *account)
{
	return *account != '\0' && account[strlen(account) - 1] == '$';
}

/* Sends a trial update to the first server, and returns whether it is accepted. The update deletes
 * an address that no name has, so it is harmless while another node owns the role. */
bool dns_try(const struct dns_name *name)
{
	const struct dns_server *first = &name->servers.at[0];
	char text[DNS_UPDATE_BYTES], why[DNS_WHY_BYTES];
	char server[DNS_SERVER_BYTES];
	struct dns_records found;
	struct reply reply;
	struct error error;
	dns_server_text(first, server);
	(void)snprintf(text, sizeof text,
	               "server %s %u\nupdate delete %s. A 0.0.0.0\nsend\nanswer\n",
	               address_string(&first->address).text, first->port, name->record);
	if (dns_ask(name, first, &found, &error) != CODE_OK ||
	    run_nsupdate(name, text, &reply, &error) != CODE_OK)
		return print_result(false, error.text);
	const char *who = reply.account[0] != '\0' ? reply.account : "this host";
	char *answer = strstr(reply.output, "Answer:");
	if (answer == NULL || strstr(answer, "opcode: UPDATE, status: NOERROR") == NULL) {
		if (answer != NULL)
			*answer = '\0';
		dns_update_explain(reply.output, why);
		(void)printf("%s cannot update %s at server %s: %s\n", who, name->record, server,
		             why);
		return false;
	}
	if (found.count == 0 && is_computer(reply.account)) {
		(void)printf("%s %s\n", name->record, DNS_FIRST_OWNS);
		return false;
	}
	(void)printf("server %s accepts a trial update of %s from %s\n", server, name->record, who);
	return true;
}

bool dns_try_spn(const char *spn, const char *keytab)
{
	char account[KERBEROS_NAME_BYTES];
	struct error error;
	if (keytab_use(keytab, account, &error) != CODE_OK)
		return print_result(false, error.text);
	const enum code code = kerberos_try_spn(spn, keytab, &error);
	if (code == CODE_OK)
		(void)printf("service principal %s belongs to the account in keytab %s\n", spn,
		             keytab);
	else if (code == CODE_NOT_FOUND)
		(void)printf("no account has the service principal name %s: " DNS_SEE_RECIPE "\n",
		             spn);
	else if (code == CODE_DENIED)
		(void)printf("service principal %s is registered, but keytab %s cannot decrypt its "
		             "tickets: the service needs the keys of the account that has it\n",
		             spn, keytab);
	else
		(void)printf("cannot get a Kerberos ticket for %s: %s\n", spn, error.text);
	return code == CODE_OK;
}

/*
 * The resource kind `dns`. When the role stops, the name is left as it is: the next owner replaces
 * it, and a late removal would undo that. Running commands are killed, so at most one datagram from
 * the old owner is in flight. If the server applies that datagram after the new owner's update, the
 * name points to the old owner until the new owner's `watch` notices.
 */

/* Always reports "not running": a DNS name never counts as running on this host, whatever it
 * resolves to. */
static enum script_verdict verdict(bool exited, int number, const char *last_line)
{
	(void)exited;
	(void)number;
	(void)last_line;
	return STATUS_NOT_RUNNING;
}

static const struct dialect dialect = {
    .is_plain = true, .verdict = verdict, .ends_with_commands = true};

const struct resource_ops dns_ops = {
    SCRIPT_OPS,
    .dialect = &dialect,
};
