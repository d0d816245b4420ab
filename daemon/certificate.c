/* SPDX-License-Identifier: Apache-2.0 */
/*
 * As much of X.509 as leads to the parts that are compared (RFC 5280, section 4.1):
 *
 *   Certificate SEQUENCE { tbsCertificate SEQUENCE { [0] version OPTIONAL, serialNumber,
 *     signature, issuer, validity SEQUENCE { notBefore, notAfter }, subject,
 *     subjectPublicKeyInfo, ..., [3] extensions OPTIONAL } ... }
 */
#include "daemon/certificate.h"

#include <sodium.h>
#include <stdbool.h>
#include <stdio.h>
#include <string.h>

#include "daemon/base/utc.h"
#include "proto/base/bytes.h"

enum {
	SEQUENCE = 0x30,
	VERSION = 0xa0,
	UTC_TIME = 0x17,         /* YYMMDDHHMMSSZ */
	GENERALIZED_TIME = 0x18, /* YYYYMMDDHHMMSSZ */
	EXTENSIONS = 0xa3,
	OCTET_STRING = 0x04,
	PUBLIC_HALF = 0xa1,
	ED25519_BYTES = 32, /* of a public key, and of a private one */
};

/* The next element: what it holds, and its tag. */
static struct reader take_element(struct reader *reader, uint8_t *tag)
{
	*tag = (uint8_t)reader_take(reader, 1);
	size_t length = (size_t)reader_take(reader, 1);
	if (length > 0x80 && length <= 0x83)
		length = (size_t)reader_take(reader, length - 0x80);
	else if (length >= 0x80)
		reader->truncated = true; /* no certificate is as long, or has no length */
	return reader_part(reader, length);
}

/* What a sequence holds; empty and truncated if there is none. */
static struct reader take_sequence(struct reader *reader)
{
	uint8_t tag;
	struct reader inside = take_element(reader, &tag);
	inside.truncated = inside.truncated || tag != SEQUENCE;
	return inside;
}

static bool read_time(struct reader *time, uint8_t tag, int64_t *ms)
{
	const size_t length = tag == UTC_TIME ? 13 : 15;
	char digits[16] = "", text[UTC_BYTES];
	char *at = digits;
	if (time->truncated || time->left != length || (tag != UTC_TIME && tag != GENERALIZED_TIME))
		return false;
	/* Years of two digits are those from 1950 to 2049. */
	if (tag == UTC_TIME) {
		memcpy(digits, time->bytes[0] >= '5' ? "19" : "20", 2);
		at += 2;
	}
	memcpy(at, time->bytes, length - 1);
	(void)snprintf(text, sizeof text, "%.4s-%.2s-%.2sT%.2s:%.2s:%.2s.000Z", digits, digits + 4,
	               digits + 6, digits + 8, digits + 10, digits + 12);
	return utc_parse(text, ms);
}

/* Extension SEQUENCE { extnID, critical BOOLEAN OPTIONAL, extnValue OCTET STRING }; the value of
 * subjectAltName is a SEQUENCE of names (RFC 5280, section 4.2.1.6). */
static void find_names(struct reader body, struct certificate *certificate)
{
	static const uint8_t subject_alt_name[] = {0x55, 0x1d, 0x11};
	uint8_t tag = 0;
	struct reader extensions = {0};

	while (body.left > 0 && tag != EXTENSIONS)
		extensions = take_element(&body, &tag);
	if (tag != EXTENSIONS)
		return;
	extensions = take_sequence(&extensions);
	while (extensions.left > 0) {
		struct reader extension = take_sequence(&extensions);
		const struct reader id = take_element(&extension, &tag);
		struct reader value = {0};

		while (extension.left > 0)
			value = take_element(&extension, &tag);
		if (id.left == sizeof subject_alt_name &&
		    memcmp(id.bytes, subject_alt_name, sizeof subject_alt_name) == 0)
			certificate->names = take_sequence(&value);
	}
}

static bool find_parts(struct certificate *certificate)
{
	struct reader all = certificate->whole;
	struct reader outside = take_sequence(&all);
	struct reader body = take_sequence(&outside);
	uint8_t tag;

	if (body.left > 0 && body.bytes[0] == VERSION)
		(void)take_element(&body, &tag);
	(void)take_element(&body, &tag); /* serial number */
	(void)take_element(&body, &tag); /* signature */
	certificate->issuer = take_sequence(&body);
	struct reader validity = take_sequence(&body);
	certificate->subject = take_sequence(&body);
	certificate->public_key = take_sequence(&body);
	(void)take_element(&validity, &tag);
	struct reader end = take_element(&validity, &tag);
	if (all.truncated || outside.truncated || body.truncated || validity.truncated ||
	    certificate->public_key.truncated || !read_time(&end, tag, &certificate->ends_ms))
		return false;
	find_names(body, certificate);
	return true;
}

/* The place of `mark` in the bytes; NULL: it is not there. */
static uint8_t *find(const uint8_t *bytes, size_t length, const void *mark, size_t size)
{
	for (size_t i = 0; size > 0 && i + size <= length; i++)
		if (memcmp(bytes + i, mark, size) == 0)
			return (uint8_t *)(uintptr_t)(bytes + i);
	return NULL;
}

