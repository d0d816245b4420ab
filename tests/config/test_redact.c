/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What other members may read of a configuration, its digests and its programs' output tells
 * nothing about its private values.
 */
#include "config/print.h"

#include <check.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "config/command.h"
#include "config/digest.h"
#include "config/exposure.h"
#include "config/load.h"
#include "config/redact.h"
#include "tests/suite.h"

/* Follows the head of [cluster]. Each "hunter2" is a secret. */
static const char file[] =
    "name = ledger\nnotify = /opt/tell --token hunter2\n"
    "[node alpha]\naddress = 10.0.0.1\nkey = W63ugvYOMQEzJgFXS76qPgBQRE6WoXALhZnA9xcaJj0=\n"
    "[node beta]\naddress = 10.0.0.2\nkey = 6zwrjYb+M24zPt+ZT/yAavEG4x2tNYMrTjqOkFRPLT8=\n"
    "[role ledger]\nnodes = alpha, beta\nresources = app, plain, agent\n"
    "hook = /opt/hook --secret=hunter2\n"
    "[resource app]\ntype = process\ncommand = /opt/app --port 80 -phunter2\n"
    "command.beta = /usr/bin/curl -u a:hunter2\nenvironment = MODE=fast DB_PASS=hunter2\n"
    "probe = http http://localhost/a?token=hunter2&b=1 status 200 match fine\n"
    "probe = exec /opt/ask db://a:hunter2@h\nprobe = tcp localhost:80\n"
    "[resource plain]\ntype = process\ncommand = /opt/plain\nsecret_files = A=/etc/a\n"
    "[resource agent]\ntype = ocf\nagent = ocf:heartbeat:Dummy\nparam.passwd = hunter2\nparam.port "
    "= 5432\n"
    "[fence beta]\nagent = fence_x\npin = hunter2\n"
    "[match m]\nrole = ledger\ncommand = /opt/print --api-key hunter2\n";
static const char KEY[] = "digest_key = 00112233445566778899aabbccddeeff\n";
static const char OTHER_KEY[] = "digest_key = 10112233445566778899aabbccddeeff\n";

enum { TEXT_BYTES = 64 * 1024, PRIVATE_VALUES = 10 };

static void take(void *context, const char *line)
{
	char *text = context;

	ck_assert_uint_lt(strlen(text) + strlen(line) + 2, TEXT_BYTES);
	ck_assert_ptr_null(strchr(line, '\n'));
	memcpy(text + strlen(text), line, strlen(line) + 1);
	memcpy(text + strlen(text), "\n", 2);
}

struct loaded {
	struct config config;
	char lines[TEXT_BYTES];
};

/* Changes the private value with this number; -1: none. */
static struct loaded *load(const char *key, int changed)
{
	struct loaded *loaded = calloc(1, sizeof *loaded);
	struct findings findings;
	char text[2 * sizeof file], *at = text;

	ck_assert_ptr_nonnull(loaded);
	snprintf(text, sizeof text, "[cluster]\n%s%s", key, file);
	for (int i = 0; (at = strstr(at + 1, "hunter2")) != NULL; i++)
		*at = i == changed ? 'H' : 'h';
	ck_assert_msg(config_load(text, strlen(text), NULL, &loaded->config, &findings) == CODE_OK,
	              "%s", findings.items[0].text);
	config_list_redacted(&loaded->config, take, loaded->lines);
	return loaded;
}

START_TEST(secrets_are_hidden_and_no_other_values)
{
	static const char *const shown[] = {
	    "\ndigest_key = *** #",
	    "\ncommand = /opt/app --port 80 -p*** #",
	    "\ncommand.beta = /usr/bin/curl -u a:*** #",
	    "\nenvironment = MODE=fast DB_PASS=*** #",
	    "\nprobe = http http://localhost/a?token=***&b=1 status 200 match fine #",
	    "\nprobe = tcp localhost:80\n",
	    "\ncommand = /opt/plain\n",
	    "\nsecret_files = A=/etc/a\n",
	    "\nparam.passwd = *** #",
	    "\nparam.port = 5432\n",
	    "\nkey = W63ugvYOMQEzJgFXS76qPgBQRE6WoXALhZnA9xcaJj0=\n",
	};
	struct loaded *loaded = load(KEY, -1);

	ck_assert_ptr_null(strstr(loaded->lines, "hunter2"));
	for (size_t i = 0; i < sizeof shown / sizeof *shown; i++)
		ck_assert_msg(strstr(loaded->lines, shown[i]) != NULL, "%s is missing", shown[i]);
	free(loaded);
}
END_TEST

