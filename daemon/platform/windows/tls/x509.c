/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Reads certificates with crypt32, and finds them in the computer's certificate stores.
 */
#include "daemon/platform/x509.h"

#include "daemon/platform/windows/tls/private_key.h"

#include <sodium.h>
#include <string.h>

#include "daemon/platform/windows/system.h"

/* The caller calls close_certificate after CODE_OK. */
static enum code open_certificate(struct crypt32 *lib, struct der der,
                                  const CERT_CONTEXT **certificate, struct error *error)
{
	const enum code code = crypt32_load(lib, error);

	if (code != CODE_OK)
		return code;
	*certificate = lib->create(X509_ASN_ENCODING, der.bytes, (DWORD)der.length);
	if (*certificate != NULL)
		return CODE_OK;
	crypt32_note_failure(lib);
	return crypt32_conclude(lib, CODE_INVALID, error);
}

static void close_certificate(struct crypt32 *lib, const CERT_CONTEXT *certificate)
{
	crypt32_release(lib);
	(void)lib->free(certificate);
}

static enum code visit_parts(struct crypt32 *lib, const CERT_CONTEXT *certificate,
                             void (*visit)(void *, enum certificate_part, struct der),
                             void *context, int64_t *ends_ms)
{
	const CERT_INFO *info = certificate->pCertInfo;
	const CERT_EXTENSION *extension =
	    lib->extension(szOID_SUBJECT_ALT_NAME2, info->cExtension, info->rgExtension);
	const CRYPT_SEQUENCE_OF_ANY *names =
	    extension != NULL ? crypt32_decode(lib, X509_SEQUENCE_OF_ANY, der_of(extension->Value))
			      : NULL;

	if (extension != NULL && names == NULL)
		return CODE_INVALID;
	for (DWORD i = 0; names != NULL && i < names->cValue; i++)
		visit(context, CERTIFICATE_ALT_NAME, der_element(names, i));
	visit(context, CERTIFICATE_SUBJECT, der_of(info->Subject));
	visit(context, CERTIFICATE_ISSUER, der_of(info->Issuer));
	visit(context, CERTIFICATE_PUBLIC_KEY, crypt32_public_key(certificate));
	*ends_ms = crypt32_time_ms(info->NotAfter);
	return CODE_OK;
}

enum code platform_certificate_read(struct der certificate,
                                    void (*visit)(void *context, enum certificate_part part,
                                                  struct der bytes),
                                    void *context, int64_t *ends_ms, struct error *error)
{
	struct crypt32 lib;
	const CERT_CONTEXT *opened = NULL;
	enum code code = open_certificate(&lib, certificate, &opened, error);

	if (code != CODE_OK)
		return code;
	code = visit_parts(&lib, opened, visit, context, ends_ms);
	close_certificate(&lib, opened);
	return crypt32_conclude(&lib, code, error);
}

enum code platform_certificate_check_key(struct der certificate, struct der key,
                                         struct error *error)
{
	struct crypt32 lib;
	const CERT_CONTEXT *opened = NULL;
	enum code code = open_certificate(&lib, certificate, &opened, error);

	if (code != CODE_OK)
		return code;
	code = private_key_check(&lib, opened, key, error);
	close_certificate(&lib, opened);
	return code;
}

/* The computer's certificate stores. */

struct name_search {
	const wchar_t *name;
	bool is_found;
};

static void compare_name(void *context, enum name_kind kind, const char *name)
{
	struct name_search *search = context;
	wchar_t wide[TEXT_PATH_UNITS];

	(void)kind;
	search->is_found |=
	    text_to_wide(name, wide, TEXT_PATH_UNITS) && _wcsicmp(wide, search->name) == 0;
}

static bool has_name(struct crypt32 *lib, const CERT_CONTEXT *certificate, const wchar_t *name)
{
	enum { THUMBPRINT_BYTES = 20 };
	uint8_t thumbprint[THUMBPRINT_BYTES];
	char hex[2 * THUMBPRINT_BYTES + 1];
	struct name_search search = {.name = name};
	wchar_t text[TEXT_PATH_UNITS];
	DWORD size = sizeof thumbprint;

	if (!lib->property(certificate, CERT_SHA1_HASH_PROP_ID, thumbprint, &size))
		crypt32_note_failure(lib);
	else if (text_to_wide(sodium_bin2hex(hex, sizeof hex, thumbprint, size), text,
	                      TEXT_PATH_UNITS) &&
	         _wcsicmp(text, name) == 0)
		return true;
	crypt32_visit_names(lib, certificate, compare_name, &search);
	return search.is_found;
}

/* Copies the matching certificate that expires last, and returns its length, or 0. Ties are broken
 * by the bytes, because hosts list a store in different orders. */
static size_t copy_latest(struct crypt32 *lib, HCERTSTORE store, const wchar_t *name,
                          uint8_t *bytes, size_t size)
{
	FILETIME latest = {0};
	size_t length = 0;

	for (const CERT_CONTEXT *one = NULL; (one = lib->next(store, one)) != NULL;) {
		if (one->cbCertEncoded > size || !has_name(lib, one, name))
			continue;
		const LONG order =
		    length == 0 ? 1 : CompareFileTime(&one->pCertInfo->NotAfter, &latest);
		if (order < 0 || (order == 0 && memcmp(one->pbCertEncoded, bytes,
		                                       min(length, one->cbCertEncoded)) < 0))
			continue;
		latest = one->pCertInfo->NotAfter;
		length = one->cbCertEncoded;
		memcpy(bytes, one->pbCertEncoded, length);
	}
	crypt32_note_failure(lib); /* the enumeration may have ended for lack of memory */
	return length;
}

enum code platform_certificate_find(const char *place, uint8_t *bytes, size_t size, size_t *length,
                                    struct error *error)
{
	wchar_t wide[TEXT_PATH_UNITS];
	wchar_t *name = text_to_wide(place, wide, TEXT_PATH_UNITS) ? wcspbrk(wide, L"\\/") : NULL;
	struct crypt32 lib;
	const enum code code = crypt32_load(&lib, error);

	if (code != CODE_OK)
		return code;
	if (name == NULL)
		return error_set(error, CODE_INVALID,
		                 "expected a certificate store and a certificate name, in UTF-8");
	*name++ = L'\0';
	HCERTSTORE store =
	    lib.open_store(CERT_STORE_PROV_SYSTEM_W, 0, 0,
	                   CERT_SYSTEM_STORE_LOCAL_MACHINE | CERT_STORE_OPEN_EXISTING_FLAG |
	                       CERT_STORE_READONLY_FLAG,
	                   wide);
	if (store == NULL)
		return system_failure(error, GetLastError(), "cannot open the certificate store");
	*length = copy_latest(&lib, store, name, bytes, size);
	(void)lib.close_store(store, 0);
	if (crypt32_conclude(&lib, CODE_OK, error) != CODE_OK)
		return CODE_UNSUPPORTED;
	return *length > 0 ? CODE_OK
	                   : error_set(error, CODE_NOT_FOUND,
	                               "no certificate in the store has this thumbprint or name");
}