/* The first text behind `begin`, in place: what comes out is shorter than what it is made of. */
static bool decode(uint8_t *text, size_t *length, const char *begin)
{
	static const char end[] = "-----END ";
	uint8_t *first = find(text, *length, begin, strlen(begin));

	if (first == NULL)
		return *length > 0 && text[0] == SEQUENCE;
	first += strlen(begin);
	const uint8_t *last = find(first, *length - (size_t)(first - text), end, sizeof end - 1);
	return last != NULL &&
	       sodium_base642bin(text, *length, (const char *)first, (size_t)(last - first),
	                         " \r\n\t", length, NULL, sodium_base64_VARIANT_ORIGINAL) == 0;
}

enum code certificate_read(uint8_t *text, size_t length, struct certificate *certificate,
                           struct error *error)
{
	const bool is_decoded = decode(text, &length, "-----BEGIN CERTIFICATE-----");

	*certificate = (struct certificate){.whole = {text, length, false}};
	if (!is_decoded || !find_parts(certificate))
		return error_set(error, CODE_INVALID, "there is no certificate in PEM form in it");
	return CODE_OK;
}

struct reader certificate_next(struct reader *part)
{
	const uint8_t *begin = part->bytes;
	uint8_t tag;

	if (part->left == 0)
		return (struct reader){0};
	const struct reader inside = take_element(part, &tag);
	return (struct reader){begin, (size_t)(inside.bytes - begin) + inside.left, false};
}

/* What a private key repeats of SubjectPublicKeyInfo SEQUENCE { algorithm, BIT STRING }: the point
 * of an elliptic curve (RFC 5915), or modulus and exponent of RSA (RFC 8017, appendix A.1). */
static struct reader repeated_part(struct reader public_key)
{
	uint8_t tag;

	(void)take_element(&public_key, &tag);
	struct reader bits = take_element(&public_key, &tag);
	(void)reader_take(&bits, 1); /* unused bits: 0 */
	if (bits.left > ED25519_BYTES && bits.bytes[0] == SEQUENCE)
		return take_sequence(&bits);
	return bits;
}

/* A key of Ed25519 is a seed, and has nothing of the public key (RFC 8410, section 7). */
static bool is_made_from(const struct reader *public_key, const uint8_t *key, size_t length)
{
	enum { SEED_AT = 16 };
	static const uint8_t before[] = {0x2b, 0x65, 0x70, 0x04, 0x22, 0x04, ED25519_BYTES};
	uint8_t public[crypto_sign_PUBLICKEYBYTES], secret[crypto_sign_SECRETKEYBYTES];

	if (public_key->left != ED25519_BYTES || length < SEED_AT + ED25519_BYTES ||
	    memcmp(key + SEED_AT - sizeof before, before, sizeof before) != 0)
		return false;
	(void)crypto_sign_seed_keypair(public, secret, key + SEED_AT);
	sodium_memzero(secret, sizeof secret);
	return memcmp(public, public_key->bytes, sizeof public) == 0;
}

/* The key of an elliptic curve is SEQUENCE { 1, OCTET STRING, [0] curve OPTIONAL, [1] public key
 * OPTIONAL } (RFC 5915), or that in an OCTET STRING of SEQUENCE { 0, algorithm, OCTET STRING }
 * (RFC 5958). Others have no OCTET STRING there. */
static bool lacks_public_half(const uint8_t *bytes, size_t length)
{
	struct reader whole = {bytes, length, false};
	struct reader key = take_sequence(&whole);
	uint8_t tag;

	(void)take_element(&key, &tag);
	struct reader part = take_element(&key, &tag);
	if (tag == SEQUENCE) {
		part = take_element(&key, &tag);
		key = take_sequence(&part);
		(void)take_element(&key, &tag);
		(void)take_element(&key, &tag);
	}
	if (tag != OCTET_STRING || key.truncated)
		return false;
	while (key.left > 0 && tag != PUBLIC_HALF)
		(void)take_element(&key, &tag);
	return tag != PUBLIC_HALF;
}

enum code certificate_check_key(const struct certificate *certificate, uint8_t *text, size_t length,
                                struct error *error)
{
	static const char encrypted[] = "ENCRYPTED";
	const struct reader part = repeated_part(certificate->public_key);

	if (find(text, length, encrypted, sizeof encrypted - 1) != NULL)
		return error_set(error, CODE_INVALID,
		                 "the private key is encrypted, so it cannot be compared with the "
		                 "certificate: leave private_key out, or write the key without its "
		                 "password: openssl pkey -in KEY -out NEW");
	if (!decode(text, &length, "PRIVATE KEY-----"))
		return error_set(error, CODE_INVALID, "there is no private key in PEM form in it");
	if (find(text, length, part.bytes, part.left) != NULL || is_made_from(&part, text, length))
		return CODE_OK;
	if (lacks_public_half(text, length))
		return error_set(error, CODE_INVALID,
		                 "the private key lacks its public half, so it cannot be compared "
		                 "with the certificate: write it anew with openssl ec -in KEY -out "
		                 "NEW");
	return error_set(error, CODE_INVALID, "the private key does not belong to the certificate");
}
