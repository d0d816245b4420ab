/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What systemctl and /proc report about the programs that roles start. Needs no privileges.
 */
#include <ctype.h>
#include <dirent.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "config/command.h"
#include "config/config.h"
#include "config/overlap.h"
#include "config/text.h"
#include "daemon/platform/linux/process/spawn.h"
#include "daemon/platform/linux/service/systemd_unit.h"
#include "daemon/platform/linux/service/unit_start.h"
#include "daemon/platform/service_check.h"
#include "daemon/platform/x509.h"

enum { UNIT_NAMES_MAX = 16 };

static const char *const STARTING[] = {"start", "restart", "reload-or-restart", "enable", NULL};
static const char *const STOPPING[] = {"stop", "disable", NULL};

struct unit_names {
	const char *const *verbs;          /* `enable --now` and `disable --now` count, too */
	const char *names[UNIT_NAMES_MAX]; /* the names as written; they point into `text` */
	unsigned count;
	char text[CONFIG_COMMAND_BYTES];
};

/* Finding the units that a command starts through systemctl, service(8) or /etc/init.d. A shell
 * script is split into words with quotes treated as blanks, since unit names contain neither. */

static const char INIT_SCRIPTS[] = "/etc/init.d/";

struct words {
	const char *at[CONFIG_WORDS_MAX];
	unsigned count;
};

static bool is_one_of(const char *word, const char *const *others)
{
	for (; *others != NULL; others++)
		if (strcmp(word, *others) == 0)
			return true;
	return false;
}

static void add(struct unit_names *found, const char *name)
{
	if (found->count < UNIT_NAMES_MAX)
		found->names[found->count++] = name;
}

/* Collects the units that follow one of the verbs of systemctl. */
static void take_systemctl(struct unit_names *found, const struct words *words, unsigned first)
{
	bool has_verb = false;
	for (unsigned i = first; i < words->count; i++) {
		if (words->at[i][0] == '-')
			continue;
		if (has_verb)
			add(found, words->at[i]);
		else if (!is_one_of(words->at[i], found->verbs))
			return;
		has_verb = true;
	}
}

static void take(struct unit_names *found, struct words *words)
{
	static const char *const before[] = {"exec", "sudo", NULL};
	static const char *const others[] = {"service", "invoke-rc.d", NULL};
	unsigned at = 0;
	while (at < words->count && is_one_of(words->at[at], before))
		at++;
	if (at < words->count) {
		const char *program = words->at[at], *slash = strrchr(program, '/');
		const char *base = slash == NULL ? program : slash + 1;
		const unsigned left = words->count - at;
		if (strcmp(base, "systemctl") == 0)
			take_systemctl(found, words, at + 1);
		else if (strcmp(program, COMMAND_SELF) == 0 && left > 4)
			add(found, words->at[at + 4]);
		else if (is_one_of(base, others) && left > 2 &&
		         is_one_of(words->at[at + 2], found->verbs))
			add(found, words->at[at + 1]);
		else if (strncmp(program, INIT_SCRIPTS, sizeof INIT_SCRIPTS - 1) == 0 && left > 1 &&
		         is_one_of(words->at[at + 1], found->verbs))
			add(found, base);
	}
	words->count = 0;
}

/* Splits a shell script into commands at newlines and shell operators, and into words at blanks and
 * quotes too. */
static void take_script(struct unit_names *found, char *script)
{
	struct words words = {.count = 0};
	for (bool more = true; more;) {
		const size_t length = strcspn(script, " \t'\"\n;&|()");
		const char end = script[length];
		more = end != '\0';
		script[length] = '\0';
		if (length > 0 && words.count < CONFIG_WORDS_MAX)
			words.at[words.count++] = script;
		if (!more || strchr("\n;&|()", end) != NULL)
			take(found, &words);
		script += length + 1;
	}
}

static void unit_names_find(struct unit_names *found, const struct command *command)
{
	const bool is_shell = interpreter_of(command->words) == INTERPRETER_READS;
	struct words words = {.count = command->word_count};
	found->count = 0;
	memcpy(found->text, command->words, sizeof found->text);
	char *word = found->text;
	for (uint8_t i = 0; i < command->word_count; i++, word += strlen(word) + 1)
		words.at[i] = word;
	if (!is_shell)
		take(found, &words);
	else if (command->word_count > 2 && strchr(words.at[1], 'c') != NULL)
		take_script(found, found->text + (words.at[2] - found->text));
}

enum {
	WORDS_MAX = 10, /* the most words in a systemctl query, without the units */
	PATH_BYTES = 64,
};

static const char OWN_UNIT[] = "failoverd.service";

/* --- what a unit runs */