/* Heartbeats and recordings are made from the setup. */
START_TEST(without_a_key_nothing_public_depends_on_a_private_value)
{
	struct loaded *a = load("", -1), *b = load("", _i);

	ck_assert(strcmp(a->lines, b->lines) == 0);
	ck_assert_mem_eq(&a->config.setup, &b->config.setup, sizeof a->config.setup);
	ck_assert_uint_ne(a->config.local_digest, b->config.local_digest);
	ck_assert(config_lacks_digest_key(&a->config));
	free(a);
	free(b);
}
END_TEST

START_TEST(with_a_key_a_private_value_changes_its_line_and_the_digest)
{
	struct loaded *a = load(KEY, -1), *b = load(KEY, _i);
	size_t at = 0;

	ck_assert_uint_ne(a->config.setup.config_digest, b->config.setup.config_digest);
	ck_assert(strcmp(a->lines, b->lines) != 0);
	while (a->lines[at] == b->lines[at])
		at++;
	at += strcspn(a->lines + at, "\n");
	ck_assert(strcmp(a->lines + at, b->lines + at) == 0);
	free(a);
	free(b);
}
END_TEST

START_TEST(the_digest_of_each_line_depends_on_the_key)
{
	struct loaded *a = load(KEY, -1), *b = load(OTHER_KEY, -1);

	for (const char *at = a->lines; (at = strchr(at + 1, '#')) != NULL;)
		ck_assert(strncmp(at, b->lines + (at - a->lines), strcspn(at, "\n")) != 0);
	free(a);
	free(b);
}
END_TEST

START_TEST(digests_omit_values_that_are_not_known_to_be_secret)
{
	struct loaded *a = load("", -1), *b = load("", -1);

	*strstr(b->config.resources[0].environment.words, "fast") = 'l';
	ck_assert_uint_eq(digest_config(&a->config, FOR_OTHERS),
	                  digest_config(&b->config, FOR_OTHERS));
	free(a);
	free(b);
}
END_TEST

/* NULL: the command has no secret. */
static const struct {
	const char *command, *shown;
} commands[] = {
    {"/a --password x", "/a --password ***"},
    {"/a '--db-pass=a b'", "/a --db-pass=***"},
    {"/a -Ddb.accessToken=abc", "/a -Ddb.accessToken=***"},
    {"/a --requirepass abc", "/a --requirepass ***"},
    {"/usr/bin/env PGPASSWORD=abc /a", "/usr/bin/env PGPASSWORD=*** /a"},
    {"/a 'host=h password=abc user=u'", "/a 'host=h password=*** user=u'"},
    {"/bin/sh -c 'mysql -pabc db && echo -p'", "/bin/sh -c 'mysql -p*** db && echo -p'"},
    {"/bin/sh -c 'a --token \"b c\" d'", "/bin/sh -c 'a --token \"***\" d'"},
    {"/bin/sh -c 'a --token=\"b c\" d'", "/bin/sh -c 'a --token=\"***\" d'"},
    {"/usr/bin/redis-cli -a abc ping", "/usr/bin/redis-cli -a *** ping"},
    {"/usr/bin/ipmitool -U u -P abc", "/usr/bin/ipmitool -U u -P ***"},
    {"/a -H 'Authorization: Bearer abc'", "/a -H 'Authorization: Bearer ***'"},
    {"/a -H 'X-Api-Key: abc'", "/a -H 'X-Api-Key: ***'"},
    {"/a smtps://u:a@b@h:465", "/a smtps://u:***@h:465"},
    {"/a 'https://h/x?a=1&key=abc#f'", "/a https://h/x?a=1&key=***#f"},
    {"/a https://hooks.slack.com/services/T0/B0/x", "/a https://hooks.slack.com/services/***"},
    {"/a https://h/api/webhooks/12/abc", "/a https://h/api/webhooks/***"},
    {"/a https://h/5f1e9c2a-7b3d-4c8e-a1f6-0d2b4e6f8a9c/fail", "/a https://h/***/fail"},
    {"/a --password-file /etc/a --no-password db --port 5432 -p 80 -p8080 -pidfile", NULL},
    {"/a --secret /etc/a/b --token-ttl 30s --auth basic --key a.pem --bypass cache", NULL},
    {"/a --password-stdin db --ask-pass db --token off --password --verbose", NULL},
    {"/bin/sh -c 'mysql -p\"$PW\" --password=$PW -p db; curl -u \"u:$PW\" h'", NULL},
    {"/usr/bin/docker run -u www:www -p8080:80/tcp mysql:8 -a stdout", NULL},
    {"/a https://u@h/releases/app-1.2.3-linux-amd64.tar.gz 'http://h/?full=true&db=app2'", NULL},
    {"/bin/systemctl start mariadb.service -plain", NULL},
};

