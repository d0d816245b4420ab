/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Decodes PEM and digests the parts that the system's library finds. Both are done here, so that
 * Linux and Windows pick the same block of a file and compute the same digest.
 */
#include "daemon/io/certificate.h"

#include <sodium.h>
#include <stdlib.h>
#include <string.h>

#include "config/match.h"
#include "daemon/io/file.h"
#include "daemon/platform/x509.h"

/* A certificate or key file in memory. Both kinds may hold a secret, so it is wiped after use. */
struct pem {
	char text[CERTIFICATE_BYTES + 1];
	size_t length;
	struct der der; /* points into `text` */
};

static enum code pem_read(struct pem *pem, const char *path, struct error *error)
{
	const enum code code =
	    file_read(path, (uint8_t *)pem->text, CERTIFICATE_BYTES, &pem->length, error);

	return code == CODE_NOT_FOUND ? error_set(error, code, "the file %s does not exist", path)
	                              : code;
}

/* Decodes the first block after `begin` in place. A file without one is taken as DER. */
static void pem_decode(struct pem *pem, const char *begin)
{
	const char *first = strstr(pem->text, begin);
	const char *last = first != NULL ? strstr(first += strlen(begin), "-----END ") : NULL;

	pem->der = (struct der){(const uint8_t *)pem->text, pem->length};
	if (last != NULL && sodium_base642bin((uint8_t *)pem->text, pem->length, first,
	                                      (size_t)(last - first), " \r\n\t", &pem->der.length,
	                                      NULL, sodium_base64_VARIANT_ORIGINAL) != 0)
		pem->der.length = 0;
}

static void pem_free(struct pem *pem)
{
	if (pem != NULL)
		sodium_memzero(pem, sizeof *pem);
	free(pem);
}

static void digest_of(const void *bytes, size_t length, uint8_t out[CERTIFICATE_DIGEST_BYTES])
{
	(void)crypto_generichash(out, CERTIFICATE_DIGEST_BYTES, bytes, length, NULL, 0);
}

/* A part that is not compared stays zero, so no two sets of parts have the same digests. */
struct digests {
	uint8_t compare;
	uint8_t of[CERTIFICATE_PARTS][CERTIFICATE_DIGEST_BYTES];
};

/* Digests one part of a certificate. Alternative names are combined by XOR, because certificate
 * authorities change their order. */
static void digest_part(void *context, enum certificate_part part, struct der der)
{
	static const enum match_part selected_by[CERTIFICATE_PARTS] = {
	    [CERTIFICATE_SUBJECT] = COMPARE_SUBJECT,
	    [CERTIFICATE_ALT_NAME] = COMPARE_SUBJECT,
	    [CERTIFICATE_ISSUER] = COMPARE_ISSUER,
	    [CERTIFICATE_PUBLIC_KEY] = COMPARE_PUBLIC_KEY,
	};
	struct digests *digests = context;
	uint8_t digest[CERTIFICATE_DIGEST_BYTES];

	if ((digests->compare >> selected_by[part] & 1) == 0)
		return;
	digest_of(der.bytes, der.length, digest);
	for (size_t i = 0; i < sizeof digest; i++)
		digests->of[part][i] ^= digest[i];
}

static enum code load(struct pem *pem, const char *path, struct error *error)
{
	const char *place = match_in_store(path);

	if (place != NULL) {
		pem->der.bytes = (const uint8_t *)pem->text;
		return platform_certificate_find(place, (uint8_t *)pem->text, CERTIFICATE_BYTES,
		                                 &pem->der.length, error) == CODE_OK
		           ? CODE_OK
		           : error_wrap(error, "%s", path);
	}
	const enum code code = pem_read(pem, path, error);
	if (code == CODE_OK)
		pem_decode(pem, "-----BEGIN CERTIFICATE-----");
	return code;
}

static enum code read_into(struct pem *pem, const char *path, uint8_t compare,
                           struct certificate *certificate, struct error *error)
{
	struct digests digests = {.compare = compare};
	enum code code = load(pem, path, error);

	if (code != CODE_OK)
		return code;
	code = platform_certificate_read(pem->der, digest_part, &digests, &certificate->ends_ms,
	                                 error);
	if (code == CODE_INVALID)
		return error_set(error, code, "%s: no certificate in PEM or DER form", path);
	if (compare == 0 || (compare >> COMPARE_FINGERPRINT & 1) != 0)
		digest_of(pem->der.bytes, pem->der.length, certificate->digest);
	else
		digest_of(digests.of, sizeof digests.of, certificate->digest);
	return code;
}

enum code certificate_read(const char *path, uint8_t compare, struct certificate *certificate,
                           struct error *error)
{
	struct pem *pem = calloc(1, sizeof *pem);
	const enum code code = pem == NULL ? error_set(error, CODE_SYSTEM, "out of memory")
	                                   : read_into(pem, path, compare, certificate, error);

	pem_free(pem);
	return code;
}

static enum code check_key(struct der certificate, struct pem *key, const char *path,
                           struct error *error)
{
	enum code code = pem_read(key, path, error);

	if (code != CODE_OK)
		return code;
	if (strstr(key->text, "ENCRYPTED") != NULL)
		return error_set(error, CODE_INVALID,
		                 "%s: the private key is encrypted and cannot be checked: leave "
		                 "private_key out, or remove the password: openssl pkey -in KEY "
		                 "-out NEW",
		                 path);
	pem_decode(key, "PRIVATE KEY-----");
	code = platform_certificate_check_key(certificate, key->der, error);
	if (code == CODE_INVALID)
		return error_set(error, code, "%s: no private key in PEM or DER form", path);
	if (code == CODE_DENIED)
		return error_set(error, CODE_INVALID,
		                 "%s: the private key does not belong to the certificate", path);
	return code == CODE_OK ? code : error_wrap(error, "%s", path);
}

enum code certificate_check_key(const char *path, const char *key_path, struct error *error)
{
	struct pem *pem = calloc(1, sizeof *pem), *key = calloc(1, sizeof *key);
	struct certificate certificate;
	enum code code = pem == NULL || key == NULL ? error_set(error, CODE_SYSTEM, "out of memory")
	                                            : read_into(pem, path, 0, &certificate, error);

	if (code == CODE_OK)
		code = check_key(pem->der, key, key_path, error);
	pem_free(pem);
	pem_free(key);
	return code;
}
