/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Linux needs no fallback layers: it has the packet gate, and its address lifetimes are known to
 * work.
 */
#include "daemon/platform/fallback.h"

bool fallback_exists(void)
{
	return false;
}

struct fallback *fallback_open(const struct config *config, const char *run_dir, int64_t guard)
{
	(void)config, (void)run_dir, (void)guard;
	return NULL;
}

enum fallback_state fallback_state(struct fallback *fallback, enum fallback_layer layer,
                                   struct error *detail)
{
	(void)fallback, (void)layer;
	(void)error_set(detail, CODE_OK, "not needed");
	return FALLBACK_NONE;
}

void fallback_close(struct fallback *fallback)
{
	(void)fallback;
}

bool fallback_was_measured(const struct config *config)
{
	(void)config;
	return false;
}

struct filter *fallback_permit(const char *run_dir, struct instant until)
{
	(void)run_dir, (void)until;
	return NULL;
}

enum code fallback_remove(struct filter *permit, const char *run_dir, struct error *error)
{
	(void)permit, (void)run_dir;
	return error_set(error, CODE_NOT_FOUND,
	                 "there is no fallback address filter to remove: Linux does not use one");
}
