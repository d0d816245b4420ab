/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Recognizes secrets by their names, their places and their looks. Tables hold the knowledge.
 */
#include "config/secret.h"

#include <string.h>

enum {
	NAME_LETTERS_MAX = 96,
	/* A token has at least this length, and changes this often between digits and letters. */
	TOKEN_MIN = 16,
	TOKEN_CHANGES_MIN = 5,
	PASSWORD_MIN = 6, /* the length from which letters and digits look like a password */
};

struct part {
	const char *at;
	size_t length;
};

static struct part part_until(const char *at, const char *ends)
{
	return (struct part){at, strcspn(at, ends)};
}

static struct part part_after(struct part part, size_t skipped)
{
	return (struct part){part.at + skipped, part.length - skipped};
}

static bool part_has(struct part part, char c)
{
	return memchr(part.at, c, part.length) != NULL;
}

static bool is_digit(char c)
{
	return c >= '0' && c <= '9';
}

static bool is_capital(char c)
{
	return c >= 'A' && c <= 'Z';
}

static bool is_letter(char c)
{
	return is_capital(c) || (c >= 'a' && c <= 'z');
}

static char small(char c)
{
	return is_capital(c) ? (char)(c - 'A' + 'a') : c;
}

/* Returns whether the part begins with `length` characters of `word`, in either case. */
static bool begins_with(struct part part, const char *word, size_t length)
{
	size_t same = 0;
	while (same < length && same < part.length && small(part.at[same]) == word[same])
		same++;
	return same == length;
}

enum place { WHOLE, BEGINNING, END };

/* Returns whether one of the blank-separated words of `list` is at that place of the part. */
static bool is_listed(struct part part, enum place place, const char *list)
{
	while (*list != '\0') {
		const size_t length = strcspn(list, " ");
		if ((place == WHOLE ? length == part.length : length <= part.length) &&
		    begins_with(part_after(part, place == END ? part.length - length : 0), list,
		                length))
			return true;
		list += length + (list[length] == ' ');
	}
	return false;
}

static struct part without_quotes(struct part part)
{
	const bool is_quoted = part.length >= 2 && (*part.at == '"' || *part.at == '\'') &&
	                       part.at[part.length - 1] == *part.at;
	return is_quoted ? (struct part){part.at + 1, part.length - 2} : part;
}

static void report(struct secret_finder finder, struct part secret)
{
	if (secret.length > 0)
		finder.found(finder.context, secret.at, secret.length);
}

/* --- the looks of a value */

static bool has_digit_and_letter(struct part part)
{
	bool has_digit = false, has_letter = false;
	for (size_t i = 0; i < part.length; i++) {
		has_digit |= is_digit(part.at[i]);
		has_letter |= is_letter(part.at[i]);
	}
	return has_digit && has_letter;
}

/* Returns true for random characters, and false for words and version numbers. */
static bool is_token(struct part part)
{
	unsigned changes = 0;
	for (size_t i = 1; i < part.length; i++) {
		const char before = part.at[i - 1], now = part.at[i];
		changes += (is_digit(before) && is_letter(now)) ||
		           (is_letter(before) && is_digit(now)) ||
		           (is_letter(before) && !is_capital(before) && is_capital(now));
	}
	return part.length >= TOKEN_MIN && changes >= TOKEN_CHANGES_MIN &&
	       has_digit_and_letter(part);
}

/* Returns true for a value that only says where a secret is, or whether one is used. */
static bool is_reference(struct part value)
{
	const bool is_path =
	    value.length > 3 && ((value.at[0] == '/' && part_has(part_after(value, 1), '/')) ||
	                         (value.at[1] == ':' && strchr("/\\", value.at[2]) != NULL));
	const bool is_variable =
	    value.length > 1 && value.at[0] == '$' &&
	    (is_capital(value.at[1]) || strchr("{(", value.at[1]) != NULL || value.length == 2);
	return is_path || is_variable ||
	       is_listed(value, BEGINNING, "file: env: fd: @/ ./ ../ ~/ ` *** <") ||
	       is_listed(value, WHOLE,
	                 "yes no true false on off none null auto 0 1 - stdin prompt required "
	                 "enabled disabled");
}

/* --- names */

/* Writes the words of a name in lower case, with one blank between them: "--dbPass_file" gives "db
 * pass file". */
