/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A path is resolved name by name, as the kernel would, and every directory and link on the way is
 * judged. If only trusted users can change them, nobody else can change the result between the
 * check and the exec either.
 */
#include "daemon/platform/linux/exposure.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/xattr.h>
#include <unistd.h>

#include "config/command.h"
#include "config/text.h"

/* LINKS_MAX and HEADER_BYTES are the kernel's limits. */
enum { LINKS_MAX = 40, HEADER_BYTES = 256, DEPTH_MAX = 8 };

struct judge {
	const struct exposure *of;
	/* The owner of "/". That is root, whose ID may look different in a user namespace. */
	struct stat top;
	unsigned depth;
	struct error error; /* the first finding */
};

/* --- paths */

static void refuse(struct judge *judge, const char *path, const char *who, const char *remedy)
{
	const char *quote = path[strcspn(path, " \t\"$&();<>|*?")] != '\0' ? "'" : "";
	if (judge->error.code != CODE_DENIED)
		(void)error_set(&judge->error, CODE_DENIED,
		                "%s can change %s, and so what runs here as %s: run %s %s%s%s", who,
		                path, judge->of->user == 0 ? "root" : "the daemon's user", remedy,
		                quote, path, quote);
}

static bool is_trusted_group(const struct judge *judge, const char *path, gid_t group)
{
	/* With an access control list, the group's bits stand for all of its entries. */
	return (group == 0 || group == judge->top.st_gid || group == judge->of->group) &&
	       lgetxattr(path, "system.posix_acl_access", NULL, 0) <= 0;
}

/* In a sticky directory, others can replace only their own entries, which are judged next. */
static void judge_entry(struct judge *judge, const char *path, const struct stat *facts)
{
	const mode_t mode = facts->st_mode;
	const uid_t owner = facts->st_uid;
	if (!S_ISREG(mode) && !S_ISDIR(mode) && !S_ISLNK(mode) && !S_ISFIFO(mode))
		return;
	if (owner != 0 && owner != judge->top.st_uid && owner != judge->of->user)
		refuse(judge, path, "its owner", S_ISLNK(mode) ? "chown -h root" : "chown root");
	if (S_ISLNK(mode) || (S_ISDIR(mode) && (mode & S_ISVTX) != 0))
		return;
	if ((mode & S_IWOTH) != 0)
		refuse(judge, path, "every user", "chmod go-w");
	if ((mode & S_IWGRP) != 0 && !is_trusted_group(judge, path, facts->st_gid))
		refuse(judge, path, "a group", "chmod g-w");
}

struct walk {
	char done[PATH_MAX]; /* the resolved part, without links or a final slash */
	char rest[PATH_MAX];
	struct stat facts; /* of `done` */
	bool is_open;      /* the last directory lets others add entries */
	unsigned links;
};

static void go_up(struct walk *walk)
{
	char *slash = strrchr(walk->done, '/');
	if (slash != NULL)
		*slash = '\0';
}

/* Replaces the link at the end of walk->done by its target. */
static bool follow(struct walk *walk)
{
	char target[PATH_MAX];
	const size_t rest = strlen(walk->rest) + 1;
	const ssize_t length = readlink(walk->done, target, sizeof target);
	if (length <= 0)
		return false;
	errno = ELOOP;
	if (++walk->links > LINKS_MAX || (size_t)length + rest > sizeof walk->rest)
		return false;
	memmove(walk->rest + length, walk->rest, rest);
	memcpy(walk->rest, target, (size_t)length);
	if (target[0] == '/')
		walk->done[0] = '\0';
	go_up(walk);
	return true;
}

