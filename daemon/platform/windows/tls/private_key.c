/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Checks private keys against certificates, and hands them to Schannel. Schannel signs in another
 * process, so it can use only a key that is stored under a name. The name is derived from the
 * certificate and the account, so every process finds the same copy, and none has to remove it.
 */
#include "daemon/platform/windows/tls/private_key.h"

#include <bcrypt.h>
#include <ncrypt.h>
#include <sodium.h>
#include <string.h>

#include "daemon/platform/windows/process/users.h"
#include "daemon/platform/windows/system.h"

enum { SCALAR_BYTES_MAX = 66, KEY_NAME_UNITS = 64 };

static bool is_equal(struct der a, struct der b)
{
	return a.length > 0 && a.length == b.length && memcmp(a.bytes, b.bytes, a.length) == 0;
}

static const CRYPT_ALGORITHM_IDENTIFIER *algorithm_of(const CERT_CONTEXT *certificate)
{
	return &certificate->pCertInfo->SubjectPublicKeyInfo.Algorithm;
}

static bool has_algorithm(const CERT_CONTEXT *certificate, const char *oid)
{
	return strcmp(algorithm_of(certificate)->pszObjId, oid) == 0;
}

/* RSAPrivateKey is {version, modulus, exponent, ...}, RSAPublicKey {modulus, exponent} (RFC 8017,
 * appendix A.1). */
static bool is_rsa_pair(struct crypt32 *lib, const CERT_CONTEXT *certificate, struct der key)
{
	const CRYPT_SEQUENCE_OF_ANY *private = crypt32_decode(lib, X509_SEQUENCE_OF_ANY, key);
	const CRYPT_SEQUENCE_OF_ANY *public =
	    crypt32_decode(lib, X509_SEQUENCE_OF_ANY, crypt32_public_key(certificate));

	return is_equal(der_element(private, 1), der_element(public, 0)) &&
	       is_equal(der_element(private, 2), der_element(public, 1));
}

/* An Ed25519 private key is a seed (RFC 8410, section 7). libsodium derives the public key, because
 * Windows lacks the algorithm. */
static bool is_ed25519_pair(struct crypt32 *lib, const CERT_CONTEXT *certificate, struct der key)
{
	const struct der seed = crypt32_octets(lib, key);
	uint8_t public[crypto_sign_PUBLICKEYBYTES], secret[crypto_sign_SECRETKEYBYTES];

	if (seed.length != crypto_sign_SEEDBYTES)
		return false;
	(void)crypto_sign_seed_keypair(public, secret, seed.bytes);
	sodium_memzero(secret, sizeof secret);
	return is_equal((struct der){public, sizeof public}, crypt32_public_key(certificate));
}

static const struct curve {
	const char *oid; /* the curve's OID in DER */
	ULONG bytes;     /* the size of a coordinate */
	const wchar_t *algorithm;
	ULONG public_magic, private_magic;
} curves[] = {
    {"\x06\x08\x2a\x86\x48\xce\x3d\x03\x01\x07", 32, BCRYPT_ECDSA_P256_ALGORITHM,
     BCRYPT_ECDSA_PUBLIC_P256_MAGIC, BCRYPT_ECDSA_PRIVATE_P256_MAGIC},
    {"\x06\x05\x2b\x81\x04\x00\x22", 48, BCRYPT_ECDSA_P384_ALGORITHM,
     BCRYPT_ECDSA_PUBLIC_P384_MAGIC, BCRYPT_ECDSA_PRIVATE_P384_MAGIC},
    {"\x06\x05\x2b\x81\x04\x00\x23", SCALAR_BYTES_MAX, BCRYPT_ECDSA_P521_ALGORITHM,
     BCRYPT_ECDSA_PUBLIC_P521_MAGIC, BCRYPT_ECDSA_PRIVATE_P521_MAGIC},
};

/* A BCRYPT_ECCPRIVATE_BLOB. Without the last number, it has the layout of a
 * BCRYPT_ECCPUBLIC_BLOB. */
struct ec_blob {
	BCRYPT_ECCKEY_BLOB head;
	uint8_t numbers[3 * SCALAR_BYTES_MAX];
};

