/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Parses a driver's status. A status is accepted whole or not at all, because a misread position
 * could get the wrong copy promoted.
 */
#include "daemon/replica/status.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "config/text.h"

static const char REPLICA[] = "replica.", DISK[] = "disk.";

static uint8_t find_node(const struct setup *setup, const char *name, size_t length)
{
	for (uint8_t i = 0; i < setup->member_count; i++)
		if (strlen(setup->members[i].name) == length &&
		    memcmp(setup->members[i].name, name, length) == 0)
			return i;
	return setup->self;
}

static bool read_number(const char *text, uint64_t *number)
{
	*number = 0;
	for (const char *at = text; *at != '\0'; at++) {
		const unsigned digit = (unsigned)(*at - '0');
		if (digit > 9 || *number > (UINT64_MAX - digit) / 10)
			return false;
		*number = *number * 10 + digit;
	}
	return *text != '\0';
}

static enum copy_state state_of(const char *word)
{
	for (enum copy_state state = COPY_EMPTY; state <= COPY_STOPPED_PRIMARY; state++)
		if (state != COPY_UNRESPONSIVE && strcmp(word, copy_word(state)) == 0)
			return state;
	return COPY_UNKNOWN;
}

static bool read_state(struct status_reader *reader, const char *value)
{
	reader->status.state = state_of(value);
	return reader->status.state != COPY_UNKNOWN;
}

static bool read_id(struct status_reader *reader, const char *value)
{
	const size_t length = strspn(value, "0123456789abcdefABCDEF");
	reader->status.data = (uint32_t)strtoul(value, NULL, 16);
	return value[length] == '\0' && (length == 8 || length == 0);
}

static bool read_mode(struct status_reader *reader, const char *value)
{
	reader->status.is_async = strcmp(value, "async") == 0;
	return reader->status.is_async || strcmp(value, "sync") == 0;
}

static bool read_unit(struct status_reader *reader, const char *value)
{
	reader->status.counts_transactions = strcmp(value, "transactions") == 0;
	return reader->status.counts_transactions || strcmp(value, "bytes") == 0;
}

static bool read_ready(struct status_reader *reader, const char *value)
{
	reader->is_unready = strcmp(value, "no") == 0;
	return reader->is_unready || strcmp(value, "yes") == 0;
}

static bool read_flag(const char *value, bool *flag)
{
	*flag = strcmp(value, "yes") == 0;
	return *flag || strcmp(value, "no") == 0;
}

static bool read_kept(struct status_reader *reader, const char *value)
{
	return read_flag(value, &reader->status.has_kept);
}

static bool read_resident(struct status_reader *reader, const char *value)
{
	return read_flag(value, &reader->can_reside);
}

static bool read_recovering(struct status_reader *reader, const char *value)
{
	return read_flag(value, &reader->is_recovering);
}

static bool read_archiving_fails(struct status_reader *reader, const char *value)
{
	return read_flag(value, &reader->fails_to_archive);
}

static bool read_reloadable(struct status_reader *reader, const char *value)
{
	return read_flag(value, &reader->status.can_reload);
}

static bool read_pending_restart(struct status_reader *reader, const char *value)
{
	return read_flag(value, &reader->status.has_pending_restart);
}

static bool read_rewinds_at_start(struct status_reader *reader, const char *value)
{
	return read_flag(value, &reader->status.rewinds_at_start);
}

static bool read_user_data(struct status_reader *reader, const char *value)
{
	bool has_any;
	const bool is_valid = read_flag(value, &has_any);
	reader->status.user_data = has_any ? USER_DATA_PRESENT : USER_DATA_NONE;
	return is_valid;
}

static bool read_position(struct status_reader *reader, const char *value)
{
	return read_number(value, &reader->status.position);
}

static bool read_durable(struct status_reader *reader, const char *value)
{
	return read_number(value, &reader->status.durable);
}

static bool read_max_nodes(struct status_reader *reader, const char *value)
{
	return read_number(value, &reader->max_nodes) && reader->max_nodes >= 2;
}

static bool read_process(struct status_reader *reader, const char *value)
{
	return read_number(value, &reader->process) && reader->process > 0 &&
	       reader->process <= UINT32_MAX;
}

static bool read_follows(struct status_reader *reader, const char *value)
{
	if (*value != '\0')
		reader->status.follows = find_node(reader->setup, value, strlen(value));
	return true;
}

static bool read_waits_for(struct status_reader *reader, const char *value)
{
	while (*value != '\0') {
		const size_t length = strcspn(value, ",");
		reader->status.waits_for |= member_bit(find_node(reader->setup, value, length));
		value += length + (value[length] == ',');
	}
	return true;
}

static bool read_detail(struct status_reader *reader, const char *value)
{
	(void)snprintf(reader->detail, sizeof reader->detail, "%s", value);
	plain_make(reader->detail);
	return true;
}

