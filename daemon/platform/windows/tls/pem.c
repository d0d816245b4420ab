/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Reads PEM files (RFC 7468) for TLS.
 */
#include "daemon/platform/windows/tls/pem.h"

#include <sodium.h>
#include <stdlib.h>
#include <string.h>

#include "daemon/platform/windows/system.h"
#include "daemon/platform/windows/tls/private_key.h"

enum { FILE_BYTES = 1024 * 1024 }; /* four times the size of a bundle of all public CAs */

/* The contents of a PEM file. They may include a private key, so they are wiped after use. */
struct pem {
	char *rest; /* the part of `text` that has not been decoded yet */
	char text[FILE_BYTES + 1];
};

static void pem_free(struct pem *pem)
{
	if (pem != NULL)
		sodium_memzero(pem, sizeof *pem);
	free(pem);
}

/* The caller frees *pem, whatever the result. */
static enum code pem_read(struct pem **pem, const char *path, struct error *error)
{
	wchar_t wide[TEXT_PATH_UNITS];
	DWORD length = 0;

	if ((*pem = calloc(1, sizeof **pem)) == NULL)
		return error_set(error, CODE_SYSTEM, "out of memory");
	(*pem)->rest = (*pem)->text;
	(void)text_to_wide(path, wide, TEXT_PATH_UNITS);
	HANDLE file =
	    CreateFileW(wide, GENERIC_READ, FILE_SHARE_READ | FILE_SHARE_WRITE | FILE_SHARE_DELETE,
	                NULL, OPEN_EXISTING, 0, NULL);
	if (file == INVALID_HANDLE_VALUE)
		return system_failure(error, GetLastError(), "cannot open %s", path);
	const enum code code = ReadFile(file, (*pem)->text, FILE_BYTES, &length, NULL)
	                           ? CODE_OK
	                           : system_failure(error, GetLastError(), "cannot read %s", path);
	(void)CloseHandle(file);
	return length < FILE_BYTES ? code
	                           : error_set(error, CODE_TOO_LARGE,
	                                       "PEM file %s is too large: it has %d bytes or more",
	                                       path, FILE_BYTES);
}

/* Decodes in place the next block whose first line ends in `begin`. The result is empty if there is
 * no such block, or if the block is not plain base64, as with an encrypted key. */
static struct der pem_next(struct pem *pem, const char *begin)
{
	char *first = strstr(pem->rest, begin);
	char *last = first != NULL ? strstr(first += strlen(begin), "-----END ") : NULL;
	size_t length = 0;

	if (last == NULL || sodium_base642bin((uint8_t *)first, (size_t)(last - first), first,
	                                      (size_t)(last - first), " \r\n\t", &length, NULL,
	                                      sodium_base64_VARIANT_ORIGINAL) != 0)
		return (struct der){0};
	pem->rest = last;
	return (struct der){(const uint8_t *)first, length};
}

static struct der next_certificate(struct pem *pem)
{
	return pem_next(pem, "-----BEGIN CERTIFICATE-----");
}

static enum code no_certificate(const char *path, struct error *error)
{
	return error_set(error, CODE_INVALID,
	                 "%s has no certificate in PEM form: convert it with certutil -encode",
	                 path);
}

static enum code fill_store(const struct crypt32 *lib, struct pem *pem, const char *path,
                            HCERTSTORE store, struct error *error)
{
	struct der der = next_certificate(pem);

	if (der.length == 0)
		return no_certificate(path, error);
	for (; der.length > 0; der = next_certificate(pem))
		if (!lib->add(store, X509_ASN_ENCODING, der.bytes, (DWORD)der.length,
		              CERT_STORE_ADD_ALWAYS, NULL))
			return system_failure(error, GetLastError(),
			                      "cannot load a certificate from file %s", path);
	return CODE_OK;
}

enum code pem_load_certificates(struct crypt32 *lib, const char *path, HCERTSTORE *store,
                                struct error *error)
{
	struct pem *pem = NULL;
	HCERTSTORE made = lib->open_store(CERT_STORE_PROV_MEMORY, 0, 0, 0, NULL);

	if (made == NULL)
		return system_failure(error, GetLastError(),
		                      "cannot create a certificate store in memory for file %s",
		                      path);
	enum code code = pem_read(&pem, path, error);
	if (code == CODE_OK)
		code = fill_store(lib, pem, path, made, error);
	pem_free(pem);
	if (code == CODE_OK)
		*store = made;
	else
		(void)lib->close_store(made, 0);
	return code;
}

static enum code attach_key(struct crypt32 *lib, const CERT_CONTEXT *certificate, const char *path,
                            struct error *error)
{
	struct pem *pem = NULL;
	enum code code = pem_read(&pem, path, error);

	if (code != CODE_OK) {
		pem_free(pem);
		return code;
	}
	code = private_key_attach(lib, certificate, pem_next(pem, "PRIVATE KEY-----"), error);
	crypt32_release(lib);
	pem_free(pem);
	if (code == CODE_INVALID)
		return error_set(error, code, "%s has no unencrypted private key in PEM form",
		                 path);
	return code == CODE_OK ? code : error_wrap(error, "%s", path);
}

enum code pem_load_client(struct crypt32 *lib, const char *path, const char *key_path,
                          const CERT_CONTEXT **client, struct error *error)
{
	struct pem *pem = NULL;
	const CERT_CONTEXT *made = NULL;
	enum code code = pem_read(&pem, path, error);

	if (code == CODE_OK) {
		const struct der der = next_certificate(pem);

		made = der.length > 0 ? lib->create(X509_ASN_ENCODING, der.bytes, (DWORD)der.length)
		                      : NULL;
		if (der.length > 0 && made == NULL)
			crypt32_note_failure(lib);
		code = made == NULL ? crypt32_conclude(lib, no_certificate(path, error), error)
		                    : attach_key(lib, made, key_path, error);
	}
	pem_free(pem);
	if (code == CODE_OK)
		*client = made;
	else if (made != NULL)
		(void)lib->free(made);
	return code;
}
