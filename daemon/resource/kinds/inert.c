/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Kind `probe`: starts and stops nothing. It exists for its probes, which probe/node.c runs.
 */
#include "daemon/resource/kinds/table.h"

static enum code inert_open(struct resource *resource, struct error *error)
{
	(void)resource, (void)error;
	return CODE_OK;
}

static void inert_close(struct resource *resource)
{
	(void)resource;
}

static enum code inert_adopt(struct resource *resource, enum found *found, struct error *error)
{
	(void)resource, (void)error;
	*found = FOUND_UP;
	return CODE_OK;
}

static void inert_start(struct resource *resource)
{
	resource_report(resource, REPORT_UP);
}

static void inert_stop(struct resource *resource)
{
	resource_report(resource, REPORT_DOWN);
}

static void inert_kill(struct resource *resource, struct span limit)
{
	(void)limit;
	inert_stop(resource);
}

/* A `probe` resource has no run records, because nothing of it outlives the daemon. */
static const struct resource_part parts[] = {{.what = NULL}};

const struct resource_ops inert_ops = {
    .open = inert_open,
    .close = inert_close,
    .adopt = inert_adopt,
    .start = inert_start,
    .stop = inert_stop,
    .kill = inert_kill,
    .parts = parts,
};
