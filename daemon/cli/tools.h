/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The options of the commands that run in failoverd-tools and failoverd-web, for those programs.
 */
#pragma once

#include "daemon/main/options.h"

extern const struct cli_option replay_role, replay_since, replay_until, replay_step, replay_audit;
extern const struct cli_option web_listen, web_hosts, driver_client;
