/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Translates the scripts of keepalived. The notify scripts become a resource, which notify_master
 * starts and notify_backup stops. Whatever an instance tracks becomes probes of its address that
 * run on every node; a node where one fails cannot have the address.
 */
#include <stdio.h>
#include <string.h>

#include "config/command.h"
#include "config/print.h"
#include "config/text.h"
#include "config/value.h"
#include "daemon/tools/import/keepalived/role.h"

/* --- notify scripts */

static const char NOTHING[] = "/usr/bin/true";

/* --- commands */

static bool is_plain(const char *text, struct command *command)
{
	struct error doubt = {0};
	return value_command_doubted(text, command, &doubt, NULL) == CODE_OK &&
	       doubt.code == CODE_OK;
}

/* keepalived looks for programs in PATH, and older versions gave every script to a shell. */
static bool make_shell(const char *script, struct command *command)
{
	static const char shell[] = "/bin/sh\0-c";
	const size_t length = strlen(script) + 1;
	if (length > sizeof command->words - sizeof shell)
		return false;
	*command = (struct command){.word_count = 3, .length = (uint16_t)(sizeof shell + length)};
	memcpy(command->words, shell, sizeof shell);
	memcpy(command->words + sizeof shell, script, length);
	return true;
}

bool script_command(const char *script, char out[CONFIG_LINE_BYTES])
{
	struct command command, again;
	struct text text = {0};
	if (*script == '\0' || (!is_plain(script, &command) && !make_shell(script, &command)) ||
	    !command_format(&command, &text) || !sheet_can_hold(text.bytes) ||
	    value_command(text.bytes, &again, NULL) != CODE_OK)
		return false;
	memcpy(out, text.bytes, text.length + 1);
	return true;
}

/* --- finding */

/* The lines of a group or instance on a host; NULL: it has none there. */
static const struct block *lines_of(const struct keepalived_role *role,
                                    const struct keepalived_instance *instance, unsigned host)
{
	return instance != NULL ? keepalived_on(instance, host) : role->group[host];
}

static const struct block *find_first(const struct keepalived_role *role,
                                      const struct keepalived_instance *instance,
                                      const char *keyword)
{
	const struct block *found = NULL;
	for (unsigned host = 0; host < MEMBERS_MAX && found == NULL; host++)
		found = block_find(lines_of(role, instance, host), keyword);
	return found;
}

static void add_script(struct keepalived *import, struct keepalived_role *role,
                       const struct keepalived_instance *instance, const char *source,
                       const struct block *start, const struct block *stop)
{
	if (start == NULL && stop == NULL)
		return;
	struct part *part = role_add(import, role, source, "notify", "its notify scripts");
	if (part == NULL)
		return;
	part->kind = PART_SCRIPT;
	part->source = source;
	part->instance = instance;
	part->start = start;
	part->stop = stop;
	part->has_states = start == stop;
}

static void find_scripts(struct keepalived *import, struct keepalived_role *role,
                         const struct keepalived_instance *instance, const char *source)
{
	static const char *const ends[] = {"notify_backup", "notify_stop", "notify_fault"};
	const struct block *stop = NULL;
	for (size_t i = 0; i < sizeof ends / sizeof *ends && stop == NULL; i++)
		stop = find_first(role, instance, ends[i]);
	add_script(import, role, instance, source, find_first(role, instance, "notify_master"),
	           stop);
	const struct block *both = find_first(role, instance, "notify");
	add_script(import, role, instance, source, both, both);
}

void role_find_scripts(struct keepalived *import, struct keepalived_role *role)
{
	if (strcmp(role->group_keyword, "GROUP") == 0)
		find_scripts(import, role, NULL, role->source);
	for (unsigned i = 0; i < role->instance_count; i++) {
		unsigned host = 0;
		while (role->instances[i]->on[host] == NULL)
			host++;
		find_scripts(import, role, role->instances[i],
		             block_word(role->instances[i]->on[host], 1));
	}
}

/* --- writing */

/* `notify` receives the type, the name, the new state and the priority as its last arguments. */
static void write_command(struct sheet *sheet, const char *key, const struct keepalived_role *role,
                          const struct part *part, const struct block *line, const char *state)
{
	char script[CONFIG_LINE_BYTES], command[CONFIG_LINE_BYTES];
	const int length = snprintf(
	    script, sizeof script, part->has_states ? "%s %s %s %s 100" : "%s", block_word(line, 1),
	    part->instance == NULL ? role->group_keyword : "INSTANCE", part->source, state);
	if (length < (int)sizeof script && script_command(script, command))
		sheet_key(sheet, key, "%s", command);
	else
		sheet_key(sheet, key, "<command: write a script that does what %s did>",
		          line->words);
}

