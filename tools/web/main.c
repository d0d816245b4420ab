/* SPDX-License-Identifier: Apache-2.0 */
/*
 * failoverd-web: watches the status of this host's daemon and serves it over HTTP with
 * libmicrohttpd. It is a separate program, which keeps HTTP out of the daemon and needs only the
 * right to read the status. The library's timeout covers idle connections; the deadline here also
 * drops clients that trickle bytes. A new connection is never refused, because it may be a load
 * balancer's check: an old connection is dropped to make room.
 */
#include <errno.h>
#include <microhttpd.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <uv.h>

#include "config/address.h"
#include "config/value.h"
#include "daemon/control/watch.h"
#include "daemon/io/wait.h"
#include "daemon/main/commands.h"
#include "daemon/main/options.h"
#include "daemon/platform/console.h"
#include "daemon/platform/installation.h"
#include "daemon/platform/platform.h"
#include "daemon/platform/sockets.h"
#include "tools/client/client.h"
#include "tools/web/command.h"
#include "tools/web/console.h"
#include "tools/web/site.h"

enum {
	VISITORS_MAX = 256,
	/* includes connections that the library has yet to close */
	CONNECTIONS_MAX = VISITORS_MAX + 64,
	/* an address with more connections loses one first; exceeds the number of streams */
	CROWD = 64,
	SEND_BYTES = 64 * 1024, /* the kernel's send buffer, for a client that does not read */
	SILENCE_S = 10,
	REQUEST_MS = 10000,
	CONNECTION_BYTES = 16 * 1024, /* per connection, for headers and outgoing data */
	ADDRESS_BYTES_MAX = 64,
	BOTH_WAYS = 2, /* the value of SHUT_RDWR on every system */
};

struct visitor {
	enum { VISITOR_NONE, VISITOR_HERE, VISITOR_DROPPED } state;
	uint8_t address[ADDRESS_BYTES];
	unsigned fellows; /* the open connections from this address, including this one */
	MHD_socket socket;
	struct instant since; /* when the connection was opened, or its last request ended */
};

struct server {
	struct site *site;             /* borrowed */
	struct local_console *console; /* borrowed; NULL when serving the dashboard */
	struct MHD_Daemon *http;
	uv_mutex_t lock; /* protects the visitors */
	unsigned count;  /* the number of visitors in the state VISITOR_HERE */
	struct visitor visitors[CONNECTIONS_MAX];
};

static bool is_fellow(const struct visitor *visitor, const struct visitor *other)
{
	return other->state == VISITOR_HERE &&
	       memcmp(visitor->address, other->address, ADDRESS_BYTES) == 0;
}

static void count_out(struct server *server, const struct visitor *visitor)
{
	server->count--;
	for (unsigned i = 0; i < CONNECTIONS_MAX; i++)
		server->visitors[i].fellows -= is_fellow(visitor, &server->visitors[i]);
}

/* Shuts a connection down. The library then closes the socket, which discards what the client has
 * not read. */
static void drop(struct server *server, struct visitor *visitor)
{
	const struct linger at_once = {.l_onoff = 1};

	count_out(server, visitor);
	visitor->state = VISITOR_DROPPED;
	(void)setsockopt(visitor->socket, SOL_SOCKET, SO_LINGER, (const char *)&at_once,
	                 sizeof at_once);
	(void)shutdown(visitor->socket, BOTH_WAYS);
}

static bool goes_before(const struct visitor *a, const struct visitor *b)
{
	if ((a->fellows > CROWD) != (b->fellows > CROWD))
		return a->fellows > CROWD;
	return instant_before(a->since, b->since);
}

static void make_room(struct server *server)
{
	struct visitor *first = NULL;

	for (unsigned i = 0; i < CONNECTIONS_MAX; i++) {
		struct visitor *visitor = &server->visitors[i];

		if (visitor->state == VISITOR_HERE &&
		    (first == NULL || goes_before(visitor, first)))
			first = visitor;
	}
	if (first != NULL)
		drop(server, first);
}