static ULONG blob_size(const struct curve *curve, ULONG numbers)
{
	return (ULONG)sizeof(BCRYPT_ECCKEY_BLOB) + numbers * curve->bytes;
}

/* Joins the certificate's point, which is 0x04, x, y, with the scalar of ECPrivateKey {1, scalar,
 * ...} (RFC 5915). Returns false if the key has no scalar that fits the curve. The caller wipes the
 * blob. */
static bool fill_blob(struct crypt32 *lib, const CERT_CONTEXT *certificate,
                      const struct curve *curve, struct der key, struct ec_blob *blob)
{
	const struct der scalar =
	    crypt32_octets(lib, der_element(crypt32_decode(lib, X509_SEQUENCE_OF_ANY, key), 1));

	*blob = (struct ec_blob){.head = {curve->private_magic, curve->bytes}};
	if (scalar.length == 0 || scalar.length > curve->bytes)
		return false;
	memcpy(blob->numbers, crypt32_public_key(certificate).bytes + 1, 2 * curve->bytes);
	memcpy(blob->numbers + 3 * curve->bytes - scalar.length, scalar.bytes, scalar.length);
	return true;
}

struct bcrypt {
	typeof(BCryptOpenAlgorithmProvider) *open;
	typeof(BCryptCloseAlgorithmProvider) *close;
	typeof(BCryptImportKeyPair) *import;
	typeof(BCryptDestroyKey) *destroy;
	typeof(BCryptSignHash) *sign;
	typeof(BCryptVerifySignature) *verify;
};

static bool load_bcrypt(struct bcrypt *api)
{
	const struct library_function functions[] = {
	    {"BCryptOpenAlgorithmProvider", &api->open},
	    {"BCryptCloseAlgorithmProvider", &api->close},
	    {"BCryptImportKeyPair", &api->import},
	    {"BCryptDestroyKey", &api->destroy},
	    {"BCryptSignHash", &api->sign},
	    {"BCryptVerifySignature", &api->verify},
	};

	return system_load("bcrypt.dll", functions, sizeof functions / sizeof *functions, NULL) ==
	       CODE_OK;
}

/* Tests a key pair: signs with the private scalar, and verifies with the public point. */
static NTSTATUS sign_and_verify(const struct bcrypt *api, BCRYPT_ALG_HANDLE algorithm,
                                const struct curve *curve, struct ec_blob *blob)
{
	uint8_t hash[32] = {1}, signature[2 * SCALAR_BYTES_MAX];
	BCRYPT_KEY_HANDLE public = NULL, private = NULL;
	ULONG length = 0;
	NTSTATUS status = api->import(algorithm, NULL, BCRYPT_ECCPRIVATE_BLOB, &private,
	                              (UCHAR *)blob, blob_size(curve, 3), 0);

	blob->head.dwMagic = curve->public_magic;
	if (status == 0)
		status = api->import(algorithm, NULL, BCRYPT_ECCPUBLIC_BLOB, &public, (UCHAR *)blob,
		                     blob_size(curve, 2), 0);
	if (status == 0)
		status = api->sign(private, NULL, hash, sizeof hash, signature, 2 * curve->bytes,
		                   &length, 0);
	if (status == 0)
		status = api->verify(public, NULL, hash, sizeof hash, signature, length, 0);
	if (public != NULL)
		(void)api->destroy(public);
	if (private != NULL)
		(void)api->destroy(private);
	return status;
}

static enum code check_blob(struct crypt32 *lib, const struct curve *curve, struct ec_blob *blob)
{
	const ULONG not_supported = 0xc00000bb;
	struct bcrypt api;
	BCRYPT_ALG_HANDLE algorithm = NULL;

	if (!load_bcrypt(&api)) {
		crypt32_note_failure(lib);
		return CODE_UNSUPPORTED;
	}
	NTSTATUS status = api.open(&algorithm, curve->algorithm, NULL, 0);
	const bool is_open = status == 0;
	if (is_open) {
		status = sign_and_verify(&api, algorithm, curve, blob);
		(void)api.close(algorithm, 0);
	}
	if ((ULONG)status == STATUS_NO_MEMORY)
		lib->shortage = ERROR_NOT_ENOUGH_MEMORY;
	if (!is_open || (ULONG)status == not_supported)
		return CODE_UNSUPPORTED;
	return status == 0 ? CODE_OK : CODE_DENIED;
}

