/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The functions of crypt32.dll, and helpers for the DER and the names of certificates. The library
 * is loaded on first use, because every library that the program imports delays a takeover.
 */
#pragma once

#include <winsock2.h>
#include <windows.h>

#include <wincrypt.h>

#include "daemon/platform/x509.h"

enum { DER_OCTET_STRING = 0x04, DER_SEQUENCE = 0x30, CRYPT32_DECODED_MAX = 8 };

/* The functions of crypt32.dll, and the data decoded with them. Not thread-safe. */
struct crypt32 {
	typeof(CertCreateCertificateContext) *create;
	typeof(CertDuplicateCertificateContext) *share;
	typeof(CertFreeCertificateContext) *free;
	typeof(CertFindExtension) *extension;
	typeof(CryptDecodeObjectEx) *decode;
	typeof(CertRDNValueToStrW) *attribute_text;
	typeof(CertOpenStore) *open_store;
	typeof(CertDuplicateStore) *share_store;
	typeof(CertCloseStore) *close_store;
	typeof(CertAddEncodedCertificateToStore) *add;
	typeof(CertEnumCertificatesInStore) *next;
	typeof(CertGetCertificateContextProperty) *property;
	typeof(CertSetCertificateContextProperty) *set_property;
	typeof(CertCreateCertificateChainEngine) *create_engine;
	typeof(CertFreeCertificateChainEngine) *free_engine;
	typeof(CertGetCertificateChain) *chain;
	typeof(CertFreeCertificateChain) *free_chain;
	typeof(CertVerifyCertificateChainPolicy) *verify_policy;

	void *decoded[CRYPT32_DECODED_MAX]; /* owned */
	unsigned decoded_count;
	DWORD shortage; /* the error of a call that ran out of memory; 0 if none did */
};

/* Loads the library, and blocks on the disk. Returns CODE_UNSUPPORTED if the library or a function
 * is missing. */
enum code crypt32_load(struct crypt32 *lib, struct error *error);
/* Frees all that has been decoded. The functions remain usable. */
void crypt32_release(struct crypt32 *lib);

/* Call this after a library function has failed, so that a lack of memory is recorded. */
void crypt32_note_failure(struct crypt32 *lib);
/* Returns `code`, or CODE_UNSUPPORTED if a call ran out of memory, since any conclusion about a
 * certificate or a key is then unreliable. */
enum code crypt32_conclude(const struct crypt32 *lib, enum code code, struct error *error);

/* Decodes `der` as `type`, or returns NULL if it is not of that type. The result points into `der`,
 * so no secret is copied, and it is valid until crypt32_release. */
const void *crypt32_decode(struct crypt32 *lib, const char *type, struct der der);
/* Returns the contents of an OCTET STRING, or an empty result for any other type. */
struct der crypt32_octets(struct crypt32 *lib, struct der der);
/* Finds the RSAPrivateKey or ECPrivateKey in a key file, with or without PKCS #8 wrapping. Returns
 * false if the bytes are not an unencrypted private key. */
bool crypt32_unwrap_key(struct crypt32 *lib, struct der file, struct der *key);

static inline struct der der_of(CRYPT_DER_BLOB blob)
{
	return (struct der){blob.pbData, blob.cbData};
}

/* Returns an element of the sequence, including its tag and length; empty if there is none. */
static inline struct der der_element(const CRYPT_SEQUENCE_OF_ANY *sequence, DWORD index)
{
	return sequence != NULL && index < sequence->cValue ? der_of(sequence->rgValue[index])
	                                                    : (struct der){0};
}

static inline bool der_has_tag(struct der der, uint8_t tag)
{
	return der.length > 0 && der.bytes[0] == tag;
}

/* The bits of subjectPublicKey. */
static inline struct der crypt32_public_key(const CERT_CONTEXT *certificate)
{
	const CRYPT_BIT_BLOB *bits = &certificate->pCertInfo->SubjectPublicKeyInfo.PublicKey;

	return (struct der){bits->pbData, bits->cbData};
}

/* Converts a certificate date to milliseconds since 1970. */
int64_t crypt32_time_ms(FILETIME time);

enum name_kind { NAME_COMMON, NAME_DNS, NAME_ADDRESS };

/* Calls `visit` with each DNS name and IP address among the alternative names, and then with each
 * common name of the subject. The text is UTF-8, an address as inet_ntop writes it, and is valid
 * during the call. A name of more than 255 bytes, or with a zero in it, is left out. So are all
 * names if the alternative names cannot be decoded. */
void crypt32_visit_names(struct crypt32 *lib, const CERT_CONTEXT *certificate,
                         void (*visit)(void *context, enum name_kind kind, const char *name),
                         void *context);