static struct visitor visitor_of(struct MHD_Connection *connection)
{
	const struct sockaddr *from =
	    MHD_get_connection_info(connection, MHD_CONNECTION_INFO_CLIENT_ADDRESS)->client_addr;
	const void *any = from;
	struct visitor visitor = {.state = VISITOR_HERE, .fellows = 1, .since = platform_now()};

	visitor.socket =
	    MHD_get_connection_info(connection, MHD_CONNECTION_INFO_CONNECTION_FD)->connect_fd;
	if (from->sa_family == AF_INET6)
		memcpy(visitor.address, &((const struct sockaddr_in6 *)any)->sin6_addr,
		       ADDRESS_BYTES);
	else
		memcpy(visitor.address, &((const struct sockaddr_in *)any)->sin_addr,
		       ADDRESS_BYTES_V4);
	return visitor;
}

/* Registers a new connection, and returns its slot. Returns NULL only if the library exceeds its
 * connection limit. */
static struct visitor *admit(struct server *server, struct visitor visitor)
{
	const int size = SEND_BYTES;
	struct visitor *place = server->visitors;

	while (place->state != VISITOR_NONE)
		if (++place == server->visitors + CONNECTIONS_MAX)
			return NULL;
	if (server->count == VISITORS_MAX)
		make_room(server);
	for (unsigned i = 0; i < CONNECTIONS_MAX; i++)
		if (is_fellow(&visitor, &server->visitors[i]))
			visitor.fellows = ++server->visitors[i].fellows;
	(void)setsockopt(visitor.socket, SOL_SOCKET, SO_SNDBUF, (const char *)&size, sizeof size);
	server->count++;
	*place = visitor;
	return place;
}

static void came_or_went(void *context, struct MHD_Connection *connection, void **place,
                         enum MHD_ConnectionNotificationCode code)
{
	struct server *server = context;
	struct visitor *visitor = *place;

	uv_mutex_lock(&server->lock);
	if (code == MHD_CONNECTION_NOTIFY_STARTED) {
		*place = admit(server, visitor_of(connection));
	} else if (visitor != NULL) {
		if (visitor->state == VISITOR_HERE)
			count_out(server, visitor);
		visitor->state = VISITOR_NONE;
	}
	uv_mutex_unlock(&server->lock);
}

static void set_since(struct server *server, struct MHD_Connection *connection,
                      struct instant since)
{
	const union MHD_ConnectionInfo *info =
	    MHD_get_connection_info(connection, MHD_CONNECTION_INFO_SOCKET_CONTEXT);
	struct visitor *visitor = info->socket_context;

	if (visitor == NULL)
		return;
	uv_mutex_lock(&server->lock);
	visitor->since = since;
	uv_mutex_unlock(&server->lock);
}

static void was_answered(void *context, struct MHD_Connection *connection, void **request,
                         enum MHD_RequestTerminationCode code)
{
	struct server *server = context;

	(void)code;
	if (server->console != NULL) {
		free(*request);
		*request = NULL;
	}
	set_since(server, connection, platform_now());
}

static enum MHD_Result take_request(void *context, struct MHD_Connection *connection,
                                    const char *path, const char *method, const char *version,
                                    const char *upload, size_t *upload_length, void **request)
{
	struct server *server = context;
	struct console_call call = {connection,    method,  path, upload,
	                            upload_length, request, false};

	(void)version;
	/* The first call carries only the headers. Answering it would close the connection, which
	 * is right only if a body may follow. */
	if (server->console == NULL && *request == NULL && strcmp(method, "GET") == 0) {
		*request = server;
		return MHD_YES;
	}
	const enum MHD_Result result = server->console != NULL
	                                   ? local_console_answer(server->console, &call)
	                                   : site_answer(server->site, connection, method, path);
	/* An event stream never ends, so it has no deadline; the library's idle timeout drops a
	 * client that stops reading. */
	if (call.is_streamed || site_is_streaming(server->site, connection))
		set_since(server, connection, INSTANT_NEVER);
	return result;
}

/* Closes connections that are too slow to send a request or to read the answer. Call it about once
 * a second. */
