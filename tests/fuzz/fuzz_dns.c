/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Any bytes as what dig and nsupdate print: what is read of them is text within its bounds, and an
 * answer that leads to the target holds the target and nothing else.
 */
#include <assert.h>
#include <stdint.h>
#include <string.h>

#include "daemon/resource/kinds/dns_records.h"

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t length);

static const char NAME[] = "db.example.org";

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t length)
{
	static char text[16 * 1024];
	struct dns_records wanted;
	struct dns_answer answer;
	char shown[DNS_TEXT_BYTES], why[DNS_WHY_BYTES];
	if (length >= sizeof text)
		return 0;
	memcpy(text, bytes, length);
	text[length] = '\0';
	dns_answer_read(text, NAME, &answer);
	for (unsigned i = 0; i < answer.records.count && i < DNS_RECORDS_MAX; i++)
		assert(memchr(answer.records.records[i], '\0', DNS_RECORD_BYTES) != NULL);
	dns_records_text(&answer.records, shown);
	assert(strlen(shown) < sizeof shown);
	dns_records_wanted("10.0.0.100", &wanted);
	assert(!dns_records_equal(&answer.records, &wanted) || strcmp(shown, "A 10.0.0.100") == 0);
	assert(memchr(answer.bad_key, '\0', sizeof answer.bad_key) != NULL);
	dns_update_explain(text, why);
	assert(memchr(why, '\0', sizeof why) != NULL && why[0] != '\0');
	return 0;
}
