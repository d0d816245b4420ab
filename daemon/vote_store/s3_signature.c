/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Signature Version 4. The Host header is among the results, so that the store sees exactly what
 * was signed, however the HTTP client would have spelled it.
 */
#include "daemon/vote_store/s3_signature.h"

#include <sodium.h>
#include <stdio.h>
#include <string.h>

#include "config/text.h"
#include "daemon/base/utc.h"

enum {
	HASH_BYTES = crypto_hash_sha256_BYTES,
	BLOCK_BYTES = 64, /* the block size of SHA-256 */
	HEX_BYTES = 2 * HASH_BYTES + 1,
	TEXT_BYTES = 2048, /* holds a URL of which every character is encoded */
	DATE_LENGTH = 8,
};

static const char algorithm[] = "AWS4-HMAC-SHA256";
static const char signed_names[] = "host;x-amz-content-sha256;x-amz-date";

static void hash_to_hex(const char *bytes, size_t length, char hex[HEX_BYTES])
{
	uint8_t hash[HASH_BYTES];

	(void)crypto_hash_sha256(hash, (const uint8_t *)bytes, length);
	(void)sodium_bin2hex(hex, HEX_BYTES, hash, sizeof hash);
}

static void hash_with_key(const uint8_t key[BLOCK_BYTES], uint8_t pad, const void *bytes,
                          size_t length, uint8_t out[HASH_BYTES])
{
	crypto_hash_sha256_state state;
	uint8_t padded[BLOCK_BYTES];

	for (size_t i = 0; i < BLOCK_BYTES; i++)
		padded[i] = key[i] ^ pad;
	(void)crypto_hash_sha256_init(&state);
	(void)crypto_hash_sha256_update(&state, padded, sizeof padded);
	(void)crypto_hash_sha256_update(&state, bytes, length);
	(void)crypto_hash_sha256_final(&state, out);
	sodium_memzero(padded, sizeof padded);
}

/* HMAC-SHA-256 (RFC 2104), which the bundled part of libsodium lacks. `out` may be the key. */
static void hmac(const void *key, size_t key_length, const char *text, uint8_t out[HASH_BYTES])
{
	uint8_t block[BLOCK_BYTES] = {0};

	if (key_length > BLOCK_BYTES)
		(void)crypto_hash_sha256(block, key, key_length);
	else
		memcpy(block, key, key_length);
	hash_with_key(block, 0x36, text, strlen(text), out);
	hash_with_key(block, 0x5c, out, HASH_BYTES, out);
	sodium_memzero(block, sizeof block);
}

/* Formats the time like "20261220T143502Z". */
static void format_stamp(int64_t now_ms, char stamp[UTC_BYTES])
{
	char utc[UTC_BYTES];
	size_t length = 0;

	utc_format(now_ms, utc);
	for (const char *at = utc; *at != '.'; at++)
		if (*at != '-' && *at != ':')
			stamp[length++] = *at;
	memcpy(stamp + length, "Z", sizeof "Z");
}

static void append_encoded_path(char *text, size_t size, const char *path)
{
	for (; *path != '\0'; path++) {
		if (strchr(":[]", *path) != NULL)
			text_append(text, size, "%%%02X", (unsigned)*path);
		else
			text_append(text, size, "%c", *path);
	}
}

static void sign_text(const struct s3_signer *signer, const char *date, const char *text,
                      char hex[HEX_BYTES])
{
	const char *const steps[] = {signer->region, "s3", "aws4_request", text};
	char secret[TEXT_BYTES];
	uint8_t key[HASH_BYTES];

	(void)snprintf(secret, sizeof secret, "AWS4%s", signer->secret);
	hmac(secret, strlen(secret), date, key);
	sodium_memzero(secret, sizeof secret);
	for (size_t i = 0; i < sizeof steps / sizeof *steps; i++)
		hmac(key, sizeof key, steps[i], key);
	(void)sodium_bin2hex(hex, HEX_BYTES, key, sizeof key);
}

void s3_sign(const struct s3_signer *signer, const struct http_request *request, int64_t now_ms,
             struct s3_signature *signature)
{
	const char *host = strstr(request->url, "://") + strlen("://");
	const int host_length = (int)strcspn(host, "/");
	char stamp[UTC_BYTES], date[DATE_LENGTH + 1] = "", scope[S3_HEADER_BYTES / 4];
	char content[HEX_BYTES], hex[HEX_BYTES], text[TEXT_BYTES];

	format_stamp(now_ms, stamp);
	memcpy(date, stamp, DATE_LENGTH);
	(void)snprintf(scope, sizeof scope, "%s/%s/s3/aws4_request", date, signer->region);
	hash_to_hex(request->body != NULL ? request->body : "", request->length, content);

	(void)snprintf(text, sizeof text, "%s\n", request->method);
	append_encoded_path(text, sizeof text, host + host_length);
	text_append(text, sizeof text,
	            "\n\nhost:%.*s\nx-amz-content-sha256:%s\nx-amz-date:%s\n\n%s\n%s", host_length,
	            host, content, stamp, signed_names, content);
	hash_to_hex(text, strlen(text), hex);
	(void)snprintf(text, sizeof text, "%s\n%s\n%s\n%s", algorithm, stamp, scope, hex);
	sign_text(signer, date, text, hex);

	(void)snprintf(signature->headers[0], S3_HEADER_BYTES, "Host: %.*s", host_length, host);
	(void)snprintf(signature->headers[1], S3_HEADER_BYTES, "x-amz-content-sha256: %s", content);
	(void)snprintf(signature->headers[2], S3_HEADER_BYTES, "x-amz-date: %s", stamp);
	(void)snprintf(signature->headers[3], S3_HEADER_BYTES,
	               "Authorization: %s Credential=%s/%s, SignedHeaders=%s, Signature=%s",
	               algorithm, signer->access_key, scope, signed_names, hex);
}
