/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The tables of shape.h applied to a member.
 */
#include "proto/record/image.h"

#include "proto/record/shape.h"

static void pack(struct packer *packer, struct setup *setup, struct member *m)
{
	pack_instant(packer, &m->now);
	packer->base = m->now;
	shape_pack(packer, &setup_shape, setup);
	shape_pack(packer, &member_shape, m);
}

size_t image_write(const struct member *m, uint8_t *bytes, size_t size)
{
	struct packer packer = packer_write(bytes, size);

	/* Writing does not change them. */
	pack(&packer, (struct setup *)(uintptr_t)m->setup, (struct member *)(uintptr_t)m);
	return packer.has_failed ? 0 : packer.at;
}

/* Checks what involves more than one field. */
static bool is_sound(const struct setup *setup, const struct member *m)
{
	if (setup->self >= setup->member_count || m->role_count < setup->role_count)
		return false;
	for (uint8_t r = 0; r < setup->role_count; r++)
		for (uint8_t i = 0; i < setup->roles[r].node_count; i++)
			if (setup->roles[r].nodes[i] >= setup->member_count)
				return false;
	return true;
}

enum code image_read(const uint8_t *bytes, size_t length, struct setup *setup, struct member *m,
                     struct error *error)
{
	struct packer packer = packer_read(bytes, length);

	pack(&packer, setup, m);
	m->setup = setup;
	if (packer.has_failed || packer.at != length || !is_sound(setup, m))
		return error_set(error, CODE_INVALID, "the state of the member cannot be read");
	return CODE_OK;
}
