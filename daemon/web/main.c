/* SPDX-License-Identifier: Apache-2.0 */
/*
 * failoverd-web: watches the status of this host's daemon and serves it as web pages. A program of
 * its own, so that nothing of HTTP is in the daemon: it needs no rights but to read the status.
 */
#include <stdio.h>
#include <uv.h>

#include "daemon/cli/commands.h"
#include "daemon/cli/options.h"
#include "daemon/cli/watch.h"
#include "daemon/control/watchers.h"
#include "daemon/platform/platform.h"
#include "daemon/platform/self.h"
#include "daemon/web/server.h"
#include "daemon/web/site.h"

/* A daemon that is replaced is back sooner. */
enum { RETURN_MS = WATCHERS_REPEAT_MS };

struct web {
	struct server *server;
	struct site *site;
	struct instant heard;
	bool is_lost; /* and the log says so */
};

static bool take_status(void *context, cJSON *status)
{
	struct web *web = context;

	web->heard = platform_now();
	web->is_lost = false;
	site_publish(web->site, status);
	server_tick(web->server);
	return true;
}

static int complain(const struct error *error)
{
	(void)fprintf(stderr, "failoverd-web: %s\n", error->text);
	return EXIT_REFUSED;
}

static void lose(struct web *web, const struct error *error)
{
	site_lose(web->site, error->text);
	if (!web->is_lost)
		(void)complain(error);
	web->is_lost = true;
}

int main(int argc, char **argv)
{
	const unsigned accepts = 1U << OPTION_LISTEN | 1U << OPTION_RUN_DIR;
	struct options options;
	struct web web = {.heard = INSTANT_PAST};
	struct error error;

	argv = platform_words(&argc, argv);
	if (platform_open_standard(&error) != CODE_OK ||
	    options_parse(argc - 1, argv + 1, accepts, &options, &error) != CODE_OK)
		return complain(&error);
	if (options.help) {
		(void)printf("usage: failoverd-web [OPTIONS]\n\n");
		options_print(accepts);
		return EXIT_DONE;
	}
	if (options.operand_count > 0) {
		(void)error_set(&error, CODE_INVALID, "unexpected argument: %s",
		                options.operands[0]);
		return complain(&error);
	}
	if (site_open(&web.site, &error) != CODE_OK ||
	    server_open(&web.server, options.listen, web.site, &error) != CODE_OK)
		return complain(&error);
	(void)fprintf(stderr, "failoverd-web: listening at http://%s/\n", options.listen);
	for (;;) {
		(void)watch_status(options.run_dir, take_status, &web, &error);
		if (instant_since(platform_now(), web.heard).ns > span_ms(RETURN_MS).ns)
			lose(&web, &error);
		server_tick(web.server);
		uv_sleep(WATCH_RETRY_MS);
	}
}