static struct part split_name(struct part name, char out[2 * NAME_LETTERS_MAX])
{
	size_t length = 0;
	if (name.length > NAME_LETTERS_MAX)
		name = part_after(name, name.length - NAME_LETTERS_MAX);
	for (size_t i = 0; i < name.length; i++) {
		if (!is_letter(name.at[i]))
			continue;
		if (length > 0 && (!is_letter(name.at[i - 1]) ||
		                   (is_capital(name.at[i]) && !is_capital(name.at[i - 1]))))
			out[length++] = ' ';
		out[length++] = small(name.at[i]);
	}
	return (struct part){out, length};
}

/* Removes the last word from a split name, and returns it. */
static struct part take_last_word(struct part *words)
{
	size_t begin = words->length;
	while (begin > 0 && words->at[begin - 1] != ' ')
		begin--;
	const struct part word = part_after(*words, begin);
	words->length = begin > 0 ? begin - 1 : 0;
	return word;
}

static bool is_word_for_secret(struct part word)
{
	return is_listed(word, END,
	                 "password passwd passphrase secret token apikey accesskey secretkey "
	                 "authkey credential credentials masterauth pwd") ||
	       (is_listed(word, END, "pass") && !is_listed(word, END, "bypass compass")) ||
	       is_listed(word, WHOLE, "pw pin psk community cookie passcode authorization");
}

/* The last word of a name says what the value is: "db_password" is a password, "password_file" is a
 * file, and "--no-password" is a switch. */
static bool is_secret(struct part name, struct part value)
{
	char letters[2 * NAME_LETTERS_MAX];
	struct part words = split_name(name, letters);
	struct part last = take_last_word(&words);
	if (value.length == 0 || is_reference(value) ||
	    (name.length == 3 && memcmp(name.at, "PWD", 3) == 0))
		return false;
	if (is_listed(last, WHOLE, "value string text hash base"))
		last = take_last_word(&words);
	const struct part before = take_last_word(&words);
	if (is_listed(before, WHOLE, "no ask skip use with without require show proxy") &&
	    !is_listed(last, WHOLE, "password"))
		return false;
	if (is_listed(before, WHOLE, "no ask skip without"))
		return false;
	if (is_listed(last, WHOLE, "key"))
		return is_token(value) ||
		       is_listed(before, WHOLE,
		                 "api access secret auth private master encryption license shared "
		                 "account app admin signing digest");
	if (is_listed(last, WHOLE, "auth"))
		return !is_listed(value, WHOLE,
		                  "basic digest md5 password peer ident trust scram-sha-256 ldap "
		                  "pam gssapi kerberos ntlm negotiate plain login token");
	return is_word_for_secret(last) ||
	       (is_token(value) && (is_word_for_secret(before) || is_listed(last, WHOLE, "sig")));
}

/* --- URLs */

static void find_in_user(struct part user, struct secret_finder finder)
{
	const char *colon = memchr(user.at, ':', user.length);
	const struct part password =
	    part_after(user, colon != NULL ? (size_t)(colon - user.at) + 1 : user.length);
	if (password.length > 0 && !is_reference(password))
		report(finder, password);
	else if (is_token(user))
		report(finder, user);
}

/* Whoever knows the path of a webhook may post to it. */
static void find_in_path(struct part path, bool is_hook, struct secret_finder finder)
{
	while (path.length > 1) {
		path = part_after(path, 1);
		const char *slash = memchr(path.at, '/', path.length);
		const struct part step = {path.at,
		                          slash != NULL ? (size_t)(slash - path.at) : path.length};
		if (is_hook && !is_listed(step, WHOLE, "services") && !is_reference(step)) {
			report(finder, path);
			is_hook = false;
		}
		if (is_token(step))
			report(finder, step);
		is_hook |= is_listed(step, WHOLE, "hooks webhook webhooks webhookb2");
		path = part_after(path, step.length);
	}
}

static void find_in_query(struct part query, struct secret_finder finder)
{
	while (query.length > 1) {
		query = part_after(query, 1);
		struct part item = part_until(query.at, "&#");
		item.length = item.length < query.length ? item.length : query.length;
		const char *sign = memchr(item.at, '=', item.length);
		const struct part name = {item.at, sign != NULL ? (size_t)(sign - item.at) : 0};
		const struct part value = part_after(item, name.length + (sign != NULL));
		if (is_token(value) || is_secret(name, value) ||
		    (is_listed(name, WHOLE, "key sig signature code") && !is_reference(value)))
			report(finder, value);
		query = part_after(query, item.length);
	}
}