/* Returns the certificate's curve, or NULL if it has an unsupported curve, a compressed point, or
 * no curve at all. */
static const struct curve *find_curve(const CERT_CONTEXT *certificate)
{
	const struct der parameters = der_of(algorithm_of(certificate)->Parameters);

	for (size_t i = 0; i < sizeof curves / sizeof *curves; i++) {
		const uint8_t *oid = (const uint8_t *)curves[i].oid;

		if (is_equal(parameters, (struct der){oid, 2u + oid[1]}) &&
		    crypt32_public_key(certificate).length == 1 + 2 * curves[i].bytes)
			return &curves[i];
	}
	return NULL;
}

enum code private_key_check(struct crypt32 *lib, const CERT_CONTEXT *certificate, struct der file,
                            struct error *error)
{
	const struct curve *curve = find_curve(certificate);
	enum code code = CODE_UNSUPPORTED;
	struct ec_blob blob;
	struct der key;

	if (!crypt32_unwrap_key(lib, file, &key))
		return crypt32_conclude(lib, CODE_INVALID, error);
	if (has_algorithm(certificate, szOID_RSA_RSA) ||
	    has_algorithm(certificate, szOID_RSA_SSA_PSS)) {
		code = is_rsa_pair(lib, certificate, key) ? CODE_OK : CODE_DENIED;
	} else if (has_algorithm(certificate, "1.3.101.112")) {
		code = is_ed25519_pair(lib, certificate, key) ? CODE_OK : CODE_DENIED;
	} else if (curve != NULL) {
		code = fill_blob(lib, certificate, curve, key, &blob)
		           ? check_blob(lib, curve, &blob)
		           : CODE_DENIED;
		sodium_memzero(&blob, sizeof blob);
	}
	if (code == CODE_UNSUPPORTED)
		(void)error_set(
		    error, code,
		    "this version of Windows cannot check private keys of that algorithm or curve");
	return crypt32_conclude(lib, code, error);
}

/* --- storing a key. Both functions below fill in the rest of `place`, and return 0 or an error
 * code. */

static DWORD store_rsa(const struct crypt32 *lib, struct der key, CRYPT_KEY_PROV_INFO *place)
{
	const DWORD flags = place->dwFlags | CRYPT_SILENT;
	const wchar_t *name = place->pwszContainerName;
	HCRYPTPROV provider = 0;
	HCRYPTKEY imported = 0;
	BYTE *blob = NULL;
	DWORD size = 0, failure = 0;

	place->dwProvType = PROV_RSA_AES;
	place->dwKeySpec = AT_KEYEXCHANGE;
	if (!lib->decode(X509_ASN_ENCODING, PKCS_RSA_PRIVATE_KEY, key.bytes, (DWORD)key.length,
	                 CRYPT_DECODE_ALLOC_FLAG, NULL, &blob, &size))
		return GetLastError();
	if ((CryptAcquireContextW(&provider, name, NULL, PROV_RSA_AES, flags | CRYPT_NEWKEYSET) ||
	     CryptAcquireContextW(&provider, name, NULL, PROV_RSA_AES, flags)) &&
	    CryptImportKey(provider, blob, size, 0, 0, &imported))
		(void)CryptDestroyKey(imported);
	else
		failure = GetLastError();
	if (provider != 0)
		(void)CryptReleaseContext(provider, 0);
	sodium_memzero(blob, size);
	(void)LocalFree(blob);
	return failure;
}

