/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A request to run a command in the local console: no words that pass override a refusal, name a
 * path, or choose a remote command.
 */
#include <assert.h>
#include <stdint.h>
#include <string.h>

#include "tools/web/words.h"

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t length);

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t length)
{
	static const char *const never[] = {"--force", "--accept",    "--config",
	                                    "--key",   "--state-dir", "--run-dir",
	                                    "--html",  "--without",   "--timeout"};
	struct words words;
	struct error error;

	if (words_read((const char *)bytes, length, &words, &error) != CODE_OK)
		return 0;
	assert(words.name_count >= 1 && words.name_count <= words.count &&
	       words.count <= WORDS_MAX);
	assert(strcmp(words.items[0], "force-quorum") != 0);
	for (unsigned i = 0; i < words.count; i++) {
		for (size_t k = 0; k < sizeof never / sizeof *never; k++)
			assert(strncmp(words.items[i], never[k], strlen(never[k])) != 0);
		if (strcmp(words.items[i], "--") == 0)
			assert(i + 5 == words.count && strcmp(words.items[i + 1], "ssh") == 0 &&
			       strcmp(words.items[i + 3], "BatchMode=yes") == 0);
	}
	return 0;
}
