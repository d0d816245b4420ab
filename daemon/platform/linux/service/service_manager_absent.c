/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The functions of service_manager.h for a program without libsystemd: no service has a manager.
 * Nothing but service_manager_open is ever called.
 */
#include "daemon/platform/service_manager.h"

#include <stdio.h>

#include <stddef.h>

#include "daemon/platform/disks.h"

static enum code absent(struct error *error)
{
	return error_set(
	    error, CODE_UNSUPPORTED,
	    "this program was built without libsystemd, which starts and stops services: use type "
	    "= script with systemctl, or install a package from the distribution");
}

enum code service_manager_open(struct service_manager **manager, const char *name,
                               struct error *error)
{
	(void)name;
	*manager = NULL;
	return absent(error);
}

void service_manager_close(struct service_manager *manager)
{
	(void)manager;
}

void service_spare(struct service_manager *manager)
{
	(void)manager;
}

enum code service_query(struct service_manager *manager, struct service_view *view,
                        struct error *error)
{
	(void)manager;
	(void)view;
	return absent(error);
}

enum code service_order(struct service_manager *manager, enum service_order order,
                        struct error *error)
{
	(void)manager;
	(void)order;
	return absent(error);
}

void service_watch_jobs(struct service_manager *manager, void (*busy)(void *context), void *context)
{
	(void)manager;
	(void)busy;
	(void)context;
}

enum code service_may_order(struct service_manager *manager, struct error *error)
{
	(void)manager;
	return absent(error);
}

void service_find_requester(const char *name, char *user, size_t size)
{
	(void)name, (void)size;
	user[0] = '\0';
}

void service_wait(struct service_manager *manager, struct span limit)
{
	(void)manager;
	(void)limit;
}

enum code service_links(struct service_manager *manager, const char *name,
                        const struct service_link_sink *sink, struct service_traits *traits,
                        struct error *error)
{
	(void)manager, (void)name, (void)sink, (void)traits;
	return absent(error);
}

enum code service_outlast_daemon(struct service_manager *manager, bool is_trial,
                                 struct error *error)
{
	(void)manager, (void)is_trial;
	return absent(error);
}

struct service_title service_title(const char *unit)
{
	struct service_title title;
	(void)snprintf(title.text, sizeof title.text, "%s", unit);
	return title;
}

bool service_set_parameters(struct service_manager *manager, const char *const *parameters)
{
	(void)manager;
	return parameters[0] == NULL;
}

const struct span SERVICE_DOWN_GRACE = {24 * 3600 * 1000000000LL};

const bool SERVICES_NAME_PATHS = false;

enum code platform_service_paths(const char *, disk_path_found *, void *, struct error *error)
{
	return absent(error);
}