/* Hosts may have commands of their own. */
static void write_commands(struct keepalived *import, const struct keepalived_role *role,
                           const struct part *part, const char *key, const struct block *line,
                           const char *state)
{
	char own[NAME_BYTES + 8];
	if (line == NULL) {
		sheet_key(&import->sheet, key, "%s", NOTHING);
		return;
	}
	write_command(&import->sheet, key, role, part, line, state);
	for (unsigned i = 0; i < role->node_count; i++) {
		const unsigned host = role->nodes[i];
		const struct block *other =
		    block_find(lines_of(role, part->instance, host), line->words);
		if (other == NULL || strcmp(block_word(other, 1), block_word(line, 1)) == 0 ||
		    import->local_count++ >= CONFIG_LOCALS_MAX)
			continue;
		(void)snprintf(own, sizeof own, "%s.%s", key, import->hosts[host].name);
		write_command(&import->sheet, own, role, part, other, state);
	}
}

/* Without its own user, a script ran as that of global_defs, usually root. */
static const char *user_of(const struct keepalived *import, const struct block *line, char out[])
{
	const char *user = block_word(line, 2);
	for (unsigned i = 0; i < import->host_count && *user == '\0'; i++) {
		const struct block *global = block_find(import->hosts[i].tree.first, "global_defs");
		user = global != NULL ? block_value(global->inner, "script_user") : "";
	}
	return value_account(user, out, NULL) == CODE_OK ? out : "root";
}

void script_write(struct keepalived *import, const struct keepalived_role *role,
                  const struct part *part)
{
	char user[NAME_BYTES];
	sheet_key(&import->sheet, "type", "script");
	write_commands(import, role, part, "start", part->start, "MASTER");
	write_commands(import, role, part, "stop", part->stop, "BACKUP");
	sheet_key(&import->sheet, "user", "%s",
	          user_of(import, part->start != NULL ? part->start : part->stop, user));
}

enum { COUNT_MAX = 100, INTERVAL_MAX_S = 3600 };

struct tracked {
	unsigned count;
	const char *names[TRACKED_MAX]; /* of what is tracked; each once */
	char commands[TRACKED_MAX][CONFIG_LINE_BYTES];
	double interval_s, rise, fall;
	bool has_scripts, has_weights;
};

/* --- probes */

/* Only root may signal other users' processes, even with signal 0, so look for the process. */
static bool ask_for_process(const char *script, char out[CONFIG_LINE_BYTES])
{
	static const char *const asks[] = {"killall -0 ", "/usr/bin/killall -0 ",
	                                   "/usr/sbin/killall -0 "};
	for (size_t i = 0; i < sizeof asks / sizeof *asks; i++) {
		const size_t length = strlen(asks[i]);
		const char *name = script + length;
		if (strncmp(script, asks[i], length) != 0 || *name == '\0' ||
		    name[strspn(name, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ"
		                      "0123456789-_.")] != '\0')
			continue;
		(void)snprintf(out, CONFIG_LINE_BYTES, "/usr/bin/pgrep -x %.15s", name);
		return true;
	}
	return false;
}

/* A script may be one quoted word or several. */
static void join(const struct block *line, struct text *out)
{
	for (unsigned i = 1; line != NULL && i < line->word_count; i++) {
		const char *word = block_word(line, i);
		if (strlen(word) + 2 > sizeof out->bytes - out->length) {
			text_clear(out);
			return;
		}
		text_add(out, i > 1 ? " " : "");
		text_add(out, word);
	}
}

static const struct block *definition_of(const struct keepalived *import, const char *keyword,
                                         const char *name)
{
	const struct block *found = NULL;
	for (unsigned i = 0; i < import->host_count && found == NULL; i++)
		found = block_named(import->hosts[i].tree.first, keyword, name);
	return found != NULL ? found->inner : NULL;
}

