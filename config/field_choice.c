/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Choices: each is a list of words; what is none of them is told with the nearest.
 */
#include "config/field_choice.h"

#include <string.h>

#include "config/match.h"
#include "config/nearest.h"
#include "config/type.h"
#include "config/value.h"

enum { FENCE_NEVER, FENCE_ON_PROOF, FENCE_BEFORE_TAKEOVER, FENCE_CHOICES };

static const char *const fences_words[FENCE_CHOICES] = {"never", "on-proof", "before-takeover"};
static const char *const ready_words[] = {"running", "notify"};

/* Which of the words it is. */
static enum code choose(const char *text, const char *const words[], size_t count, uint8_t *choice,
                        struct error *error)
{
	for (uint8_t i = 0; i < count; i++) {
		if (strcmp(text, words[i]) == 0) {
			*choice = i;
			return CODE_OK;
		}
	}
	struct guess guess = guess_of(text);
	char sentence[GUESS_SENTENCE_BYTES];
	for (size_t i = 0; i < count; i++)
		guess_offer(&guess, words[i]);
	guess_sentence(&guess, sentence);
	return error_set(error, CODE_INVALID, "'%s' is unknown; %s", excerpt_of(text).text,
	                 sentence);
}

enum code take_timing(const struct field *field, void *at, const char *text, struct error *error)
{
	const char *const words[PRESETS] = {
	    preset_word(TIMING_LAN),
	    preset_word(TIMING_FAST),
	    preset_word(TIMING_ULTRA),
	    preset_word(TIMING_WAN),
	};
	(void)at;
	return choose(text, words, PRESETS, field->variant, error);
}

/* The three values it stands for are written instead. */
bool format_timing(const void *at, const struct config *config, struct text *out)
{
	(void)config;
	(void)at;
	(void)out;
	return false;
}

enum code take_type(const struct field *field, void *at, const char *text, struct error *error)
{
	const char *words[RESOURCE_TYPES];
	for (enum resource_type i = 0; i < RESOURCE_TYPES; i++)
		words[i] = type_word(i);
	enum code code = choose(text, words, RESOURCE_TYPES, field->variant, error);
	if (code == CODE_OK)
		*(enum resource_type *)at = (enum resource_type) * field->variant;
	return code;
}

bool format_type(const void *at, const struct config *config, struct text *out)
{
	(void)config;
	text_add(out, type_word(*(const enum resource_type *)at));
	return true;
}

enum code take_use(const struct field *field, void *at, const char *text, struct error *error)
{
	const char *const words[] = {use_word(USE_OFF), use_word(USE_AUTO), use_word(USE_REQUIRED)};
	uint8_t choice = 0;
	(void)field;
	enum code code = choose(text, words, sizeof words / sizeof *words, &choice, error);
	if (code == CODE_OK)
		*(enum config_use *)at = (enum config_use)choice;
	return code;
}

bool format_use(const void *at, const struct config *config, struct text *out)
{
	(void)config;
	text_add(out, use_word(*(const enum config_use *)at));
	return true;
}

static const char *const early_words[] = {
    [EARLY_AUTO] = "auto", [EARLY_YES] = "yes", [EARLY_NO] = "no"};

enum code take_early(const struct field *field, void *at, const char *text, struct error *error)
{
	uint8_t choice = 0;
	(void)field;
	enum code code =
	    choose(text, early_words, sizeof early_words / sizeof *early_words, &choice, error);
	if (code == CODE_OK)
		*(enum config_early *)at = (enum config_early)choice;
	return code;
}

bool format_early(const void *at, const struct config *config, struct text *out)
{
	(void)config;
	text_add(out, early_words[*(const enum config_early *)at]);
	return true;
}

enum code take_escalate(const struct field *field, void *at, const char *text, struct error *error)
{
	const char *const words[] = {escalate_word(ESCALATE_NONE), escalate_word(ESCALATE_REBOOT)};
	uint8_t choice = 0;
	(void)field;
	enum code code = choose(text, words, sizeof words / sizeof *words, &choice, error);
	if (code == CODE_OK)
		*(enum config_escalate *)at = (enum config_escalate)choice;
	return code;
}

bool format_escalate(const void *at, const struct config *config, struct text *out)
{
	(void)config;
	text_add(out, escalate_word(*(const enum config_escalate *)at));
	return true;
}

enum code take_witness_type(const struct field *field, void *at, const char *text,
                            struct error *error)
{
	const char *words[WITNESS_TYPES];
	for (unsigned i = 0; i < WITNESS_TYPES; i++)
		words[i] = witness_type_word((enum witness_type)i);
	enum code code = choose(text, words, WITNESS_TYPES, field->variant, error);
	if (code == CODE_OK)
		*(enum witness_type *)at = (enum witness_type) * field->variant;
	return code;
}

bool format_witness_type(const void *at, const struct config *config, struct text *out)
{
	(void)config;
	text_add(out, witness_type_word(*(const enum witness_type *)at));
	return true;
}

