/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The applied record and the acceptance record are each a struct accepted, stored in the byte order
 * of this host.
 */
#include "daemon/state/applied.h"

#include <stddef.h>
#include <string.h>

#include "daemon/io/file.h"
#include "daemon/io/handover.h"
#include "daemon/io/run_file.h"
#include "daemon/state/keys.h"
#include "daemon/state/store.h"

static const char APPLIED[] = "applied", ACCEPTED[] = "accepted";

static struct accepted read_record(const char *directory, const char *name)
{
	char path[FILE_PATH_BYTES];
	struct accepted record = {0};
	size_t length = 0;
	const bool is_read =
	    file_path(path, directory, name, NULL) == CODE_OK &&
	    file_read_own(path, (uint8_t *)&record, sizeof record, &length, NULL) == CODE_OK;

	/* Accept a shorter record, because earlier versions did not write the field `kept`. */
	return is_read && length >= offsetof(struct accepted, kept) ? record : (struct accepted){0};
}

/* Writes a draft of a record. A draft has its own file name, so a command can write one while the
 * worker replaces other files. */
static bool draft_record(const char *directory, const char *name, struct accepted record)
{
	return run_file_draft(directory, name, (const char *)&record, sizeof record);
}

uint64_t applied_digest(const char *state_dir)
{
	return read_record(state_dir, APPLIED).digest;
}

void applied_record(const char *state_dir, uint64_t digest)
{
	if (applied_digest(state_dir) == digest)
		return;
	file_remove_in(state_dir, APPLIED);
	/* Commit without waiting for a reader of the file, because the leases of a new worker are
	 * already running. */
	if (draft_record(state_dir, APPLIED, (struct accepted){.digest = digest}))
		(void)run_file_commit(state_dir, APPLIED);
}

struct accepted accepted_read(const char *run_dir)
{
	return read_record(run_dir, ACCEPTED);
}

bool accepted_write(const char *run_dir, struct accepted accepted)
{
	return draft_record(run_dir, ACCEPTED, accepted) &&
	       run_file_commit_patiently(run_dir, ACCEPTED);
}

void accepted_remove(const char *run_dir)
{
	file_remove_in(run_dir, ACCEPTED);
}

/* Returns the index of the stored role with this ID, or role_count if there is none. */
static uint8_t find_stored(const struct durable *durable, uint64_t role)
{
	uint8_t i = 0;

	while (i < durable->role_count && durable->roles[i].role != role)
		i++;
	return i;
}

/* The added record has epoch 1, the oldest possible, so it never replaces a record that an owner
 * has written. */
void accepted_stop_roles(struct accepted accepted, const struct setup *setup,
                         struct durable *durable)
{
	for (uint8_t r = 0; r < setup->role_count && durable->role_count < ROLES_MAX; r++)
		if (set_has(accepted.stopped, r) &&
		    find_stored(durable, setup->roles[r].id) == durable->role_count)
			durable->roles[durable->role_count++] =
			    (struct durable_role){.role = setup->roles[r].id,
			                          .record = {.epoch = 1, .wanted = WANTED_STOPPED}};
}

static void read_roles(const struct edit *edit, const struct durable *durable,
                       const struct setup *setup, struct edit_role *roles)
{
	const struct setup *before = &edit->before->setup;

	for (uint8_t r = 0; r < setup->role_count; r++) {
		const uint8_t at = find_stored(durable, setup->roles[r].id);

		if (at == durable->role_count)
			continue;
		const struct record *record = &durable->roles[at].record;

		roles[r] = (struct edit_role){.holder = durable->roles[at].vote.holder,
		                              .had_owner = record->epoch != 0,
		                              .is_stopped = record->wanted == WANTED_STOPPED,
		                              .is_seeded = record->in_sync.data != 0};
		for (uint8_t i = 0; i < before->member_count; i++)
			if (in_sync_has(&record->in_sync, before->members[i].id))
				roles[r].in_sync |= member_bit(i);
	}
}

static void read_state(struct edit *edit, const char *state_dir)
{
	const struct setup *before = &edit->before->setup;
	const struct setup_member *self = &before->members[before->self];
	const struct state_owner owner = {before->name_hash, self->id};
	struct durable durable;
	enum store_origin origin;
	struct error text, error;

	if (store_load(state_dir, &owner, &durable, &origin, &text, &error) != CODE_OK ||
	    origin != STORE_FOUND)
		return;
	memcpy(edit->self, self->name, sizeof edit->self);
	read_roles(edit, &durable, before, edit->had);
	read_roles(edit, &durable, &edit->after->setup, edit->have);
}

void edit_read_facts(struct edit *edit, const char *state_dir, const char *run_dir)
{
	struct handover *handover = handover_open(run_dir, NULL, NULL);
	struct error error;

	for (uint8_t i = 0; i < edit->before->resource_count; i++)
		edit->is_stray[i] = handover_get(handover, HANDOVER_RUNNING_STRAYS,
		                                 edit->before->resources[i].name, &(char){0}, 1);
	handover_close(handover);
	if (edit->before->setup.self != NO_MEMBER)
		read_state(edit, state_dir);
	if (known_keys_check(state_dir, edit->before, edit->after, &error) != CODE_OK)
		edit->retired_key = error;
}