/* Returns whether two paths lead to the same file: /bin may be /usr/bin, and a program may have
 * links. */
static bool is_same_file(const char *one, const char *other)
{
	struct stat first, second;
	return strcmp(one, other) == 0 ||
	       (stat(one, &first) == 0 && stat(other, &second) == 0 &&
	        first.st_dev == second.st_dev && first.st_ino == second.st_ino);
}

/* Returns whether `line` runs the program. `systemctl show` writes such a line as: { path=PROGRAM ;
 * argv[]=WORD WORD ; */
static bool runs_program(const char *line, const char *program)
{
	static const char path_key[] = "path=";
	char path[PATH_MAX];
	const char *at = strstr(line, path_key), *end = at == NULL ? NULL : strstr(at, " ;");
	if (end == NULL)
		return false;
	at += strlen(path_key);
	(void)snprintf(path, sizeof path, "%.*s", (int)(end - at), at);
	return is_same_file(path, program);
}

static bool runs_command(const char *line, const struct command *command)
{
	char expected[CONFIG_COMMAND_BYTES + 32] = " argv[]=";
	if (interpreter_of(command->words) == INTERPRETER_NONE)
		return runs_program(line, command->words);
	for (unsigned i = 0; i < command->word_count; i++)
		text_append(expected, sizeof expected, "%s ", command_word(command, i));
	text_append(expected, sizeof expected, ";");
	return strstr(line, expected) != NULL;
}

/* Returns whether `line`, as for runs_program, starts a container outside the unit's control
 * group. */
static bool runs_container_outside(const char *line)
{
	struct engine_use use = {0};
	engine_use_add(&use, line);
	return use.stage == ENGINE_STARTS;
}

/* --- the answer: blocks of KEY=VALUE with a blank line between them */

struct block {
	const struct command *command; /* selects the units that run this command; NULL for all */
	struct service service;
	char triggers[SERVICE_NAME_BYTES]; /* sockets and timers that may start the unit */
	bool is_meant;
	bool has_stop, has_stop_post, remains, forks, kills_mixed;
};

/* Returns the value of a KEY=VALUE line, or NULL if the line has another key. */
static const char *value_of(const char *line, const char *key)
{
	const size_t length = strlen(key);
	return strncmp(line, key, length) == 0 && line[length] == '=' ? line + length + 1 : NULL;
}

static void copy_word(char out[SERVICE_NAME_BYTES], const char *words)
{
	(void)snprintf(out, SERVICE_NAME_BYTES, "%.*s", (int)strcspn(words, " "), words);
}

/* Collects the settings that decide whether a crash leaves the unit's stop command undone. */
static void take_stop_line(const char *line, struct block *block)
{
	static const char stop[] = "ExecStop={ path=";
	if (strncmp(line, stop, strlen(stop)) == 0)
		block->has_stop |=
		    !unit_program_is_kill(line + strlen(stop), strcspn(line + strlen(stop), " "));
	block->has_stop_post |= strncmp(line, "ExecStopPost={", strlen("ExecStopPost={")) == 0;
	block->remains |= strcmp(line, "RemainAfterExit=yes") == 0;
	block->forks |= strcmp(line, "Type=forking") == 0;
	block->kills_mixed |= strcmp(line, "KillMode=mixed") == 0;
	block->service.remains = block->remains;
	/* A classic daemon does not need its stop command; see systemd_unit.c. */
	block->service.skips_stop = block->has_stop && !block->has_stop_post && !block->remains &&
	                            !(block->forks && block->kills_mixed);
}

static void take_line(const char *line, struct block *block)
{
	struct service *service = &block->service;
	const char *value;
	take_stop_line(line, block);
	if ((value = value_of(line, "Id")) != NULL)
		copy_word(service->name, value);
	else if ((value = value_of(line, "ExecStart")) != NULL) {
		block->is_meant |= block->command != NULL && runs_command(value, block->command);
		service->escapes_kill |= runs_container_outside(value);
		service->is_hollow |= runs_program(value, "/bin/true");
	} else if ((value = value_of(line, "NeedDaemonReload")) != NULL)
		service->is_outdated = strcmp(value, "yes") == 0;
	else if ((value = value_of(line, "Restart")) != NULL)
		service->is_restarted = strcmp(value, "no") != 0;
	else if ((value = value_of(line, "KillMode")) != NULL)
		service->leaves_children =
		    strcmp(value, "process") == 0 || strcmp(value, "none") == 0;
	else if ((value = value_of(line, "ActiveState")) != NULL)
		service->is_active = strcmp(value, "active") == 0;
	else if ((value = value_of(line, "LoadState")) != NULL) {
		service->is_absent = strcmp(value, "not-found") == 0;
		service->is_masked = strcmp(value, "masked") == 0;
	} else if ((value = value_of(line, "TriggeredBy")) != NULL)
		copy_word(block->triggers, value);
	else if (((value = value_of(line, "WantedBy")) != NULL ||
	          (value = value_of(line, "RequiredBy")) != NULL) &&
	         *value != '\0')
		copy_word(service->wanted_by, value);
}