/* The second of two words stands for true. */
static enum code choose_second(const char *text, const char *const words[2], void *at,
                               struct error *error)
{
	uint8_t choice = 0;
	enum code code = choose(text, words, 2, &choice, error);
	if (code == CODE_OK)
		*(bool *)at = choice == 1;
	return code;
}

enum code take_fences(const struct field *field, void *at, const char *text, struct error *error)
{
	struct setup_role *role = at;
	uint8_t choice = FENCE_NEVER;
	(void)field;
	const enum code code = choose(text, fences_words, FENCE_CHOICES, &choice, error);
	if (code != CODE_OK)
		return code;
	role->fences = choice == FENCE_BEFORE_TAKEOVER;
	role->on_proof = choice == FENCE_ON_PROOF;
	return CODE_OK;
}

bool format_fences(const void *at, const struct config *config, struct text *out)
{
	const struct setup_role *role = at;
	const int otherwise = role->on_proof ? FENCE_ON_PROOF : FENCE_NEVER;
	(void)config;
	text_add(out, fences_words[role->fences ? FENCE_BEFORE_TAKEOVER : otherwise]);
	return true;
}

enum code take_holds(const struct field *field, void *at, const char *text, struct error *error)
{
	static const char *const words[] = {"release", "hold"};
	(void)field;
	return choose_second(text, words, at, error);
}

/* The default is not written, as other versions do not know the key. */
bool format_holds(const void *at, const struct config *config, struct text *out)
{
	(void)config;
	text_add(out, "hold");
	return *(const bool *)at;
}

enum code take_gated(const struct field *field, void *at, const char *text, struct error *error)
{
	static const char *const words[] = {"cluster", "gate"};
	(void)field;
	return choose_second(text, words, at, error);
}

/* Likewise. */
bool format_gated(const void *at, const struct config *config, struct text *out)
{
	(void)config;
	text_add(out, "gate");
	return *(const bool *)at;
}

enum code take_ready(const struct field *field, void *at, const char *text, struct error *error)
{
	(void)field;
	return choose_second(text, ready_words, at, error);
}

/* Nothing for the default, as versions that do not know the key have it: they must not take the
 * role for another one. */
bool format_ready(const void *at, const struct config *config, struct text *out)
{
	(void)config;
	if (*(const bool *)at)
		text_add(out, ready_words[1]);
	return *(const bool *)at;
}

enum code take_mac(const struct field *field, void *at, const char *text, struct error *error)
{
	static const char *const words[] = {"interface", "virtual"};
	(void)field;
	return choose_second(text, words, at, error);
}

static const char *const stray_words[] = {
    [STRAY_STOP] = "stop", [STRAY_REPORT] = "report", [STRAY_IGNORE] = "ignore"};

enum code take_stray(const struct field *field, void *at, const char *text, struct error *error)
{
	uint8_t choice = 0;
	(void)field;
	enum code code =
	    choose(text, stray_words, sizeof stray_words / sizeof *stray_words, &choice, error);
	if (code == CODE_OK)
		*(enum config_stray *)at = (enum config_stray)choice;
	return code;
}

bool format_stray(const void *at, const struct config *config, struct text *out)
{
	const enum config_stray stray = *(const enum config_stray *)at;
	(void)config;
	text_add(out, stray_words[stray]);
	return stray != STRAY_STOP;
}

static const char *const mismatch_words[] = {"warn", "not_ready"};

enum code take_mismatch(const struct field *field, void *at, const char *text, struct error *error)
{
	(void)field;
	return choose_second(text, mismatch_words, at, error);
}

bool format_mismatch(const void *at, const struct config *config, struct text *out)
{
	(void)config;
	text_add(out, mismatch_words[*(const bool *)at ? 1 : 0]);
	return true;
}

/* As for `ready`. */
bool format_mac(const void *at, const struct config *config, struct text *out)
{
	(void)config;
	text_add(out, "virtual");
	return *(const bool *)at;
}

static const char *const compare_words[COMPARES] = {
    [COMPARE_FINGERPRINT] = "fingerprint",
    [COMPARE_SUBJECT] = "subject",
    [COMPARE_ISSUER] = "issuer",
    [COMPARE_PUBLIC_KEY] = "public_key",
};

enum code take_compare(const struct field *field, void *at, const char *text, struct error *error)
{
	uint8_t choice = 0, *set = at;
	(void)field;
	const enum code code = choose(text, compare_words, COMPARES, &choice, error);
	if (code == CODE_OK && (*set >> choice & 1) != 0)
		return error_set(error, CODE_INVALID, "'%s' is listed twice", text);
	if (code == CODE_OK)
		*set |= (uint8_t)(1U << choice);
	return code;
}

bool format_compare(const void *at, const struct config *config, struct text *out)
{
	const uint8_t *set = at;
	const size_t start = out->length;
	(void)config;
	for (unsigned i = 0; i < COMPARES; i++)
		if ((*set >> i & 1) != 0)
			text_add_item(out, start, compare_words[i]);
	return *set != 0;
}