/* `rest` is what follows the "://" of a URL. */
static void find_in_url(const char *rest, struct secret_finder finder)
{
	struct part host = part_until(rest, "/?# \t'\"<>");
	const struct part path = part_until(host.at + host.length, "?# \t'\"<>");
	for (size_t i = host.length; i > 0; i--)
		if (host.at[i - 1] == '@') {
			find_in_user((struct part){host.at, i - 1}, finder);
			host = part_after(host, i);
			break;
		}
	find_in_path(path, is_listed(host, BEGINNING, "hooks."), finder);
	if (strchr("?#", path.at[path.length]) != NULL)
		find_in_query(part_until(path.at + path.length, " \t'\"<>"), finder);
}

/* --- text */

/* Returns the name that ends before `end`. */
static struct part name_before(const char *text, const char *end)
{
	const char *begin = end;
	while (begin > text && end - begin < NAME_LETTERS_MAX &&
	       (is_letter(begin[-1]) || is_digit(begin[-1]) || strchr("_-.", begin[-1]) != NULL))
		begin--;
	return (struct part){begin, (size_t)(end - begin)};
}

/* Returns the word at `at`, without its quotes. */
static struct part word_at(const char *at, const char *ends)
{
	const char quote[] = {*at, '\0'};
	return *at == '\'' || *at == '"' ? part_until(at + 1, quote) : part_until(at, ends);
}

/* A colon after "password" is common in prose, so only headers count, whose names have dashes. */
static void find_in_header(struct part name, const char *rest, struct secret_finder finder)
{
	struct part value = part_until(rest + strspn(rest, " "), " \t'\"");
	const bool has_scheme = is_listed(value, WHOLE, "bearer basic token apikey");
	if (has_scheme)
		value = part_until(value.at + value.length + strspn(value.at + value.length, " "),
		                   " \t'\"");
	if ((has_scheme || is_token(value) || is_listed(name, BEGINNING, "x- private-")) &&
	    is_secret(name, value))
		report(finder, value);
}

void secrets_in_text(const char *text, struct secret_finder finder)
{
	for (const char *at = strpbrk(text, "=:"); at != NULL; at = strpbrk(at + 1, "=:")) {
		const struct part name = name_before(text, at);
		const bool is_in_query = name.at > text && strchr("?&", name.at[-1]) != NULL;
		if (name.length == 0)
			continue;
		if (strncmp(at, "://", 3) == 0) {
			find_in_url(at + 3, finder);
		} else if (*at == ':') {
			find_in_header(name, at + 1, finder);
		} else {
			/* A quote right after the sign may be the end of a quotation. */
			const bool is_closed = name.at > text && name.at[-1] == at[1];
			const struct part value =
			    word_at(at + 1, is_in_query ? " \t'\"&#" : " \t'\";");
			if (!is_closed && is_secret(name, value))
				report(finder, value);
		}
	}
}

/* --- commands */

/* The options that take a password without saying so in their names. */
static const struct program {
	const char *names; /* how the name of the program begins */
	const char *options;
	char separator; /* the password follows this character in the value; 0: it is the value */
} programs[] = {
    {"redis-cli valkey-cli keydb-cli", "-a", 0},
    {"ipmitool", "-P -k", 0},
    {"sshpass mongo fence_ ipmipower ipmi-", "-p", 0},
    {"ldap", "-w", 0},
    {"sqlcmd mosquitto_", "-P", 0},
    {"snmp", "-c -A -X", 0},
    {"curl", "-u -U --user --proxy-user", ':'},
    {"etcdctl", "--user", ':'},
    {"nsupdate", "-y", ':'},
    {"smbclient rpcclient", "-U --user", '%'},
    /* The value has to be attached: a word that follows a bare -p is a database. */
    {"mysql mariadb", "-p", ' '},
};

struct reading {
	struct secret_finder finder;
	const struct program *program; /* the last known program, or NULL */
	struct part before;            /* the previous word */
};

static const struct program *find_program(struct part word)
{
	size_t begin = word.length;
	while (begin > 0 && strchr("/\\", word.at[begin - 1]) == NULL)
		begin--;
	const struct part name = part_after(word, begin);
	/* A file or a unit is often named after its program. */
	if (part_has(name, '.') && !is_listed(name, END, ".exe"))
		return NULL;
	for (size_t i = 0; i < sizeof programs / sizeof *programs; i++)
		if (is_listed(name, BEGINNING, programs[i].names))
			return &programs[i];
	return NULL;
}

