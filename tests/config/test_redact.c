/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What other members may read of a configuration has no secret in it.
 */
#include "config/print.h"

#include <check.h>
#include <stdlib.h>
#include <string.h>

#include "config/load.h"
#include "tests/suite.h"

static const char file[] =
    "[cluster]\nname = ledger\n"
    "[node alpha]\naddress = 10.0.0.1\nkey = W63ugvYOMQEzJgFXS76qPgBQRE6WoXALhZnA9xcaJj0=\n"
    "[node beta]\naddress = 10.0.0.2\nkey = 6zwrjYb+M24zPt+ZT/yAavEG4x2tNYMrTjqOkFRPLT8=\n"
    "[role ledger]\nnodes = alpha, beta\nresources = app, plain, agent\n"
    "[resource app]\ntype = process\ncommand = /opt/app --listen 80 --password 'hunter2 x'\n"
    "environment = MODE=fast API_KEY=hunter2\n"
    "[resource plain]\ntype = process\ncommand = /opt/plain --password-file /etc/secret\n"
    "[resource agent]\ntype = ocf\nagent = ocf:heartbeat:Dummy\nparam.passwd = hunter2\n"
    "param.state = /run/x\n"
    "[fence beta]\nagent = fence_x\nlogin = admin\npassword_script = /etc/x\n";

enum { TEXT_BYTES = 64 * 1024 };

static void take(void *context, const char *line)
{
	char *text = context;

	ck_assert_uint_lt(strlen(text) + strlen(line) + 2, TEXT_BYTES);
	ck_assert_ptr_null(strchr(line, '\n'));
	memcpy(text + strlen(text), line, strlen(line) + 1);
	memcpy(text + strlen(text), "\n", 2);
}

START_TEST(values_with_a_secret_are_hidden_and_no_others)
{
	static const char *const shown[] = {
	    "\n[resource app]\n",
	    "\ncommand = (hidden: it has a secret)\n",
	    "\nenvironment = (hidden: it has a secret)\n",
	    "\ncommand = /opt/plain --password-file /etc/secret\n",
	    "\nparam.passwd = (hidden: it has a secret)\n",
	    "\nparam.state = /run/x\n",
	    "\nkey = W63ugvYOMQEzJgFXS76qPgBQRE6WoXALhZnA9xcaJj0=\n",
	    "\nlogin = admin\n",
	    "\npassword_script = /etc/x\n",
	};
	struct config *config = calloc(1, sizeof *config);
	struct findings findings;
	char *text = calloc(1, TEXT_BYTES);

	ck_assert(config != NULL && text != NULL);
	ck_assert_msg(config_load(file, sizeof file - 1, NULL, config, &findings) == CODE_OK, "%s",
	              findings.items[0].text);
	config_list_redacted(config, take, text);
	ck_assert_ptr_null(strstr(text, "hunter2"));
	for (size_t i = 0; i < sizeof shown / sizeof *shown; i++)
		ck_assert_msg(strstr(text, shown[i]) != NULL, "%s is missing in\n%s", shown[i],
		              text);
	free(config);
	free(text);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    values_with_a_secret_are_hidden_and_no_others,
	};
	return suite_run(&(struct suite){.name = "redact"}, tests);
}