/* Returns whether a socket or timer is enabled or active, and so starts the service later. */
static bool is_set(const char *trigger)
{
	const char *const words[] = {
	    "systemctl", "show",  "--no-pager", "--property", "WantedBy,ActiveState",
	    "--",        trigger, NULL};
	char *text = spawn_for_output(words, -1, SERVICES_WAIT_S, NULL);
	const bool is = text != NULL && (strstr(text, "ActiveState=active") != NULL ||
	                                 strstr(text, "WantedBy=\n") == NULL);
	free(text);
	return is;
}

static void finish(struct block *block, void (*found)(void *context, const struct service *service),
                   void *context)
{
	struct service *service = &block->service;
	const bool is_meant = block->command == NULL || block->is_meant;
	if (is_meant && service->name[0] != '\0' && strcmp(service->name, OWN_UNIT) != 0) {
		if (service->wanted_by[0] != '\0') {
			unit_start_remedy(service->name, service->wanted_by, service->remedy);
		} else if (block->triggers[0] != '\0' && is_set(block->triggers)) {
			memcpy(service->wanted_by, block->triggers, sizeof service->wanted_by);
			unit_start_remedy(block->triggers, "", service->remedy);
		}
		service->is_named = block->command == NULL;
		found(context, service);
	}
	*block = (struct block){.command = block->command};
}

static void describe(char *text, const struct command *command,
                     void (*found)(void *context, const struct service *service), void *context)
{
	struct block block = {.command = command};
	for (char *line = text, *end; line != NULL; line = end) {
		end = strchr(line, '\n');
		if (end != NULL)
			*end++ = '\0';
		if (*line != '\0')
			take_line(line, &block);
		else
			finish(&block, found, context);
	}
}

void services_of(const struct command *command,
                 void (*found)(void *context, const struct service *service), void *context)
{
	static const char keys[] =
	    "Id,ExecStart,WantedBy,RequiredBy,TriggeredBy,ActiveState,LoadState,Restart,"
	    "NeedDaemonReload,KillMode,ExecStop,ExecStopPost,RemainAfterExit,Type";
	const char *words[WORDS_MAX + UNIT_NAMES_MAX] = {
	    "systemctl", "show", "--all", "--no-pager", "--property", keys, "--"};
	unsigned count = 7;
	struct unit_names named = {.verbs = STARTING};
	unit_names_find(&named, command);
	for (unsigned i = 0; i < named.count; i++)
		words[count++] = named.names[i];
	if (named.count == 0)
		words[count++] = "*.service";
	char *text = spawn_for_output(words, -1, SERVICES_WAIT_S, NULL);
	if (text != NULL)
		describe(text, named.count > 0 ? NULL : command, found, context);
	free(text);
}

void services_named(const struct command *command, void (*found)(void *context, const char *name),
                    void *context)
{
	struct unit_names named = {.verbs = STARTING};
	unit_names_find(&named, command);
	for (unsigned i = 0; i < named.count; i++)
		found(context, named.names[i]);
}

void units_stopped_by(const struct command *command, void (*found)(void *context, const char *name),
                      void *context)
{
	struct unit_names named = {.verbs = STOPPING};
	unit_names_find(&named, command);
	for (unsigned i = 0; i < named.count; i++)
		found(context, named.names[i]);
}

/* --- processes */

/* Reads a process's command line. Returns its length, with a NUL after each word, or -1 if it
 * cannot be read. */
static ssize_t read_words(const char *pid, char *text, size_t size)
{
	char path[PATH_BYTES];
	(void)snprintf(path, sizeof path, "/proc/%.20s/cmdline", pid);
	const int fd = open(path, O_RDONLY | O_CLOEXEC);
	if (fd < 0)
		return -1;
	const ssize_t length = read(fd, text, size);
	(void)close(fd);
	return length;
}

static bool runs_now(const char *pid, const struct command *command)
{
	char text[2 * CONFIG_COMMAND_BYTES];
	const ssize_t length = read_words(pid, text, sizeof text);
	const char *last = command_word(command, command->word_count - 1U);
	const size_t expected = (size_t)(last - command->words) + strlen(last) + 1;
	/* For a script, the kernel puts the interpreter's words before the command's. */
	const size_t before =
	    length > 0 && (size_t)length > expected ? (size_t)length - expected : 0;
	return length > 0 && (size_t)length == before + expected &&
	       memcmp(text + before, command->words, expected) == 0 &&
	       (before == 0 || text[before - 1] == '\0');
}