/* Returns the value of `option` if the word has it, or else nothing. */
static struct part value_of_option(const struct reading *reading, struct part option,
                                   struct part word)
{
	const bool is_long = option.at[1] == '-';
	if (reading->program->separator != ' ' && reading->before.length == option.length &&
	    memcmp(reading->before.at, option.at, option.length) == 0)
		return word;
	if (word.length > option.length && memcmp(word.at, option.at, option.length) == 0 &&
	    (!is_long || word.at[option.length] == '='))
		return part_after(word, option.length + is_long);
	return (struct part){word.at, 0};
}

static void find_in_known_option(const struct reading *reading, struct part word)
{
	const char separator = reading->program->separator;
	for (const char *list = reading->program->options; *list != '\0';) {
		const struct part option = part_until(list, " ");
		struct part value = without_quotes(value_of_option(reading, option, word));
		if (separator != '\0' && separator != ' ') {
			const char *at = memchr(value.at, separator, value.length);
			value = part_after(value,
			                   at != NULL ? (size_t)(at - value.at) + 1 : value.length);
		}
		if (!is_reference(value))
			report(reading->finder, value);
		list += option.length + (list[option.length] == ' ');
	}
}

/* Scripts pass the -pPASSWORD of a database client on, so it counts for every program if it does
 * not look like a port, a path or a long option. */
static bool is_attached_password(struct part word)
{
	if (word.length < 2 + PASSWORD_MIN || memcmp(word.at, "-p", 2) != 0)
		return false;
	const struct part value = without_quotes(part_after(word, 2));
	return has_digit_and_letter(value) && !part_has(value, '/') && !part_has(value, '=') &&
	       !part_has(value, ':') && !is_reference(value);
}

static void read_word(struct reading *reading, struct part word)
{
	const struct part before = reading->before;
	const bool is_option = word.length > 1 && *word.at == '-';
	const char *sign = memchr(word.at, '=', word.length);
	if (is_option && sign != NULL) {
		const struct part name = {word.at, (size_t)(sign - word.at)};
		if (is_secret(name, part_after(word, name.length + 1)))
			report(reading->finder, part_after(word, name.length + 1));
	} else if (is_attached_password(word)) {
		report(reading->finder, without_quotes(part_after(word, 2)));
	} else if (!is_option && before.length > 1 && *before.at == '-' && !part_has(before, '=') &&
	           is_secret(before, word)) {
		report(reading->finder, word);
	}
	if (reading->program != NULL)
		find_in_known_option(reading, word);
	const struct program *program = is_option ? NULL : find_program(word);
	if (program != NULL && (before.length == 0 || *before.at != '-' || *word.at == '/'))
		reading->program = program;
	reading->before = word;
}

/* Reads text as a shell would, as far as that takes no more than blanks and quotes. */
static void read_script(const char *text, struct secret_finder finder)
{
	struct reading reading = {.finder = finder, .before = {text, 0}};
	secrets_in_text(text, finder);
	while (*text != '\0') {
		if (strchr(";|&", *text) != NULL)
			reading = (struct reading){.finder = finder, .before = {text, 0}};
		if (strchr(" \t;|&", *text) != NULL) {
			text++;
			continue;
		}
		struct part word = word_at(text, " \t;|");
		text = word.at + word.length + (word.at != text && word.at[word.length] != '\0');
		/* An option's value may have quotes of its own, which secrets_in_text has read. */
		if (part_has(word, '=') && (part_has(word, '\'') || part_has(word, '"')))
			word.length = 0;
		read_word(&reading, word);
	}
}

void secrets_in_command(const struct command *command, struct secret_finder finder)
{
	struct reading reading = {.finder = finder, .before = {command->words, 0}};
	const char *word = command->words;
	for (uint8_t i = 0; i < command->word_count; i++, word += strlen(word) + 1) {
		read_word(&reading, part_until(word, ""));
		if (strpbrk(word, " \t") != NULL)
			read_script(word, finder);
		else
			secrets_in_text(word, finder);
	}
}

static void note(void *context, const char *secret, size_t length)
{
	(void)secret, (void)length;
	*(bool *)context = true;
}

bool secret_is_in_command(const struct command *command)
{
	bool is_found = false;
	secrets_in_command(command, (struct secret_finder){note, &is_found});
	return is_found;
}

void secrets_in_value(const char *name, size_t name_length, const char *value,
                      struct secret_finder finder)
{
	if (is_secret((struct part){name, name_length}, part_until(value, "")))
		report(finder, part_until(value, ""));
	else
		read_script(value, finder);
}