static bool ask_script(const struct keepalived *import, struct tracked *tracked, const char *name,
                       char out[CONFIG_LINE_BYTES])
{
	const struct block *lines = definition_of(import, "vrrp_script", name);
	struct text script = {0};
	const double interval =
	    keepalived_number(block_value(lines, "interval"), 0.1, INTERVAL_MAX_S, 1);
	const double timeout =
	    keepalived_number(block_value(lines, "timeout"), 0.1, INTERVAL_MAX_S, interval);
	const double rise = keepalived_number(block_value(lines, "rise"), 1, COUNT_MAX, 1);
	const double fall = keepalived_number(block_value(lines, "fall"), 1, COUNT_MAX, 1);
	join(block_find(lines, "script"), &script);
	tracked->has_scripts = true;
	tracked->has_weights = tracked->has_weights || block_find(lines, "weight") != NULL;
	tracked->interval_s = interval > tracked->interval_s ? interval : tracked->interval_s;
	tracked->interval_s = timeout > tracked->interval_s ? timeout : tracked->interval_s;
	tracked->rise = rise > tracked->rise ? rise : tracked->rise;
	tracked->fall = fall > tracked->fall ? fall : tracked->fall;
	return ask_for_process(script.bytes, out) || script_command(script.bytes, out);
}

static bool ask_interface(const struct keepalived *import, struct tracked *tracked,
                          const char *name, char out[CONFIG_LINE_BYTES])
{
	char script[64];
	(void)import;
	(void)tracked;
	(void)snprintf(script, sizeof script, "/usr/bin/grep -q 1 /sys/class/net/%.15s/carrier",
	               name);
	return script_command(script, out);
}

static bool ask_track_process(const struct keepalived *import, struct tracked *tracked,
                              const char *name, char out[CONFIG_LINE_BYTES])
{
	char script[CONFIG_LINE_BYTES];
	const struct block *lines = definition_of(import, "vrrp_track_process", name);
	(void)tracked;
	(void)snprintf(script, sizeof script, "killall -0 %.100s", block_value(lines, "process"));
	return ask_for_process(script, out);
}

/* --- tracking */

static const struct {
	const char *keyword;
	bool (*ask)(const struct keepalived *import, struct tracked *tracked, const char *name,
	            char out[CONFIG_LINE_BYTES]);
} kinds[] = {
    {"track_script", ask_script},
    {"track_interface", ask_interface},
    {"track_process", ask_track_process},
};
enum { KINDS = sizeof kinds / sizeof *kinds };

static bool is_known(const struct tracked *tracked, const char *name)
{
	for (unsigned i = 0; i < tracked->count; i++)
		if (strcmp(tracked->names[i], name) == 0)
			return true;
	return false;
}

/* The lines of the group, then those of each instance. */
static const struct block *tracking_lines(const struct keepalived_role *role, unsigned turn,
                                          unsigned host)
{
	return turn == 0 ? role->group[host] : keepalived_on(role->instances[turn - 1], host);
}

/* A node without the interface of an address cannot have the role anyway. */
static bool is_needed_anyway(const struct keepalived_role *role, unsigned host, size_t kind,
                             const char *name)
{
	for (unsigned i = 0; kinds[kind].ask == ask_interface && i < role->instance_count; i++)
		if (address_is_on(keepalived_on(role->instances[i], host), name))
			return true;
	return false;
}

/* Whether all hosts that have this script run the same command for it. */
static bool is_one_script(const struct keepalived *import, const char *name)
{
	const struct block *first =
	    block_find(definition_of(import, "vrrp_script", name), "script");
	for (unsigned host = 0; host < import->host_count && first != NULL; host++) {
		const struct block *own =
		    block_named(import->hosts[host].tree.first, "vrrp_script", name);
		const struct block *script = own != NULL ? block_find(own->inner, "script") : NULL;
		if (script != NULL && !block_is_same(first, script))
			return false;
	}
	return true;
}

/* Whether every node tracks it. A probe runs on all nodes, and would always fail on one that lacks
 * its target. */
static bool is_everywhere(const struct keepalived *import, const struct keepalived_role *role,
                          unsigned turn, size_t kind, const char *name)
{
	if (kinds[kind].ask == ask_script && !is_one_script(import, name))
		return false;
	for (unsigned host = 0; host < import->host_count; host++) {
		const struct block *lines = tracking_lines(role, turn, host);
		const struct block *block = block_find(lines, kinds[kind].keyword);
		if (lines != NULL && (block == NULL || block_find(block->inner, name) == NULL))
			return false;
	}
	return true;
}

/* Scripts of different names may be the same one. */
static bool is_asked(const struct tracked *tracked, const char *command)
{
	for (unsigned i = 0; i < tracked->count; i++)
		if (strcmp(tracked->commands[i], command) == 0)
			return true;
	return false;
}

/* Reports each omission once. */
static bool was_seen(const struct keepalived_role *role, unsigned turn, unsigned host, size_t kind,
                     const char *name)
{
	for (unsigned earlier = 0; earlier < host; earlier++) {
		const struct block *block =
		    block_find(tracking_lines(role, turn, earlier), kinds[kind].keyword);
		if (block != NULL && block_find(block->inner, name) != NULL)
			return true;
	}
	return false;
}