START_TEST(a_command_is_shown_without_its_secrets)
{
	const char *expected = commands[_i].shown;
	char shown_bytes[CONFIG_LINE_BYTES];
	struct text shown = text_begin(shown_bytes, sizeof shown_bytes);

	text_clear(&shown);
	const bool has_secret = redact_value(VALUE_COMMAND, "", commands[_i].command, &shown);
	ck_assert_msg(has_secret == (expected != NULL), "%s", shown.bytes);
	ck_assert_str_eq(shown.bytes, expected != NULL ? expected : shown.bytes);
}
END_TEST

static const struct {
	const char *command, *line, *redacted;
} outputs[] = {
    {"/a -phunter2", "bad option -phunter2", "bad option -p***"},
    {"/a -phunter2", "password 'hunter2' refused", "password '***' refused"},
    {"/curl -u a:hunter2", "hunter2, hunter2", "***, ***"},
    {"/a 'http://h/?token=hunter2&b'", "hunter2 failed", "*** failed"},
    {"/bin/sh -c 'db -phunter2 x'", "not hunter2", "not ***"},
    {"/a --pass 'a&b;c d'", "got a&b;c d.", "got ***."},
    {"/a --pass word --token word-play", "a word-play! sword", "a ***! sword"},
    {"/a --pass swordfish", "xswordfishx", "x***x"},
    {"/a --pass swordfish", "cut at sword...", "cut at ***..."},
    {"/a --pass swordfish", "cut at sword", "cut at ***"},
    {"/a", "GET /?token=hunter2&b=1 db://u:pw@h", "GET /?token=***&b=1 db://u:**@h"},
    {"/a --prot=80", "unrecognized option '--prot=80'", "unrecognized option '--prot=80'"},
    {"/a /opt/lib.so", "still uses /opt/lib.so", "still uses /opt/lib.so"},
    {"/a", "password: wrong; 'PASS=' is empty", "password: wrong; 'PASS=' is empty"},
};

START_TEST(output_loses_what_the_program_was_given)
{
	struct redaction redaction;
	struct command command;
	struct error error;
	char line[64];

	ck_assert_int_eq(value_command(outputs[_i].command, &command, &error), CODE_OK);
	snprintf(line, sizeof line, "%s", outputs[_i].line);
	secrets_in_command(&command, redaction_begin(&redaction, line));
	redaction_end(&redaction);
	ck_assert_str_eq(line, outputs[_i].redacted);
}
END_TEST

#define DNS   "[resource r]\ntype = dns\nrecord = a.example.org\nserver = "
#define APP   "[resource r]\ntype = process\ncommand = /a"
#define FILES "\n[role files]\nnodes = alpha, beta\nresources = disk, server"
#define NFS   APP "\n[resource server]\ntype = service\nunit = nfs-server" FILES
#define ISCSI APP "\n[resource server]\ntype = service\nunit = rtslib-fb-targetctl" FILES
#define VIP   ", ip\n[resource ip]\ntype = vip\naddress = 10.0.0.99/24\ninterface = eth0"
#define DRBD  "\n[resource disk]\ntype = replicated\ndriver = drbd\n"

