/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Windows has no starter: the worker keeps the rights of the service, and needs no permits.
 */
#include "daemon/platform/starter.h"

const bool STARTER_EXISTS = false;

enum code starter_open(const struct starter_settings *settings, struct error *error)
{
	(void)settings;
	return error_set(error, CODE_UNSUPPORTED,
	                 "the starter process, which launches programs, does not exist on Windows");
}

enum code confine_finish(struct error *error)
{
	(void)error;
	return CODE_OK;
}

bool confine_is_finished(void)
{
	return false;
}

bool permits_are_protected(void)
{
	return false;
}

enum code permits_open(struct permits **permits, const char *run_dir, struct error *error)
{
	*permits = permits_find(run_dir);
	return error_set(
	    error, CODE_UNSUPPORTED,
	    "permits, which limit the commands that the starter runs, do not exist on Windows");
}

struct permits *permits_find(const char *run_dir)
{
	(void)run_dir;
	return NULL;
}

void permits_close(struct permits *permits)
{
	(void)permits;
}

void permits_expire(struct permits *permits)
{
	(void)permits;
}

void permits_add(struct permits *permits, struct permit permit, enum permit_term term)
{
	(void)permits;
	(void)permit;
	(void)term;
}

bool permits_have(const struct permits *permits, struct permit permit)
{
	(void)permits;
	(void)permit;
	return false;
}

void permits_add_unit(struct permits *permits, const char *unit)
{
	(void)permits;
	(void)unit;
}

bool permits_have_unit(const struct permits *permits, const char *unit)
{
	(void)permits;
	(void)unit;
	return false;
}

bool permits_have_child(const struct permits *permits, const struct child_id *id)
{
	(void)permits;
	(void)id;
	return false;
}