static void track(struct keepalived *import, const struct keepalived_role *role,
                  struct tracked *tracked, size_t kind, const struct block *line, bool is_probe)
{
	char command[CONFIG_LINE_BYTES];
	const char *why = NULL;
	if (!is_probe)
		why = "it is not the same on every host; write a command that is";
	else if (tracked->count == TRACKED_MAX || import->probe_count == CONFIG_PROBES_MAX)
		why = "there are too many; combine several checks in one command";
	else if (!kinds[kind].ask(import, tracked, line->words, command))
		why = "write a command that succeeds where the role can run";
	if (why != NULL) {
		sheet_remark(&import->sheet,
		             "%s %.60s of %.60s: left out: %s, and add it as a probe.",
		             kinds[kind].keyword, line->words, role->source, why);
		return;
	}
	tracked->has_weights = tracked->has_weights || line->word_count > 1;
	if (is_asked(tracked, command))
		return;
	memcpy(tracked->commands[tracked->count], command, strlen(command) + 1);
	tracked->names[tracked->count++] = line->words;
	import->probe_count++;
	sheet_key(&import->sheet, "probe", "exec %s", command);
}

static void track_lines(struct keepalived *import, const struct keepalived_role *role,
                        struct tracked *tracked, unsigned turn, unsigned host)
{
	for (size_t kind = 0; kind < KINDS; kind++) {
		const struct block *block =
		    block_find(tracking_lines(role, turn, host), kinds[kind].keyword);
		const struct block *line = block != NULL ? block->inner : NULL;
		for (; line != NULL; line = line->next)
			if (!was_seen(role, turn, host, kind, line->words) &&
			    !is_known(tracked, line->words) &&
			    !is_needed_anyway(role, host, kind, line->words))
				track(import, role, tracked, kind, line,
				      is_everywhere(import, role, turn, kind, line->words));
	}
}

/* A resource has started once its probes succeed, and a run may take an interval. `rise` is
 * dropped: each further success would delay a start by an interval. */
static void write_limits(struct sheet *sheet, const struct tracked *tracked, enum part_kind kind)
{
	static const double start_timeout_s[] = {
	    [PART_ADDRESS] = 5, [PART_ROUTE] = 60, [PART_SCRIPT] = 30}; /* the defaults */
	char text[SPAN_TEXT_BYTES];
	const double interval_s = tracked->interval_s > 0 ? tracked->interval_s : 1;
	if (2 * interval_s > start_timeout_s[kind]) {
		span_text(span_ms((int64_t)(2 * interval_s * 1000)), text);
		sheet_key(sheet, "start_timeout", "%s", text);
	}
	span_text(span_ms((int64_t)(interval_s * 1000)), text);
	sheet_key(sheet, "probe_interval", "%s", text);
	if (tracked->fall > 1 && interval_s > 1) /* the default would be shorter */
		sheet_key(sheet, "probe_timeout", "%.0fs", interval_s);
	sheet_key(sheet, "probe_fall", "%.0f", tracked->fall > 1 ? tracked->fall : 1);
	sheet_key(sheet, "probe_standby", "yes ; on every node, as keepalived did");
	sheet_key(sheet, "restart", "none ; a failure moves the role");
}

static void remark(struct sheet *sheet, const struct keepalived_role *role,
                   const struct tracked *tracked)
{
	if (tracked->has_scripts)
		sheet_remark(
		    sheet,
		    "%.60s: the scripts it tracks run as the user failoverd-services, not as "
		    "root. Try them: `runuser -u failoverd-services -- COMMAND`.",
		    role->source);
	if (tracked->rise > 1)
		sheet_remark(
		    sheet, "%.60s: rise: one success is enough for a node to have the role again.",
		    role->source);
	if (tracked->has_weights)
		sheet_remark(
		    sheet,
		    "%.60s: weight: there are no sums of priorities. Whatever fails on a node "
		    "moves the role to one where nothing fails; without such a node it is down.",
		    role->source);
}

void track_write(struct keepalived *import, const struct keepalived_role *role)
{
	struct tracked tracked = {0};
	for (unsigned host = 0; host < import->host_count; host++)
		for (unsigned turn = 0; turn <= role->instance_count; turn++)
			track_lines(import, role, &tracked, turn, host);
	if (tracked.count == 0)
		return;
	write_limits(&import->sheet, &tracked, role->parts[0].kind);
	remark(&import->sheet, role, &tracked);
}
