/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Decides what may be removed from the Windows cluster, and writes the commands that do it.
 * Stopping a resource there also stops its dependants, so nothing is imported that a remaining
 * resource needs. A group is removed only when it is empty: without -RemoveResources, Windows
 * checks that, too.
 */
#include "tools/import/wsfc/import.h"

#include <string.h>
#include <strings.h>

#include "config/service.h"

static bool is_program(const struct part *part)
{
	return part->kind->fate == FATE_SERVICE || part->kind->fate == FATE_PROCESS;
}

static bool is_access_point(const struct part *part)
{
	return part->kind->fate == FATE_ADDRESS || part->kind->fate == FATE_NAME;
}

bool part_is_named_at(const struct part *part, const char *bracket)
{
	const size_t length = strlen(part->source->name);
	return strncasecmp(bracket + 1, part->source->name, length) == 0 &&
	       bracket[1 + length] == ']';
}

/* Returns whether `part` depends on `other`, which is assumed if the export does not say. */
static bool depends_on(const struct part *part, const struct part *other)
{
	const char *needs = part->source->needs;
	if (needs == NULL)
		return true;
	for (const char *at = strchr(needs, '['); at != NULL; at = strchr(at + 1, '['))
		if (part_is_named_at(other, at))
			return true;
	return false;
}

/* Returns whether the part's service must stay in the Windows cluster. A host has only one copy of
 * a service, so a role that shared it with the Windows cluster would stop it. */
static bool is_kept_service(const struct import *import, const struct part *part)
{
	const char *service = wsfc_text(part->source->parameters, "ServiceName");
	bool is_kept = false;
	for (unsigned i = 0; i < import->kept_count && !is_kept; i++)
		is_kept = unit_may_be_same(import->kept[i], service);
	return part->kind->fate == FATE_SERVICE && is_kept;
}

static void keep_service(struct import *import, const struct part *part)
{
	if (import->kept_count < NAMES_MAX)
		import->kept[import->kept_count++] =
		    wsfc_text(part->source->parameters, "ServiceName");
	else
		sheet_exceed(&import->sheet,
		             "more than %d services stay in the Windows cluster; " DELETE_ROLES,
		             NAMES_MAX);
}

static void keep(struct import *import, struct wsfc_role *role, struct part *part)
{
	static const struct kind needed = {
	    "", FATE_STAYS,
	    "not imported, as a resource that stays in the Windows cluster depends on it"};
	if (part->is_kept)
		return;
	part->is_kept = true;
	if (part->kind->fate == FATE_SERVICE && !is_kept_service(import, part))
		keep_service(import, part);
	if (is_program(part))
		part->kind = &needed;
	role->is_beside |= part->kind->fate == FATE_STAYS || is_access_point(part);
	for (unsigned i = 0; i < role->part_count; i++)
		if (depends_on(part, &role->parts[i]))
			keep(import, role, &role->parts[i]);
}

void removal_find_staying(struct import *import, struct wsfc_role *role)
{
	for (unsigned i = 0; i < role->part_count; i++) {
		struct part *part = &role->parts[i];
		if (is_kept_service(import, part) || (!is_program(part) && !is_access_point(part)))
			keep(import, role, part);
	}
	for (unsigned i = 0; i < role->part_count && role->is_beside; i++)
		if (is_access_point(&role->parts[i]))
			keep(import, role, &role->parts[i]);
}

bool powershell_quote(const char *name, struct text *out)
{
	enum { LONGEST = 255 };
	/* PowerShell takes U+2018 to U+201B for apostrophes. */
	static const char punctuation[] = "\xe2\x80";
	char plain[LONGEST + 1];
	text_clear(out);
	if (*name == '\0' || strlen(name) > LONGEST || strpbrk(name, "*?[`\t") != NULL ||
	    strstr(name, punctuation) != NULL)
		return false;
	memcpy(plain, name, strlen(name) + 1);
	plain_make(plain);
	text_add(out, "'");
	for (const char *at = name; *at != '\0'; at++) {
		if (*at == '\'')
			text_add(out, "'");
		text_add_char(out, *at);
	}
	text_add(out, "'");
	return strcmp(plain, name) == 0;
}

static void write_command(struct sheet *sheet, const char *cmdlet, const char *name)
{
	char quoted_bytes[CONFIG_LINE_BYTES];
	struct text quoted = text_begin(quoted_bytes, sizeof quoted_bytes);
	if (powershell_quote(name, &quoted))
		sheet_verbatim(sheet, "  %s -Name %s%s", cmdlet, quoted.bytes,
		               strstr(cmdlet, "Remove") != NULL ? " -Force" : "");
	else
		sheet_verbatim(sheet, "  # In Failover Cluster Manager: %.*s \"%.255s\"",
		               (int)strcspn(cmdlet, "-"), cmdlet, name);
}

void removal_write(struct sheet *sheet, const struct wsfc_role *role)
{
	bool has_rest = role->is_beside;
	for (unsigned i = 0; i < role->part_count; i++) {
		const struct part *part = &role->parts[i];
		has_rest |= part->is_kept;
		if (is_program(part) && part->name == NULL) {
			sheet_comment(sheet,
			              "Incomplete: the Windows resource \"%.100s\" was not "
			              "imported into this role. Complete this role, or delete it "
			              "from this file, before you change the Windows cluster.",
			              part->source->name);
			return;
		}
	}
	if (has_rest && !role->is_beside)
		sheet_comment(
		    sheet,
		    "Some resources of the Windows group do not move with this role: resolve the "
		    "first remarks at the end of this file before you continue.");
	sheet_comment(sheet, "Before failoverd starts, run this on a node of the Windows cluster:");
	for (unsigned i = role->part_count; i-- > 0;) {
		if (role->parts[i].is_kept)
			continue;
		write_command(sheet, "Stop-ClusterResource", role->parts[i].source->name);
		write_command(sheet, "Remove-ClusterResource", role->parts[i].source->name);
	}
	if (!has_rest)
		write_command(sheet, "Remove-ClusterGroup", role->group->name);
}