int64_t services_process(const struct command *command)
{
	DIR *stream = opendir("/proc");
	int64_t found = 0;
	if (stream == NULL || command->word_count == 0) {
		if (stream != NULL)
			(void)closedir(stream);
		return 0;
	}
	for (const struct dirent *entry; found == 0 && (entry = readdir(stream)) != NULL;)
		if (isdigit((unsigned char)entry->d_name[0]) && runs_now(entry->d_name, command))
			found = strtoll(entry->d_name, NULL, 10);
	(void)closedir(stream);
	return found;
}

static bool has_title(const char *pid, const char *beginning, const char *end)
{
	char text[CONFIG_COMMAND_BYTES] = "";
	return read_words(pid, text, sizeof text - 1) > 0 &&
	       strncmp(text, beginning, strlen(beginning)) == 0 && strlen(text) >= strlen(end) &&
	       strcmp(text + strlen(text) - strlen(end), end) == 0;
}

bool services_may_have_title(const char *beginning, const char *end)
{
	DIR *stream = has_title("1", "", "") ? opendir("/proc") : NULL;
	bool is_found = false;
	if (stream == NULL)
		return true;
	for (const struct dirent *entry; !is_found && (entry = readdir(stream)) != NULL;)
		is_found = isdigit((unsigned char)entry->d_name[0]) &&
		           has_title(entry->d_name, beginning, end);
	(void)closedir(stream);
	return is_found;
}

/* --- remedies */

static const struct {
	/* the unit's name goes between the two texts, if both are set */
	const char *before, *after;
} remedies[SERVICE_FAULTS] = {
    [SERVICE_FAULT_RUNS] = {"systemctl stop ", ""},
    [SERVICE_FAULT_BARRED] = {"systemctl unmask ", ""},
    [SERVICE_FAULT_HOLLOW] = {"see systemctl list-units '", "@*'"},
    [SERVICE_FAULT_OUTDATED] = {"systemctl daemon-reload", NULL},
    [SERVICE_FAULT_RESTARTED] = {"set Restart=no with systemctl edit ", ""},
    [SERVICE_FAULT_SILENT] = {"is dbus installed?", NULL},
    [SERVICE_FAULT_TRIGGER] = {"give it PartOf=", ""},
    [SERVICE_FAULT_LEFT] = {"add that unit to the role, enable it, or give it PartOf=", ""},
    [SERVICE_FAULT_USER] = {"systemd lets user ",
                            " start services only if polkit has a rule for it: set user = root"},
};

void services_remedy(enum service_fault fault, const char *name, char out[SERVICE_REMEDY_BYTES])
{
	const char *before = remedies[fault].before, *after = remedies[fault].after;
	/* The instances of a template unit have its name without the suffix. */
	const size_t length = fault == SERVICE_FAULT_HOLLOW ? strcspn(name, ".") : strlen(name);
	(void)snprintf(out, SERVICE_REMEDY_BYTES, "%s%.*s%s", before,
	               after == NULL ? 0 : (int)length, name, after == NULL ? "" : after);
}

/* Linux has no registry, and no service accounts outside its units. */

bool platform_has_registry(void)
{
	return false;
}

enum code platform_registry_read(const char *path, uint8_t *bytes, size_t size, size_t *length,
                                 struct error *error)
{
	(void)bytes;
	(void)size;
	*length = 0;
	return error_set(error, CODE_UNSUPPORTED, "cannot read %s: only Windows has a registry",
	                 path);
}

enum code platform_registry_walk(const char *path, struct registry_walk *walk, struct error *error)
{
	(void)walk;
	return error_set(error, CODE_UNSUPPORTED, "cannot read %s: only Windows has a registry",
	                 path);
}

enum code platform_service_account(const char *service, uint8_t *bytes, size_t size, size_t *length,
                                   struct error *error)
{
	(void)bytes;
	(void)size;
	*length = 0;
	return error_set(
	    error, CODE_UNSUPPORTED,
	    "cannot compare the account of service %s: only Windows has service accounts", service);
}

enum code platform_file_version(const char *path, uint32_t version[FILE_VERSION_WORDS],
                                struct error *error)
{
	(void)version;
	return error_set(error, CODE_UNSUPPORTED,
	                 "cannot read the file version of %s: that works only on Windows", path);
}

enum code platform_certificate_find(const char *place, uint8_t *bytes, size_t size, size_t *length,
                                    struct error *error)
{
	(void)place, (void)bytes, (void)size;
	*length = 0;
	return error_set(error, CODE_UNSUPPORTED, "only Windows has certificate stores");
}