static const struct key {
	const char *name;
	bool (*read)(struct status_reader *reader, const char *value);
	const char *expected;
} keys[] = {
    {"state", read_state,
     "empty, stopped, stopped-primary, starting, replica, diverged, primary or broken"},
    {"id", read_id, "eight hexadecimal digits"},
    {"mode", read_mode, "sync or async"},
    {"ready", read_ready, "yes or no"},
    {"position", read_position, "a 64-bit decimal number"},
    {"unit", read_unit, "bytes or transactions"},
    {"durable", read_durable, "a 64-bit decimal number"},
    {"follows", read_follows, "a node"},
    {"waits-for", read_waits_for, "nodes"},
    {"kept", read_kept, "yes or no"},
    {"user-data", read_user_data, "yes or no"},
    {"resident", read_resident, "yes or no"},
    {"recovering", read_recovering, "yes or no"},
    {"reloadable", read_reloadable, "yes or no"},
    {"pending-restart", read_pending_restart, "yes or no"},
    {"rewinds-at-start", read_rewinds_at_start, "yes or no"},
    {"archiving-fails", read_archiving_fails, "yes or no"},
    {"max-nodes", read_max_nodes, "a decimal number of at least 2"},
    {"process", read_process, "a process id"},
    {"detail", read_detail, "text"},
};

static void read_replica(struct status_reader *reader, const char *name, const char *value,
                         bool is_whole)
{
	struct copy_status *status = &reader->status;
	const uint8_t node = find_node(reader->setup, name, strlen(name));
	if (node == reader->setup->self)
		return;
	if (set_has(status->connected, node))
		(void)error_set(&reader->error, CODE_INVALID, "printed status key '%s%s' twice",
		                REPLICA, name);
	else if (!is_whole || !read_number(value, &status->confirmed[node]))
		(void)error_set(&reader->error, CODE_INVALID,
		                "printed an invalid value for status key '%s%s': expected a 64-bit "
		                "decimal number",
		                REPLICA, name);
	status->connected |= member_bit(node);
}

/* Parses one key=value line of a status. Errors do not quote the value, which may be private. */
static void read_line(struct status_reader *reader, bool is_whole)
{
	char *name = reader->line, *value = strchr(name, '=');
	if (value == NULL || reader->error.code != CODE_OK)
		return;
	*value++ = '\0';
	if (strncmp(name, REPLICA, strlen(REPLICA)) == 0)
		read_replica(reader, name + strlen(REPLICA), value, is_whole);
	/* A path that cannot be watched is no reason to distrust the positions. */
	if (strncmp(name, DISK, strlen(DISK)) == 0)
		reader->has_unusable_disk |=
		    !is_whole || !disk_paths_add(&reader->disks, ROLE_STORES, value);
	for (unsigned i = 0; i < sizeof keys / sizeof *keys; i++) {
		if (strcmp(name, keys[i].name) != 0)
			continue;
		if ((reader->seen >> i & 1) != 0)
			(void)error_set(&reader->error, CODE_INVALID,
			                "printed status key '%s' twice", name);
		else if (!keys[i].read(reader, value) || (!is_whole && keys[i].read != read_detail))
			(void)error_set(&reader->error, CODE_INVALID,
			                "printed an invalid value for status key '%s': expected %s",
			                name, keys[i].expected);
		reader->seen |= 1U << i;
	}
}

static void end_line(struct status_reader *reader)
{
	const bool is_whole = reader->length < sizeof reader->line;
	size_t length = is_whole ? reader->length : sizeof reader->line - 1;
	if (length > 0 && reader->line[length - 1] == '\r')
		length--;
	reader->line[length] = '\0';
	reader->length = 0;
	read_line(reader, is_whole);
}

void status_reader_begin(struct status_reader *reader, const struct setup *setup)
{
	*reader = (struct status_reader){.setup = setup, .status.follows = NO_MEMBER};
}

void status_reader_feed(struct status_reader *reader, const char *bytes, size_t length)
{
	for (size_t i = 0; i < length; i++) {
		if (bytes[i] == '\n')
			end_line(reader);
		else if (reader->length < sizeof reader->line)
			reader->line[reader->length++] = bytes[i] != '\0' ? bytes[i] : '?';
	}
}

enum code status_reader_end(struct status_reader *reader, struct error *error)
{
	if (reader->error.code != CODE_OK)
		return error_set(error, reader->error.code, "%s", reader->error.text);
	if (reader->length > 0)
		return error_set(error, CODE_INVALID,
		                 "printed a status whose last line does not end with a newline");
	if (reader->status.state == COPY_UNKNOWN)
		return error_set(error, CODE_NOT_FOUND, "printed no state");
	return CODE_OK;
}

bool status_reader_limit(struct status_reader *reader, unsigned nodes)
{
	if (reader->max_nodes == 0 || nodes <= reader->max_nodes)
		return false;
	(void)snprintf(reader->detail, sizeof reader->detail,
	               "the driver supports %u nodes, but the role has %u: shorten its `nodes`",
	               (unsigned)reader->max_nodes, nodes);
	reader->is_unready = true;
	if (reader->status.data == 0)
		reader->status.state = COPY_BROKEN;
	return true;
}

bool status_has_line(const char *line)
{
	const size_t length =
	    strspn(line, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_.");
	return length > 0 && line[length] == '=';
}

enum copy_state status_state_of(const char *line)
{
	static const char key[] = "state=";
	return strncmp(line, key, strlen(key)) == 0 ? state_of(line + strlen(key)) : COPY_UNKNOWN;
}
