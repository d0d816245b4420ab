/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The functions of crypt32.dll, and helpers for the DER and the names of certificates. The library
 * is loaded on first use, because every library that the program imports delays a takeover.
 */
#pragma once

#include <winsock2.h>
#include <windows.h>

#include <stdbool.h>
#include <wincrypt.h>

#include "daemon/platform/x509.h"

enum { DER_OCTET_STRING = 0x04, DER_SEQUENCE = 0x30, CRYPT32_DECODED_MAX = 8 };

/* For one thread at a time. */
struct crypt32 {
	__typeof__(CertCreateCertificateContext) *create;
	__typeof__(CertDuplicateCertificateContext) *share;
	__typeof__(CertFreeCertificateContext) *free;
	__typeof__(CertFindExtension) *extension;
	__typeof__(CryptDecodeObjectEx) *decode;
	__typeof__(CertRDNValueToStrW) *attribute_text;
	__typeof__(CertOpenStore) *open_store;
	__typeof__(CertDuplicateStore) *share_store;
	__typeof__(CertCloseStore) *close_store;
	__typeof__(CertAddEncodedCertificateToStore) *add;
	__typeof__(CertEnumCertificatesInStore) *next;
	__typeof__(CertGetCertificateContextProperty) *property;
	__typeof__(CertSetCertificateContextProperty) *set_property;
	__typeof__(CertCreateCertificateChainEngine) *create_engine;
	__typeof__(CertFreeCertificateChainEngine) *free_engine;
	__typeof__(CertGetCertificateChain) *chain;
	__typeof__(CertFreeCertificateChain) *free_chain;
	__typeof__(CertVerifyCertificateChainPolicy) *verify_policy;

	void *decoded[CRYPT32_DECODED_MAX]; /* owned */
	unsigned decoded_count;
	DWORD shortage; /* the error of a call that has failed for lack of memory; 0: none has */
};

/* CODE_UNSUPPORTED: the library or a function is missing. Blocks on the disk. */
enum code crypt32_load(struct crypt32 *lib, struct error *error);
/* Frees all that has been decoded. The functions remain usable. */
void crypt32_release(struct crypt32 *lib);

/* Call this after a function of the library has failed, so that a shortage is remembered. */
void crypt32_note_failure(struct crypt32 *lib);
/* Returns `code`, or CODE_UNSUPPORTED after a shortage: then whatever was concluded about a
 * certificate or a key proves nothing. */
enum code crypt32_conclude(const struct crypt32 *lib, enum code code, struct error *error);

/* The result points into `der`, so no secret is copied, and it lasts until crypt32_release. NULL:
 * the bytes are not of that type. */
const void *crypt32_decode(struct crypt32 *lib, const char *type, struct der der);
/* The contents of an OCTET STRING; empty for anything else. */
struct der crypt32_octets(struct crypt32 *lib, struct der der);
/* The RSAPrivateKey or ECPrivateKey in a key file, with or without the wrapping of PKCS #8. False:
 * the bytes are not an unencrypted private key. */
bool crypt32_unwrap_key(struct crypt32 *lib, struct der file, struct der *key);

static inline struct der der_of(CRYPT_DER_BLOB blob)
{
	return (struct der){blob.pbData, blob.cbData};
}

/* An element with its tag and length; empty if there is none. */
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

/* A date of a certificate, in milliseconds since 1970. */
int64_t crypt32_time_ms(FILETIME time);

enum name_kind { NAME_COMMON, NAME_DNS, NAME_ADDRESS };

/* Calls `visit` with each DNS name and IP address among the alternative names, and then with each
 * common name of the subject. The text is UTF-8, an address as inet_ntop writes it, and is valid
 * during the call. A name of more than 255 bytes, or with a zero in it, is left out. So are all
 * names if the alternative names cannot be decoded. */
void crypt32_visit_names(struct crypt32 *lib, const CERT_CONTEXT *certificate,
                         void (*visit)(void *context, enum name_kind kind, const char *name),
                         void *context);