static void server_tick(struct server *server)
{
	const struct instant now = platform_now();

	uv_mutex_lock(&server->lock);
	for (unsigned i = 0; i < CONNECTIONS_MAX; i++) {
		struct visitor *visitor = &server->visitors[i];

		if (visitor->state == VISITOR_HERE &&
		    instant_since(now, visitor->since).ns > span_ms(REQUEST_MS).ns)
			drop(server, visitor);
	}
	uv_mutex_unlock(&server->lock);
}

/* Parses an address such as "127.0.0.1:7361" or "[::1]:7361". `least` is the lowest valid port;
 * port 0 means any free port. */
static bool read_address(const char *listen, uint32_t least, struct sockaddr_storage *address)
{
	const char *colon = strrchr(listen, ':');
	const bool is_long = listen[0] == '[' && colon != NULL && colon[-1] == ']';
	const size_t length = colon == NULL ? 0 : (size_t)(colon - listen) - (is_long ? 2 : 0);
	char host[ADDRESS_BYTES_MAX];
	uint32_t port = 0;

	memset(address, 0, sizeof *address);
	if (colon == NULL || length == 0 || length >= sizeof host ||
	    value_number(colon + 1, least, UINT16_MAX, &port, NULL) != CODE_OK)
		return false;
	memcpy(host, listen + (is_long ? 1 : 0), length);
	host[length] = '\0';
	return (is_long ? uv_ip6_addr(host, (int)port, (struct sockaddr_in6 *)address)
	                : uv_ip4_addr(host, (int)port, (struct sockaddr_in *)address)) == 0;
}

/* Serves `listen`, "ADDRESS:PORT" or "[ADDRESS]:PORT", from its own threads until the process ends.
 * `site` and `console` are borrowed. Returns CODE_EXISTS if the port is in use. */
static enum code server_open(struct server **server, const char *listen, struct site *site,
                             struct local_console *console, struct error *error)
{
	unsigned flags = MHD_USE_AUTO | MHD_USE_INTERNAL_POLLING_THREAD | MHD_ALLOW_SUSPEND_RESUME;
	struct server *made = calloc(1, sizeof *made);
	struct sockaddr_storage address;

	if (!read_address(listen, console != NULL ? 0 : 1, &address))
		return error_set(error, CODE_INVALID,
		                 "--listen %s: expected ADDRESS:PORT, such as 127.0.0.1:7361 or "
		                 "[::1]:7361",
		                 listen);
	if (made == NULL || uv_mutex_init(&made->lock) != 0)
		return error_set(error, CODE_SYSTEM, "out of memory");
	made->site = site;
	made->console = console;
	if (address.ss_family == AF_INET6)
		flags |= MHD_USE_IPv6;
	errno = 0;
	made->http = MHD_start_daemon(
	    flags, 0, NULL, NULL, take_request, made, MHD_OPTION_SOCK_ADDR, &address,
	    MHD_OPTION_CONNECTION_LIMIT, (unsigned)CONNECTIONS_MAX, MHD_OPTION_CONNECTION_TIMEOUT,
	    (unsigned)SILENCE_S, MHD_OPTION_CONNECTION_MEMORY_LIMIT, (size_t)CONNECTION_BYTES,
	    MHD_OPTION_NOTIFY_CONNECTION, came_or_went, made, MHD_OPTION_NOTIFY_COMPLETED,
	    was_answered, made, MHD_OPTION_END);
	if (made->http == NULL)
		return error_set(error, errno == EADDRINUSE ? CODE_EXISTS : CODE_SYSTEM,
		                 "--listen %s: %s", listen, strerror(errno));
	*server = made;
	return CODE_OK;
}

/* --- the program */

/* How long the daemon may be silent before it counts as lost. A daemon that is being replaced
 * returns sooner. */
enum { RETURN_MS = WATCHERS_REPEAT_MS };

struct web {
	struct server *server;
	struct site *site;
	struct instant heard;
	bool is_lost; /* the daemon is lost, and that has been logged */
};

static bool take_status(void *context, struct status *status)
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

/* Returns whether this host does not have the listening address yet. A malformed address is left
 * for server_open to report. */
