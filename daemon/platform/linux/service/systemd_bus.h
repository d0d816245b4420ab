/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The D-Bus functions of libsystemd, each described by the manual page of its name with the prefix
 * "sd_bus_". Only the few processes that talk to systemd load them: the daemon itself runs without
 * libsystemd and the six libraries that it brings.
 */
#pragma once

#include <systemd/sd-bus.h>

#include "daemon/platform/service_manager.h"
#include "proto/base/error.h"

struct sd_bus_api {
	int (*new)(sd_bus **bus);
	int (*set_address)(sd_bus *bus, const char *address);
	int (*start)(sd_bus *bus);
	int (*open_system)(sd_bus **bus);
	int (*set_method_call_timeout)(sd_bus *bus, uint64_t us);
	sd_bus *(*unref)(sd_bus *bus);
	sd_bus *(*flush_close_unref)(sd_bus *bus);
	int (*process)(sd_bus *bus, sd_bus_message **message);
	int (*wait)(sd_bus *bus, uint64_t us);
	int (*call_method)(sd_bus *bus, const char *destination, const char *path,
	                   const char *interface, const char *member, sd_bus_error *error,
	                   sd_bus_message **reply, const char *types, ...);
	int (*match_signal)(sd_bus *bus, sd_bus_slot **slot, const char *sender, const char *path,
	                    const char *interface, const char *member,
	                    sd_bus_message_handler_t handler, void *context);
	int (*message_read)(sd_bus_message *message, const char *types, ...);
	int (*message_rewind)(sd_bus_message *message, int complete);
	int (*message_skip)(sd_bus_message *message, const char *types);
	int (*message_peek_type)(sd_bus_message *message, char *type, const char **contents);
	int (*message_enter_container)(sd_bus_message *message, char type, const char *contents);
	int (*message_exit_container)(sd_bus_message *message);
	sd_bus_message *(*message_unref)(sd_bus_message *message);
	int (*path_encode)(const char *prefix, const char *name, char **path);
	int (*message_new_method_call)(sd_bus *bus, sd_bus_message **message,
	                               const char *destination, const char *path,
	                               const char *interface, const char *member);
	int (*message_append)(sd_bus_message *message, const char *types, ...);
	int (*message_copy)(sd_bus_message *message, sd_bus_message *source, int all);
	int (*message_open_container)(sd_bus_message *message, char type, const char *contents);
	int (*message_close_container)(sd_bus_message *message);
	int (*call)(sd_bus *bus, sd_bus_message *message, uint64_t us, sd_bus_error *error,
	            sd_bus_message **reply);
	int (*error_has_name)(const sd_bus_error *error, const char *name);
	void (*error_free)(sd_bus_error *error);
};

/* Loads libsystemd. Returns CODE_UNSUPPORTED if this host does not have it. */
enum code sd_bus_api_load(struct sd_bus_api *api, struct error *error);

/* Connects to systemd: directly for root, otherwise through the system bus. Returns a negative
 * errno on failure. */
int systemd_connect(const struct sd_bus_api *api, sd_bus **bus, bool *is_direct);

/* Requests a job that runs the unit's ExecStop= commands, given the unit's reply to GetAll. *reply
 * has the job's path, as for StartUnit. Blocks, and returns a negative errno on failure, which is
 * ENODATA if there is no command. For `is_sweep`, see ORDER_SWEEP. */
int unit_stop_request(const struct sd_bus_api *api, sd_bus *bus, const char *unit,
                      sd_bus_message *properties, bool is_sweep, sd_bus_error *refusal,
                      sd_bus_message **reply);

/* --- the dependencies of a unit, read from its properties */

/* Reports a unit's dependencies from a reply to GetAll, which is read from its beginning. Returns a
 * negative errno on failure. */
int unit_links_read(const struct sd_bus_api *api, sd_bus_message *properties,
                    const struct service_link_sink *sink, struct service_traits *traits);
/* Queries and reports the dependencies of any unit, which systemd loads if necessary. Blocks.
 * Returns a negative errno on failure. */
int unit_links_ask(const struct sd_bus_api *api, sd_bus *bus, const char *unit,
                   const struct service_link_sink *sink, struct service_traits *traits);

/* --- making systemd leave a unit to the daemon at shutdown. These functions block, and return a
 * negative errno on failure. */

/* Makes the unit outlast the daemon at shutdown. Returns -ELOOP if the unit is ordered after
 * failoverd.service, so that it cannot. With `is_trial`, changes nothing but needs the same
 * permission. */
int unit_shutdown_order(const struct sd_bus_api *api, sd_bus *bus, const char *unit, bool is_trial,
                        sd_bus_error *refusal);
/* Lets the stop job at this object path run if it is waiting for the daemon to exit, and returns 1
 * in that case. */
int unit_shutdown_unblock(const struct sd_bus_api *api, sd_bus *bus, const char *unit,
                          const char *job);
