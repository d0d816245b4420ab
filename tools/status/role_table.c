/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Prints the table of roles in the overview of `failoverd status`, one line for each role.
 */
#include "tools/status/role_table.h"

#include <stdio.h>
#include <string.h>

#include "config/text.h"
#include "tools/client/document.h"

enum { NAME_WIDTH = 16, OWNER_WIDTH = 16, STATE_WIDTH = 11, EPOCH_WIDTH = 7, REST_BYTES = 256 };

/* How clients reach the role: "10.0.0.100/24, db.example.com", or "". */
static void list_addresses(const struct status_role *role, char *out, size_t size)
{
	out[0] = '\0';
	FOR_EACH (address, role->addresses)
		text_append_item(out, size, ", ", *address);
	FOR_EACH (name, role->names)
		text_append_item(out, size, ", ", *name);
}

/* The widths in the table of roles. */
struct role_columns {
	int name, owner, epoch;
	int standby; /* 0 if the standbys are the last column and no addresses are shown */
};

static void widen(int *width, const char *text, int most)
{
	const int length = (int)strnlen(text, (size_t)most);

	*width = length > *width ? length : *width;
}

/* Computes the column widths. The name columns shrink to make room for the addresses, but the
 * reason why a role has no standby is not cut. Epochs are long after a forced quorum. */
static struct role_columns fit_columns(const struct status *status, const struct paint *paint)
{
	enum { ADDRESS_LEAST = sizeof "10.0.0.100/24" - 1 };
	struct role_columns fit = {sizeof "ROLE" - 1, sizeof "unknown" - 1, EPOCH_WIDTH,
	                           sizeof "STANDBY" - 1};
	bool has_addresses = false;
	char text[REST_BYTES];

	FOR_EACH (member, status->members)
		widen(&fit.owner, member->name, OWNER_WIDTH);
	FOR_EACH (role, status->roles) {
		widen(&fit.name, role->name, NAME_WIDTH);
		widen(&fit.epoch, role->epoch_text, VIEW_CELL_BYTES - 1);
		widen(&fit.standby, role->standby.text, REST_BYTES);
		list_addresses(role, text, sizeof text);
		has_addresses |= text[0] != '\0';
	}
	const int used = fit.name + fit.owner + STATE_WIDTH + fit.epoch + fit.standby + 5;

	if (!has_addresses || (paint->columns != 0 && used + ADDRESS_LEAST > paint->columns))
		return (struct role_columns){NAME_WIDTH, OWNER_WIDTH, fit.epoch, 0};
	return fit;
}

/* Prints the standbys and the addresses, which end a row of the role table. */
static void print_last_cells(const struct role_columns *columns, enum paint_colour colour,
                             const char *standbys, const char *addresses, const struct paint *paint)
{
	const int used = columns->name + columns->owner + STATE_WIDTH + columns->epoch + 4;

	if (columns->standby == 0 || addresses[0] == '\0') {
		paint_rest(paint, colour, standbys, used);
		return;
	}
	paint_cell(paint, colour, standbys, columns->standby);
	paint_rest(paint, colour == PAINT_HEAD ? PAINT_HEAD : PAINT_PLAIN, addresses,
	           used + columns->standby + 1);
}

void role_table_print(const struct status *status, const struct paint *paint)
{
	const struct role_columns columns = fit_columns(status, paint);

	if (status->roles.count == 0)
		return;
	paint_text(paint, "\n");
	paint_cell(paint, PAINT_HEAD, "ROLE", columns.name);
	paint_cell(paint, PAINT_HEAD, "OWNER", columns.owner);
	paint_cell(paint, PAINT_HEAD, "STATE", STATE_WIDTH);
	paint_cell(paint, PAINT_HEAD, "EPOCH", columns.epoch);
	print_last_cells(&columns, PAINT_HEAD, "STANDBY", "ADDRESS", paint);
	FOR_EACH (role, status->roles) {
		const enum paint_colour standby = view_colour(role->standby.severity);
		char addresses[REST_BYTES], epoch[VIEW_CELL_BYTES];

		list_addresses(role, addresses, sizeof addresses);
		(void)snprintf(epoch, sizeof epoch, "%.0f", role->epoch);
		paint_name(paint, role->name, columns.name);
		paint_cell(paint, PAINT_PLAIN,
		           text_or(role->owner, role->owner_unknown ? "unknown" : "-"),
		           columns.owner);
		paint_cell(paint, view_colour(role->summary.severity),
		           text_or(role->summary.state, "?"), STATE_WIDTH);
		paint_cell(paint, PAINT_PLAIN, text_or(role->epoch_text, epoch), columns.epoch);
		print_last_cells(&columns, standby == PAINT_GOOD ? PAINT_PLAIN : standby,
		                 role->standby.text, addresses, paint);
	}
}
