#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Expected: CryptVerifyCertificateSignatureEx accepts every certificate that OpenSSL has signed
# correctly with a P-256 key.
# Actual: an ECDSA signature consists of two numbers, and DER omits their leading zero bytes. Wine
# rejects the signature if one number is shorter than 32 bytes, which is so for about one
# certificate in 128. A TLS test that makes new certificates for each run therefore fails rarely.
# Seen with wine 8.0~repack-4 of Debian 12:
#   full: openssl OK, wine 1
#   short: openssl OK, wine 0
# shellcheck source=tests/real/assumptions/common.sh
. "$(dirname "$0")/common.sh"
need openssl
need_wine

cat >try.c <<'TXT'
#include <windows.h>

#include <stdio.h>
#include <wincrypt.h>

int main(int count, char **words)
{
	BYTE der[4096];
	const DWORD size = (DWORD)fread(der, 1, sizeof der, fopen(words[count - 1], "rb"));
	void *own = (void *)CertCreateCertificateContext(X509_ASN_ENCODING, der, size);
	const BOOL is_valid = CryptVerifyCertificateSignatureEx(
	    0, X509_ASN_ENCODING, CRYPT_VERIFY_CERT_SIGN_SUBJECT_CERT, own,
	    CRYPT_VERIFY_CERT_SIGN_ISSUER_CERT, own, 0, NULL);
	printf("%d", is_valid);
	return 0;
}
TXT
compile -o try.exe try.c -lcrypt32

openssl genpkey -algorithm ec -pkeyopt ec_paramgen_curve:P-256 -out key
until [ -f full ] && [ -f short ]; do
	openssl req -x509 -key key -subj /CN=example -out made
	offset=$(openssl asn1parse -in made | tail -n 1 | cut -d : -f 1)
	long=$(openssl asn1parse -in made -strparse $((offset)) | grep -cE ':[0-9A-F]{64}$' || true)
	if [ "$long" = 2 ]; then mv made full; else mv made short; fi
done
for kind in full short; do
	openssl x509 -in $kind -outform DER -out der
	verdict=$(openssl verify -check_ss_sig -CAfile $kind $kind | cut -d ' ' -f 2)
	echo "$kind: openssl $verdict, wine $(wine try.exe der </dev/null 2>/dev/null)"
done | tee said
grep -qx 'full: openssl OK, wine 1' said
grep -qx 'short: openssl OK, wine 0' said
