/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The record of an address. Writing it takes longer than adding the address, so it is drafted while
 * this node waits for votes. Nothing reads a draft. One that is not needed stays until the next one
 * replaces it, the resource is closed, or the next worker cleans up.
 */
#include "daemon/resource/vip/vip.h"

#include "daemon/resource/run_tracking.h"

static void describe(const struct vip *vip, uint64_t epoch, struct leftover *leftover)
{
	run_tracking_begin(vip->resource, LEFTOVER_ADDRESS, leftover);
	leftover->epoch = epoch;
	leftover->address = vip->address;
}

void vip_draft_record(struct vip *vip, uint64_t epoch)
{
	const struct resource *resource = vip->resource;
	struct leftover leftover;
	describe(vip, epoch, &leftover);
	vip->draft = (struct vip_draft){.epoch = epoch, .index = vip->address.index};
	if (!leftover_draft(resource->site->run_dir, vip_parts->what, &leftover))
		vip_discard_draft(vip);
}

void vip_discard_draft(struct vip *vip)
{
	const struct resource *resource = vip->resource;
	if (vip->draft.epoch != 0)
		leftover_discard(resource->site->run_dir, vip_parts->what, resource->config->name);
	vip->draft.epoch = 0;
}

enum code vip_leave_trail(struct vip *vip, struct error *error)
{
	const struct resource *resource = vip->resource;
	struct leftover leftover;
	describe(vip, resource->epoch, &leftover);
	if (vip->draft.epoch != resource->epoch || vip->draft.index != vip->address.index) {
		vip_discard_draft(vip);
		return run_tracking_leave(resource, vip_parts->what, &leftover, error);
	}
	vip->draft.epoch = 0;
	return run_tracking_commit(resource, vip_parts->what, &leftover, error);
}
