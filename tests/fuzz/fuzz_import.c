/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Any bytes as the export of a Windows cluster.
 */
#include <stdint.h>
#include <string.h>

#include "tests/fuzz/imported.h"
#include "tools/import/wsfc/cluster.h"
#include "tools/import/wsfc/import.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	static struct import import;
	struct wsfc wsfc;
	memset(&import, 0, sizeof import);
	if (wsfc_read(data, size, &wsfc, NULL) != CODE_OK)
		return 0;
	if (import_wsfc(&import, &wsfc, NULL) == CODE_OK)
		imported_check(&import.sheet);
	wsfc_free(&wsfc);
	return 0;
}