static bool lacks_address(const char *listen, struct error *why)
{
	struct sockaddr_storage at;
	struct address address;
	char text[ADDRESS_TEXT_BYTES];

	return read_address(listen, 1, &at) &&
	       uv_ip_name((const struct sockaddr *)&at, text, sizeof text) == 0 &&
	       address_read(text, &address) && platform_check_address(&address, why) != CODE_OK;
}

/* Starts serving, after waiting for the address, which at boot may appear later than this service.
 * Windows kills a service that does not report its start within half a minute, so the service
 * counts as started while it waits. */
static enum code begin_serving(struct web *web, const char *listen, struct error *error)
{
	const bool waits = lacks_address(listen, error);

	if (waits) {
		(void)fprintf(stderr,
		              "failoverd-web: %s: waiting for the listening address to appear\n",
		              error->text);
		(void)fflush(stderr);
		platform_run_as_service();
	}
	while (waits && lacks_address(listen, NULL))
		(void)wait_again(INSTANT_NEVER, WATCH_RETRY_MS);
	if (server_open(&web->server, listen, web->site, NULL, error) != CODE_OK)
		return error->code;
	(void)fprintf(stderr, "failoverd-web: listening at http://%s/\n", listen);
	if (!waits)
		platform_run_as_service();
	return CODE_OK;
}

static enum code begin_console(struct web *web, const struct options *options, struct error *error)
{
	const char *listen =
	    option_is_set(options, &web_listen) ? option_text(options, &web_listen) : "127.0.0.1:0";
	char authority[2 * ADDRESS_BYTES_MAX];
	struct local_console *console = NULL;
	struct address address;

	if (!address_read_authority(listen, &address) || !address_is_loopback(&address))
		return error_set(error, CODE_INVALID,
		                 "--listen %s: the console listens only on loopback, such as "
		                 "127.0.0.1:7362; from another host, use an SSH tunnel",
		                 listen);
	if (local_console_open(&console, web->site, options, error) != CODE_OK ||
	    server_open(&web->server, listen, web->site, console, error) != CODE_OK)
		return error->code;
	(void)snprintf(authority, sizeof authority, "%.*s:%u", (int)(strrchr(listen, ':') - listen),
	               listen,
	               MHD_get_daemon_info(web->server->http, MHD_DAEMON_INFO_BIND_PORT)->port);
	return local_console_begin(console, authority, error);
}

static enum code begin(struct web *web, const struct options *options, struct error *error)
{
	const bool is_console = option_is_set(options, &web_console);

	if (is_console && option_is_set(options, &web_hosts))
		return error_set(
		    error, CODE_INVALID,
		    "--hosts cannot be used with --console, which answers only on loopback");
	if (!is_console && (option_is_set(options, &web_open) || option_is_set(options, &web_idle)))
		return error_set(error, CODE_INVALID, "--open and --idle need --console");
	if (site_open(&web->site, option_text(options, &web_hosts), options->run_dir, error) !=
	    CODE_OK)
		return error->code;
	return is_console ? begin_console(web, options, error)
	                  : begin_serving(web, option_text(options, &web_listen), error);
}

int main(int argc, char **argv)
{
	struct options options;
	struct web web = {.heard = INSTANT_PAST};
	struct error error;

	argv = command_begin(&argc, argv);
	/* `failoverd web` passes its whole command line on. */
	const int first = argc > 1 && strcmp(argv[1], command_web.name) == 0 ? 2 : 1;

	if (options_parse(&command_web, argc - first, argv + first, &options, &error) != CODE_OK)
		return complain(&error);
	if (options.help) {
		(void)printf("usage: failoverd-web [OPTIONS]\n\n");
		options_print(&command_web);
		return EXIT_DONE;
	}
	if (begin(&web, &options, &error) != CODE_OK) {
		const int code = complain(&error);

		if (option_is_set(&options, &web_open))
			console_keep_window();
		return code;
	}
	for (;;) {
		(void)watch_status(options.run_dir, take_status, &web, &error);
		if (instant_since(platform_now(), web.heard).ns > span_ms(RETURN_MS).ns)
			lose(&web, &error);
		server_tick(web.server);
		(void)wait_again(INSTANT_NEVER, WATCH_RETRY_MS);
	}
}
