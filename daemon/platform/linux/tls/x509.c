/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Certificates and private keys with OpenSSL's libcrypto, which is loaded at run time: hosts that
 * check no certificates do not need it.
 */
#include "daemon/platform/x509.h"

#include <openssl/evp.h>
#include <openssl/x509v3.h>
#include <time.h>

#include "daemon/platform/library.h"

/* Buffers large enough for an RSA signature of 32768 bits, and for any alternative name. */
enum { SIGNATURE_BYTES = 4096, ALT_NAME_BYTES = 4096 };

struct libcrypto {
	typeof(d2i_X509) *decode;
	typeof(X509_free) *free;
	typeof(X509_get_subject_name) *subject, *issuer;
	typeof(X509_NAME_get0_der) *name_der;
	typeof(X509_get0_pubkey_bitstr) *key_bits;
	typeof(X509_get0_notAfter) *not_after;
	typeof(ASN1_TIME_to_tm) *to_tm;
	typeof(X509_get_ext_d2i) *extension;
	typeof(OPENSSL_sk_num) *count;
	typeof(OPENSSL_sk_value) *item;
	typeof(i2d_GENERAL_NAME) *encode_name;
	typeof(GENERAL_NAMES_free) *free_names;
	typeof(X509_get0_pubkey) *public_key;
	typeof(d2i_AutoPrivateKey) *decode_key;
	typeof(EVP_PKEY_free) *free_key;
	typeof(EVP_MD_CTX_new) *new_context;
	typeof(EVP_MD_CTX_free) *free_context;
	typeof(EVP_DigestSignInit) *begin_sign, *begin_verify;
	typeof(EVP_DigestSign) *sign;
	typeof(EVP_DigestVerify) *verify;
};

static enum code load(struct libcrypto *lib, struct error *error)
{
	static const char *const files[] = {"libcrypto.so.3", "libcrypto.so.1.1"};
	const struct library_function functions[] = {
	    {"d2i_X509", &lib->decode},
	    {"X509_free", &lib->free},
	    {"X509_get_subject_name", &lib->subject},
	    {"X509_get_issuer_name", &lib->issuer},
	    {"X509_NAME_get0_der", &lib->name_der},
	    {"X509_get0_pubkey_bitstr", &lib->key_bits},
	    {"X509_get0_notAfter", &lib->not_after},
	    {"ASN1_TIME_to_tm", &lib->to_tm},
	    {"X509_get_ext_d2i", &lib->extension},
	    {"OPENSSL_sk_num", &lib->count},
	    {"OPENSSL_sk_value", &lib->item},
	    {"i2d_GENERAL_NAME", &lib->encode_name},
	    {"GENERAL_NAMES_free", &lib->free_names},
	    {"X509_get0_pubkey", &lib->public_key},
	    {"d2i_AutoPrivateKey", &lib->decode_key},
	    {"EVP_PKEY_free", &lib->free_key},
	    {"EVP_MD_CTX_new", &lib->new_context},
	    {"EVP_MD_CTX_free", &lib->free_context},
	    {"EVP_DigestSignInit", &lib->begin_sign},
	    {"EVP_DigestVerifyInit", &lib->begin_verify},
	    {"EVP_DigestSign", &lib->sign},
	    {"EVP_DigestVerify", &lib->verify},
	};

	if (library_load(files, sizeof files / sizeof *files, functions,
	                 sizeof functions / sizeof *functions))
		return CODE_OK;
	return error_set(error, CODE_UNSUPPORTED,
	                 "libcrypto is missing on this host: install libssl3");
}

static struct der name_der(const struct libcrypto *lib, X509_NAME *name)
{
	struct der der = {0};

	(void)lib->name_der(name, &der.bytes, &der.length);
	return der;
}

