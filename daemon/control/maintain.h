/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The verb `maintenance`, for a role or for one resource. Knows no other verb.
 */
#pragma once

#include "config/config.h"
#include "daemon/control/control.h"
#include "daemon/control/request.h"
#include "daemon/resource/maintenance.h"
#include "proto/member.h"

struct maintain_hooks {
	void *context;
	/* As runner_maintain. */
	void (*maintain)(void *context, uint8_t role, uint8_t scope,
	                 const struct maintenance *maintenance);
};

/* Begins or ends the maintenance of what request->role names, and answers the client. */
void maintain_request(const struct config *config, const struct member *member,
                      struct maintain_hooks hooks, struct control_client *client,
                      const struct control_request *request);