static const struct {
	const char *sections;
	uint8_t self;
	bool has_dns_client;
	const char *why; /* NULL: there is no exposure */
} exposures[] = {
    {DNS "10.0.0.53\n", 0, false,
     "[resource r] sends unsigned DNS updates, which anyone could forge: set tsig_key or keytab, "
     "or "
     "add `allow_unsigned = yes` to [resource r] (for `config add-role`: --dns-key)"},
    {DNS "10.0.0.53:54\n", 0, true, "sends unsigned"},
    {DNS "10.0.0.53\n", 0, true, NULL},
    {DNS "10.0.0.53\n", 1, false, NULL},
    {DNS "10.0.0.53\nallow_unsigned = yes\n", 0, false, NULL},
    {DNS "10.0.0.53\nkeytab = /k\n", 0, false, NULL},
    {APP " --token x\n", 0, false,
     "[resource r] has a secret in the arguments of 'command', which every user of the host can "
     "list: use secret_files, or add `allow_secret_arguments = yes` to [resource r]"},
    {APP " --token x\nallow_secret_arguments = yes\n", 0, false, NULL},
    {APP "\ncommand.alpha = /a --token x\n", 1, false, "of 'command'"},
    {APP "\nprobe = exec /a --token x\n", 0, false, "of 'probe'"},
    {APP "\nprobe = http http://h/?token=x\nenvironment = TOKEN=x\n", 0, false, NULL},
    {"hook = /a --token x\n" APP "\n", 0, false,
     "[role web] has a secret in the arguments of 'hook'"},
    {APP "\n[fence beta]\nagent = command\noff = /ipmitool -P x\nis_off = /a\n", 0, false,
     "`allow_secret_arguments = yes` to [cluster]"},
    {NFS DRBD, 0, false, "`param.accept_kernel_server = yes` to its replicated resource"},
    {NFS DRBD "param.accept_kernel_server = yes\n", 0, false, NULL},
    {NFS VIP DRBD, 0, false, NULL},
    {NFS VIP DRBD "param.filesystem = btrfs\n", 0, false, "[role files]: a server in the"},
    {ISCSI VIP DRBD, 0, false, "[role files]: a server in the"},
    {ISCSI VIP DRBD "param.accept_kernel_server = yes\n", 0, false, NULL},
};

START_TEST(an_exposure_is_refused_only_when_it_is_new)
{
	static struct config config;
	const char *expected = exposures[_i].why, *nodes = strstr(file, "[node alpha]");
	const bool has_client = exposures[_i].has_dns_client;
	struct findings findings;
	struct error why = {0};
	char text[sizeof file];

	(void)snprintf(text, sizeof text,
	               "[cluster]\nname = a\n%.*s[role web]\nnodes = alpha\nresources = r\n%s",
	               (int)(strstr(file, "[role") - nodes), nodes, exposures[_i].sections);
	ck_assert_msg(config_load(text, strlen(text), NULL, &config, &findings) == CODE_OK, "%s",
	              findings.items[0].text);
	config.setup.self = exposures[_i].self;
	ck_assert(!exposure_is_new(&config, &config, has_client, &why));
	ck_assert(exposure_is_new(NULL, &config, has_client, &why) == (expected != NULL));
	ck_assert_msg(expected == NULL || strstr(why.text, expected) != NULL, "%s", why.text);
}
END_TEST

START_TEST(one_program_in_two_roles_needs_a_key)
{
	static struct config config;
	struct findings findings;
	struct error error;
	char text[2 * sizeof file];

	(void)snprintf(text, sizeof text,
	               "[cluster]\n%s%s[role more]\nnodes = alpha, beta\nresources = twin\n"
	               "[resource twin]\ntype = process\ncommand = /opt/plain 2\n",
	               _i ? KEY : "", file);
	ck_assert_int_eq(config_load(text, strlen(text), NULL, &config, &findings), CODE_OK);
	ck_assert_int_eq(digest_check_identities(&config, &error), _i ? CODE_OK : CODE_INVALID);
	if (_i == 0)
		ck_assert_str_eq(
		    error.text,
		    "[resource plain] and [resource twin] run the same program, and voters cannot "
		    "tell the two resources apart without a digest_key; set digest_key in "
		    "[cluster] to the output of `openssl rand -hex 16`");
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    secrets_are_hidden_and_no_other_values,
	    digests_omit_values_that_are_not_known_to_be_secret,
	    the_digest_of_each_line_depends_on_the_key,
	};
	const struct suite suite = {
	    .name = "redact",
	    .loops = {{without_a_key_nothing_public_depends_on_a_private_value, PRIVATE_VALUES},
	              {with_a_key_a_private_value_changes_its_line_and_the_digest, PRIVATE_VALUES},
	              {one_program_in_two_roles_needs_a_key, 2},
	              {output_loses_what_the_program_was_given, sizeof outputs / sizeof *outputs},
	              {a_command_is_shown_without_its_secrets, sizeof commands / sizeof *commands},
	              {an_exposure_is_refused_only_when_it_is_new,
	               sizeof exposures / sizeof *exposures}},
	};
	return suite_run(&suite, tests);
}