/* Resolves and judges the next name. Returns false with errno if there is no such entry. */
static bool step(struct judge *judge, struct walk *walk)
{
	const char *name = walk->rest + strspn(walk->rest, "/");
	const size_t length = strcspn(name, "/"), had = strlen(walk->done);
	errno = ELOOP;
	if (had + length + 2 > sizeof walk->done)
		return false;
	if (length == 2 && strncmp(name, "..", 2) == 0)
		go_up(walk);
	else if (length != 1 || *name != '.')
		text_append(walk->done, sizeof walk->done, "/%.*s", (int)length, name);
	memmove(walk->rest, name + length, strlen(name + length) + 1);
	if (lstat(walk->done[0] != '\0' ? walk->done : "/", &walk->facts) != 0)
		return false;
	judge_entry(judge, walk->done, &walk->facts);
	if (S_ISDIR(walk->facts.st_mode))
		walk->is_open = (walk->facts.st_mode & S_ISVTX) != 0;
	return !S_ISLNK(walk->facts.st_mode) || follow(walk);
}

/* Makes `path` absolute. Returns false if the result is too long. */
static bool locate(const struct judge *judge, const char *path, char full[PATH_MAX])
{
	return snprintf(full, PATH_MAX, "%s%s%s", *path == '/' ? "" : judge->of->directory,
	                *path == '/' ? "" : "/", path) < PATH_MAX;
}

/* A path that this process cannot follow cannot be run by it either, so that is no finding. */
static void judge_path(struct judge *judge, const char *path)
{
	struct walk walk = {.done = ""};
	bool is_there = locate(judge, path, walk.rest);
	errno = ELOOP;
	while (is_there && walk.rest[strspn(walk.rest, "/")] != '\0')
		is_there = step(judge, &walk);
	if (is_there || judge->error.code != CODE_OK)
		return;
	if (errno == ELOOP)
		(void)error_set(&judge->error, CODE_DENIED,
		                "%s has too many links or is too long: name the file directly",
		                path);
	else if (errno == ENOENT && walk.is_open)
		(void)error_set(&judge->error, CODE_NOT_FOUND, "cannot run %s: %s", path,
		                strerror(ENOENT));
}

/* Returns whether `path` is a regular file that has one of the permissions in `mode`. */
static bool is_file(const struct judge *judge, const char *path, mode_t mode)
{
	char full[PATH_MAX];
	struct stat facts;
	return locate(judge, path, full) && stat(full, &facts) == 0 && S_ISREG(facts.st_mode) &&
	       (facts.st_mode & mode) != 0;
}

/* --- commands */

static void judge_words(struct judge *judge, const char *const *words);

/* Splits `text` at blanks, and drops quotation marks around words. */
static void split(char *text, const char *words[CONFIG_WORDS_MAX + 1])
{
	static const char blanks[] = " \t'\"";
	size_t count = 0;
	char *rest = NULL;
	for (const char *word = strtok_r(text, blanks, &rest);
	     word != NULL && count < CONFIG_WORDS_MAX; word = strtok_r(NULL, blanks, &rest))
		words[count++] = word;
	words[count] = NULL;
}

/* Judges the interpreter that a script names after "#!". */
static void judge_header(struct judge *judge, const char *path)
{
	const char *words[CONFIG_WORDS_MAX + 1];
	char full[PATH_MAX], header[HEADER_BYTES + 1] = "";
	const int fd = is_file(judge, path, ACCESSPERMS) && locate(judge, path, full)
	                   ? open(full, O_RDONLY | O_CLOEXEC | O_NONBLOCK | O_NOCTTY)
	                   : -1;
	if (fd < 0)
		return;
	const bool is_script = read(fd, header, HEADER_BYTES) > 2 && memcmp(header, "#!", 2) == 0;
	(void)close(fd);
	header[strcspn(header, "\n")] = '\0';
	if (!is_script)
		return;
	split(header + 2, words);
	judge_words(judge, words);
}

/* Finds the program that a word names, as execvp(3) would. Returns false if there is none. */
static bool find_program(const struct judge *judge, const char *name, char path[PATH_MAX])
{
	if (strchr(name, '/') != NULL)
		return locate(judge, name, path) && is_file(judge, path, 0111);
	for (const char *at = judge->of->search; *at != '\0'; at += *at == ':') {
		const size_t length = strcspn(at, ":");
		if (snprintf(path, PATH_MAX, "%.*s/%s", (int)length, at, name) < PATH_MAX &&
		    is_file(judge, path, 0111))
			return true;
		at += length;
	}
	return false;
}