/* Calls `visit` for each subject alternative name. Returns false if the extension is malformed. */
static bool visit_alt_names(const struct libcrypto *lib, const X509 *x509,
                            void (*visit)(void *, enum certificate_part, struct der), void *context)
{
	enum { NOT_PRESENT = -1 };
	int found = 0;
	void *names = lib->extension(x509, NID_subject_alt_name, &found, NULL);
	bool is_valid = names != NULL || found == NOT_PRESENT;

	for (int i = 0; is_valid && i < lib->count(names); i++) {
		uint8_t bytes[ALT_NAME_BYTES], *end = bytes;
		const int length = lib->encode_name(lib->item(names, i), NULL);

		is_valid = length > 0 && length <= ALT_NAME_BYTES &&
		           lib->encode_name(lib->item(names, i), &end) == length;
		if (is_valid)
			visit(context, CERTIFICATE_ALT_NAME, (struct der){bytes, (size_t)length});
	}
	lib->free_names(names);
	return is_valid;
}

enum code platform_certificate_read(struct der certificate,
                                    void (*visit)(void *context, enum certificate_part part,
                                                  struct der bytes),
                                    void *context, int64_t *ends_ms, struct error *error)
{
	struct libcrypto lib;
	struct tm end = {0};

	if (load(&lib, error) != CODE_OK)
		return CODE_UNSUPPORTED;
	X509 *x509 = lib.decode(NULL, &certificate.bytes, (long)certificate.length);
	const bool is_valid = x509 != NULL && lib.to_tm(lib.not_after(x509), &end) == 1 &&
	                      visit_alt_names(&lib, x509, visit, context);
	if (is_valid) {
		const ASN1_BIT_STRING *bits = lib.key_bits(x509);

		visit(context, CERTIFICATE_SUBJECT, name_der(&lib, lib.subject(x509)));
		visit(context, CERTIFICATE_ISSUER, name_der(&lib, lib.issuer(x509)));
		visit(context, CERTIFICATE_PUBLIC_KEY,
		      (struct der){bits->data, (size_t)bits->length});
		*ends_ms = (int64_t)timegm(&end) * 1000;
	}
	lib.free(x509);
	return is_valid ? CODE_OK : CODE_INVALID;
}

/* Checks that two keys match by signing and verifying, because the copy of the public key inside a
 * private key proves nothing. */
static enum code sign_and_verify(const struct libcrypto *lib, EVP_PKEY *private, EVP_PKEY *public,
                                 struct error *error)
{
	static const uint8_t message[] = "failoverd";
	uint8_t signature[SIGNATURE_BYTES];
	size_t length = sizeof signature;
	EVP_MD_CTX *signer = lib->new_context(), *verifier = lib->new_context();
	enum code code = CODE_OK;

	if (signer == NULL || verifier == NULL || public == NULL ||
	    lib->begin_sign(signer, NULL, NULL, NULL, private) != 1 ||
	    lib->sign(signer, signature, &length, message, sizeof message) != 1)
		code = error_set(
		    error, CODE_UNSUPPORTED,
		    "cannot check the private key: libcrypto cannot sign with this kind of key");
	else if (lib->begin_verify(verifier, NULL, NULL, NULL, public) != 1 ||
	         lib->verify(verifier, signature, length, message, sizeof message) != 1)
		code = CODE_DENIED;
	lib->free_context(signer);
	lib->free_context(verifier);
	return code;
}

enum code platform_certificate_check_key(struct der certificate, struct der key,
                                         struct error *error)
{
	struct libcrypto lib;

	if (load(&lib, error) != CODE_OK)
		return CODE_UNSUPPORTED;
	X509 *x509 = lib.decode(NULL, &certificate.bytes, (long)certificate.length);
	EVP_PKEY *private = lib.decode_key(NULL, &key.bytes, (long)key.length);
	const enum code code = x509 == NULL || private == NULL
	                           ? CODE_INVALID
	                           : sign_and_verify(&lib, private, lib.public_key(x509), error);
	lib.free_key(private);
	lib.free(x509);
	return code;
}
