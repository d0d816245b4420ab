/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The commands of failoverd-tools. Their rows and options are in daemon/cli/tools.c.
 */
#pragma once

#include "daemon/main/options.h"

enum exit_code tool_bundle(const struct options *options);
enum exit_code tool_check_driver(const struct options *options);
enum exit_code tool_replay(const struct options *options);
enum exit_code tool_import_keepalived(const struct options *options);
enum exit_code tool_import_wsfc(const struct options *options);
