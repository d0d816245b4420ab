/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What a program says of itself by sd_notify(3): whatever it is, what people see is one plain line.
 */
#include <assert.h>
#include <string.h>

#include "config/text.h"
#include "daemon/platform/child.h"
#include "daemon/resource/kinds/sd_notify.h"

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t length);

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t length)
{
	char message[READINESS_BYTES + 1] = "", text[DETAIL_BYTES], again[DETAIL_BYTES];
	struct sd_notify_state says = {.phase = SD_NOTIFY_NOTHING};
	memcpy(message, bytes, length < READINESS_BYTES ? length : READINESS_BYTES);
	sd_notify_parse(&says, message);
	sd_notify_describe(&says, text);
	memcpy(again, text, sizeof again);
	plain_make(again);
	assert(strcmp(again, text) == 0);
	return 0;
}
