/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The number in the name of the file changes when a function does.
 */
#include "daemon/platform/linux/sd_bus.h"

#include "daemon/platform/library.h"

enum code sd_bus_api_load(struct sd_bus_api *api, struct error *error)
{
	static const char *const files[] = {"libsystemd.so.0"};
	const struct library_function functions[] = {
	    {"sd_bus_new", &api->new},
	    {"sd_bus_set_address", &api->set_address},
	    {"sd_bus_start", &api->start},
	    {"sd_bus_open_system", &api->open_system},
	    {"sd_bus_set_method_call_timeout", &api->set_method_call_timeout},
	    {"sd_bus_unref", &api->unref},
	    {"sd_bus_flush_close_unref", &api->flush_close_unref},
	    {"sd_bus_process", &api->process},
	    {"sd_bus_wait", &api->wait},
	    {"sd_bus_call_method", &api->call_method},
	    {"sd_bus_match_signal", &api->match_signal},
	    {"sd_bus_message_read", &api->message_read},
	    {"sd_bus_message_rewind", &api->message_rewind},
	    {"sd_bus_message_skip", &api->message_skip},
	    {"sd_bus_message_peek_type", &api->message_peek_type},
	    {"sd_bus_message_enter_container", &api->message_enter_container},
	    {"sd_bus_message_exit_container", &api->message_exit_container},
	    {"sd_bus_message_unref", &api->message_unref},
	    {"sd_bus_path_encode", &api->path_encode},
	    {"sd_bus_error_has_name", &api->error_has_name},
	    {"sd_bus_error_free", &api->error_free},
	};

	if (library_load(files, sizeof files / sizeof files[0], functions,
	                 sizeof functions / sizeof functions[0]))
		return CODE_OK;
	return error_set(error, CODE_UNSUPPORTED,
	                 "libsystemd is missing on this host, which starts and stops services: "
	                 "install libsystemd0 (Debian) or systemd-libs (Fedora)");
}
