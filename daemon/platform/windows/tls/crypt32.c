/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Loads crypt32.dll, and decodes parts of certificates and keys with it.
 */
#include "daemon/platform/windows/tls/crypt32.h"

#include <string.h>
#include <uv.h>

#include "daemon/platform/windows/system.h"

enum {
	NAME_TEXT_BYTES = 256,
	/* The tags of a GeneralName (RFC 5280, section 4.2.1.6). */
	TAG_DNS_NAME = 0x82,
	TAG_IP_ADDRESS = 0x87,
};

enum code crypt32_load(struct crypt32 *lib, struct error *error)
{
	const struct library_function functions[] = {
	    {"CertCreateCertificateContext", &lib->create},
	    {"CertDuplicateCertificateContext", &lib->share},
	    {"CertFreeCertificateContext", &lib->free},
	    {"CertFindExtension", &lib->extension},
	    {"CryptDecodeObjectEx", &lib->decode},
	    {"CertRDNValueToStrW", &lib->attribute_text},
	    {"CertOpenStore", &lib->open_store},
	    {"CertDuplicateStore", &lib->share_store},
	    {"CertCloseStore", &lib->close_store},
	    {"CertAddEncodedCertificateToStore", &lib->add},
	    {"CertEnumCertificatesInStore", &lib->next},
	    {"CertGetCertificateContextProperty", &lib->property},
	    {"CertSetCertificateContextProperty", &lib->set_property},
	    {"CertCreateCertificateChainEngine", &lib->create_engine},
	    {"CertFreeCertificateChainEngine", &lib->free_engine},
	    {"CertGetCertificateChain", &lib->chain},
	    {"CertFreeCertificateChain", &lib->free_chain},
	    {"CertVerifyCertificateChainPolicy", &lib->verify_policy},
	};

	*lib = (struct crypt32){0};
	return system_load("crypt32.dll", functions, sizeof functions / sizeof *functions, error);
}

void crypt32_release(struct crypt32 *lib)
{
	while (lib->decoded_count > 0)
		(void)LocalFree(lib->decoded[--lib->decoded_count]);
}

void crypt32_note_failure(struct crypt32 *lib)
{
	if (system_is_shortage(GetLastError()))
		lib->shortage = GetLastError();
}

enum code crypt32_conclude(const struct crypt32 *lib, enum code code, struct error *error)
{
	return lib->shortage == 0
	           ? code
	           : error_set(error, CODE_UNSUPPORTED, "cannot read a certificate or a key: %s",
	                       text_reason(lib->shortage).text);
}

/* The caller frees the result with LocalFree. */
static void *decode(struct crypt32 *lib, const char *type, struct der der)
{
	void *decoded = NULL;
	DWORD size = 0;

	if (der.length == 0)
		return NULL;
	if (lib->decode(X509_ASN_ENCODING, type, der.bytes, (DWORD)der.length,
	                CRYPT_DECODE_ALLOC_FLAG | CRYPT_DECODE_NOCOPY_FLAG, NULL, &decoded, &size))
		return decoded;
	crypt32_note_failure(lib);
	return NULL;
}

const void *crypt32_decode(struct crypt32 *lib, const char *type, struct der der)
{
	void *decoded = lib->decoded_count < CRYPT32_DECODED_MAX ? decode(lib, type, der) : NULL;

	if (decoded != NULL)
		lib->decoded[lib->decoded_count++] = decoded;
	return decoded;
}

struct der crypt32_octets(struct crypt32 *lib, struct der der)
{
	const CRYPT_DATA_BLOB *blob =
	    der_has_tag(der, DER_OCTET_STRING) ? crypt32_decode(lib, X509_OCTET_STRING, der) : NULL;

	return blob != NULL ? der_of(*blob) : (struct der){0};
}

/* PKCS #8 is {version, algorithm, OCTET STRING}, and if encrypted {algorithm, OCTET STRING}
 * (RFC 5958). */
