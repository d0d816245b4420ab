/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Any bytes as the files of keepalived of two hosts, with a zero between them.
 */
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include "daemon/tools/import/keepalived/import.h"
#include "daemon/tools/import/keepalived/parser.h"
#include "tests/fuzz/imported.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	static struct keepalived import;
	if (size >= KEEPALIVED_BYTES)
		return 0;
	char *text = calloc(1, size + 2);
	if (text == NULL)
		abort();
	memcpy(text, data, size);
	const char *other = text + strlen(text) + 1;
	const struct keepalived_source sources[] = {{"one", "", text}, {"other", "", other}};
	memset(&import, 0, sizeof import);
	if (keepalived_import(&import, sources, *other != '\0' ? 2 : 1, NULL) == CODE_OK)
		imported_check(&import.sheet);
	keepalived_free(&import);
	free(text);
	return 0;
}