/* Judges the first word that names a program, with the words after it. The words before it are
 * options, numbers or variables of a wrapper. */
static void judge_wrapped(struct judge *judge, const char *const *words)
{
	char path[PATH_MAX];
	while (*words != NULL && !find_program(judge, *words, path))
		words++;
	judge_words(judge, words);
}

static bool is_among(const char *word, const char *const *list)
{
	while (*list != NULL && strcmp(*list, word) != 0)
		list++;
	return *list != NULL;
}

/* Judges the commands in the text of `sh -c`, as far as they show without running a shell. */
static void judge_text(struct judge *judge, const char *text)
{
	static const char *const keywords[] = {"!",  "{",    "do",    "elif",  "else", "exec",
	                                       "if", "then", "until", "while", NULL};
	static const char *const readers[] = {".", "source", NULL};
	static const char separators[] = ";&|()`\n";
	char copy[CONFIG_COMMAND_BYTES], path[PATH_MAX], *rest = NULL;
	(void)snprintf(copy, sizeof copy, "%s", text);
	for (char *part = strtok_r(copy, separators, &rest); part != NULL;
	     part = strtok_r(NULL, separators, &rest)) {
		const char *words[CONFIG_WORDS_MAX + 1], *const *word = words;
		split(part, words);
		while (*word != NULL && (is_among(*word, keywords) || strchr(*word, '=') != NULL))
			word++;
		if (*word == NULL)
			continue;
		if (!is_among(*word, readers)) {
			if (find_program(judge, *word, path))
				judge_words(judge, word);
		} else if (word[1] != NULL && is_file(judge, word[1], ACCESSPERMS)) {
			judge_path(judge, word[1]);
		}
	}
}

/* Judges the script of an interpreter: the first argument that is neither an option nor the value
 * of one. With -c, -e or -m an interpreter has no script file, but a shell knows only -c. */
static void judge_script(struct judge *judge, const char *const *words, bool is_shell)
{
	bool may_be_value = false;
	for (; *words != NULL; words++) {
		const char *word = *words;
		if (*word != '-') {
			if (may_be_value && *word != '/' && !is_file(judge, word, ACCESSPERMS))
				continue;
			if (*word == '/' || is_file(judge, word, ACCESSPERMS))
				judge_path(judge, word);
			return;
		}
		may_be_value = true;
		if (word[1] == '-')
			continue;
		if (is_shell && strchr(word, 'c') != NULL && words[1] != NULL) {
			judge_text(judge, words[1]);
			return;
		}
		if (!is_shell && strchr("cem", word[strlen(word) - 1]) != NULL)
			return;
	}
}

static void judge_words(struct judge *judge, const char *const *words)
{
	static const char *const shells[] = {"ash", "bash", "dash", "ksh", "sh", "zsh", NULL};
	char found[PATH_MAX];
	if (*words == NULL || judge->depth == DEPTH_MAX)
		return;
	const char *path = find_program(judge, *words, found) ? found : *words;
	const char *name = strrchr(path, '/') != NULL ? strrchr(path, '/') + 1 : path;
	judge->depth++;
	judge_path(judge, path);
	judge_header(judge, path);
	if (is_among(name, shells) || interpreter_of(path) == INTERPRETER_READS)
		judge_script(judge, words + 1, is_among(name, shells));
	else if (interpreter_of(path) == INTERPRETER_STARTS)
		judge_wrapped(judge, words + 1);
	judge->depth--;
}

enum code exposure_check(const struct exposure *of, const struct command *command,
                         struct error *error)
{
	const char *words[CONFIG_WORDS_MAX + 1] = {NULL};
	struct judge judge = {.of = of};
	if (command->word_count == 0 || command->words[0] != '/' || stat("/", &judge.top) != 0)
		return CODE_OK;
	for (unsigned i = 0; i < command->word_count; i++)
		words[i] = command_word(command, i);
	judge_entry(&judge, "/", &judge.top);
	judge_words(&judge, words);
	if (judge.error.code != CODE_OK)
		*error = judge.error;
	return judge.error.code;
}