bool crypt32_unwrap_key(struct crypt32 *lib, struct der file, struct der *key)
{
	const CRYPT_SEQUENCE_OF_ANY *outer = crypt32_decode(lib, X509_SEQUENCE_OF_ANY, file);

	if (outer == NULL || der_has_tag(der_element(outer, 0), DER_SEQUENCE))
		return false;
	*key = der_has_tag(der_element(outer, 1), DER_SEQUENCE)
	           ? crypt32_octets(lib, der_element(outer, 2))
	           : file;
	return true;
}

int64_t crypt32_time_ms(FILETIME time)
{
	const int64_t ms_from_1601_to_1970 = 11644473600000;
	const uint64_t ticks = (uint64_t)time.dwHighDateTime << 32 | time.dwLowDateTime;

	return (int64_t)(ticks / 10000) - ms_from_1601_to_1970;
}

/* --- names */

/* Converts a GeneralName to text. Its length field takes one byte, or two from 128 bytes on.
 * Returns false if the name is neither a DNS name nor an IP address. */
static bool read_general_name(struct der name, enum name_kind *kind, char text[NAME_TEXT_BYTES])
{
	const size_t head = name.length > 2 && name.bytes[1] == 0x81 ? 3 : 2;

	if (name.length <= head || name.bytes[head - 1] != name.length - head)
		return false;
	const uint8_t *bytes = name.bytes + head;
	const size_t length = name.length - head;
	*kind = der_has_tag(name, TAG_IP_ADDRESS) ? NAME_ADDRESS : NAME_DNS;
	if (*kind == NAME_ADDRESS)
		return (length == 4 || length == 16) &&
		       uv_inet_ntop(length == 4 ? AF_INET : AF_INET6, bytes, text,
		                    NAME_TEXT_BYTES) == 0;
	memcpy(text, bytes, length);
	text[length] = '\0';
	return der_has_tag(name, TAG_DNS_NAME) && strlen(text) == length;
}

static bool read_common_name(const struct crypt32 *lib, CERT_RDN_ATTR *attribute,
                             char text[NAME_TEXT_BYTES])
{
	wchar_t wide[NAME_TEXT_BYTES + 1];

	if (attribute->pszObjId == NULL || strcmp(attribute->pszObjId, szOID_COMMON_NAME) != 0)
		return false;
	const DWORD units = lib->attribute_text(attribute->dwValueType, &attribute->Value, wide,
	                                        NAME_TEXT_BYTES + 1);
	return units > 1 && wcslen(wide) == units - 1 &&
	       text_from_wide(wide, text, NAME_TEXT_BYTES);
}

void crypt32_visit_names(struct crypt32 *lib, const CERT_CONTEXT *certificate,
                         void (*visit)(void *context, enum name_kind kind, const char *name),
                         void *context)
{
	const CERT_INFO *info = certificate->pCertInfo;
	const CERT_EXTENSION *extension =
	    lib->extension(szOID_SUBJECT_ALT_NAME2, info->cExtension, info->rgExtension);
	CRYPT_SEQUENCE_OF_ANY *others =
	    extension != NULL ? decode(lib, X509_SEQUENCE_OF_ANY, der_of(extension->Value)) : NULL;
	CERT_NAME_INFO *subject = extension != NULL && others == NULL
	                              ? NULL
	                              : decode(lib, X509_NAME, der_of(info->Subject));
	char text[NAME_TEXT_BYTES];
	enum name_kind kind;

	for (DWORD i = 0; others != NULL && i < others->cValue; i++)
		if (read_general_name(der_element(others, i), &kind, text))
			visit(context, kind, text);
	for (DWORD i = 0; subject != NULL && i < subject->cRDN; i++)
		for (DWORD j = 0; j < subject->rgRDN[i].cRDNAttr; j++)
			if (read_common_name(lib, &subject->rgRDN[i].rgRDNAttr[j], text))
				visit(context, NAME_COMMON, text);
	(void)LocalFree(others);
	(void)LocalFree(subject);
}
