/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Records of what runs: any text gives one that can be used as it is, or none.
 */
#include <assert.h>
#include <string.h>

#include "config/value.h"
#include "daemon/resource/run_record.h"

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t length);

/* As everybody does who uses one. */
static size_t walk(const struct command *command)
{
	const char *word = command->words;
	for (uint8_t i = 0; i < command->word_count; i++)
		word += strlen(word) + 1;
	return (size_t)(word - command->words);
}

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t length)
{
	char text[RECORD_BYTES], name[NAME_BYTES];
	struct run_record leftover;
	if (length >= sizeof text)
		return 0;
	memcpy(text, bytes, length);
	text[length] = '\0';
	if (!run_record_decode(text, &leftover))
		return 0;
	assert(walk(&leftover.stop) <= sizeof leftover.stop.words);
	assert(walk(&leftover.status) <= sizeof leftover.status.words);
	assert(walk(&leftover.environment) <= sizeof leftover.environment.words);
	/* Names of files are made of them. */
	assert(value_identifier(leftover.resource, name, NULL) == CODE_OK);
	assert(value_identifier(leftover.role, name, NULL) == CODE_OK);
	return 0;
}