/* CRYPT_MACHINE_KEYSET and NCRYPT_MACHINE_KEY_FLAG are the same bit. */
static DWORD store_ec(const struct curve *curve, struct ec_blob *blob, CRYPT_KEY_PROV_INFO *place)
{
	typeof(NCryptOpenStorageProvider) *open;
	typeof(NCryptCreatePersistedKey) *create;
	typeof(NCryptSetProperty) *set;
	typeof(NCryptFinalizeKey) *finish;
	typeof(NCryptFreeObject) *release;
	const struct library_function functions[] = {
	    {"NCryptOpenStorageProvider", &open}, {"NCryptCreatePersistedKey", &create},
	    {"NCryptSetProperty", &set},          {"NCryptFinalizeKey", &finish},
	    {"NCryptFreeObject", &release},
	};
	NCRYPT_PROV_HANDLE provider = 0;
	NCRYPT_KEY_HANDLE key = 0;

	place->pwszProvName = (wchar_t *)(uintptr_t)MS_KEY_STORAGE_PROVIDER;
	if (system_load("ncrypt.dll", functions, sizeof functions / sizeof *functions, NULL) !=
	    CODE_OK)
		return ERROR_PROC_NOT_FOUND;
	SECURITY_STATUS status = open(&provider, place->pwszProvName, 0);
	if (status == 0)
		status = create(provider, &key, curve->algorithm, place->pwszContainerName, 0,
		                place->dwFlags);
	if (status == 0)
		status = set(key, BCRYPT_ECCPRIVATE_BLOB, (BYTE *)blob, blob_size(curve, 3), 0);
	if (status == 0)
		status = finish(key, NCRYPT_SILENT_FLAG);
	if (key != 0)
		(void)release(key);
	if (provider != 0)
		(void)release(provider);
	return status == NTE_EXISTS ? 0 : (DWORD)status;
}

static DWORD store(struct crypt32 *lib, const CERT_CONTEXT *certificate, struct der file,
                   CRYPT_KEY_PROV_INFO *place)
{
	const struct curve *curve = find_curve(certificate);
	struct ec_blob blob;
	struct der key = {0};

	crypt32_release(lib);
	(void)crypt32_unwrap_key(lib, file, &key);
	if (curve == NULL)
		return store_rsa(lib, key, place);
	const DWORD failure = fill_blob(lib, certificate, curve, key, &blob)
	                          ? store_ec(curve, &blob, place)
	                          : (DWORD)NTE_BAD_KEY;
	sodium_memzero(&blob, sizeof blob);
	return failure;
}

/* Derives the stored key's name from certificate and account. The SID identifies the account,
 * because GetUserNameW returns the computer's name for NetworkService. */
static void name_key(const CERT_CONTEXT *certificate, const struct user *self,
                     wchar_t name[KEY_NAME_UNITS])
{
	crypto_generichash_state state;
	uint64_t digest[2];

	(void)crypto_generichash_init(&state, NULL, 0, sizeof digest);
	(void)crypto_generichash_update(&state, account_sid(self), sizeof self->identity);
	(void)crypto_generichash_update(&state, certificate->pbCertEncoded,
	                                certificate->cbCertEncoded);
	(void)crypto_generichash_final(&state, (uint8_t *)digest, sizeof digest);
	(void)wide_format(name, KEY_NAME_UNITS, L"failoverd-%016I64x%016I64x", digest[0],
	                  digest[1]);
}

enum code private_key_attach(struct crypt32 *lib, const CERT_CONTEXT *certificate, struct der file,
                             struct error *error)
{
	wchar_t name[KEY_NAME_UNITS];
	CRYPT_KEY_PROV_INFO place = {.pwszContainerName = name};
	struct user self;

	if (!has_algorithm(certificate, szOID_RSA_RSA) && find_curve(certificate) == NULL)
		return error_set(error, CODE_UNSUPPORTED,
		                 "Windows cannot use this kind of key for TLS: get a client "
		                 "certificate with RSA, or with ECDSA on P-256, P-384 or P-521");
	enum code code = private_key_check(lib, certificate, file, error);
	if (code == CODE_DENIED)
		return error_set(error, code, "the private key does not belong to the certificate");
	if (code == CODE_OK)
		code = platform_self(&self, error);
	if (code != CODE_OK)
		return code;
	name_key(certificate, &self, name);
	DWORD failure = store(lib, certificate, file, &place);
	if (failure != 0) {
		/* An account without a profile has no key store of its own. */
		place.dwFlags = CRYPT_MACHINE_KEYSET;
		failure = store(lib, certificate, file, &place);
	}
	if (failure == 0 && !lib->set_property(certificate, CERT_KEY_PROV_INFO_PROP_ID, 0, &place))
		failure = GetLastError();
	if (failure == 0)
		return CODE_OK;
	return crypt32_conclude(
	    lib,
	    system_failure(error, failure,
	                   "cannot import the private key into a Windows key store"),
	    error);
}
