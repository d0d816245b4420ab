/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Reads the certificate of a TLS server with Schannel. WinHTTP cannot do this: it always sends a
 * request, and it asks for the certificate of the name to which it connects.
 */
#include "daemon/platform/http.h"

#include "daemon/platform/windows/tls/trust.h"

#define SECURITY_WIN32
#include <schannel.h>
#include <sspi.h>
#include <stdio.h>
#include <stdlib.h>
#include <uv.h>

#include "daemon/platform/windows/system.h"
#include "daemon/platform/windows/tls/pem.h"

enum { INPUT_BYTES = 64 * 1024 }; /* a TLS record has at most 18 KiB */

struct handshake {
	SecurityFunctionTableW *sspi;
	SOCKET socket;
	CredHandle credentials;
	CtxtHandle context;
	wchar_t name[TEXT_PATH_UNITS];
	ULONG length;
	char input[INPUT_BYTES];
};

/* Returns whether a Windows error is a problem of this host rather than of the server. */
static bool is_local(DWORD number)
{
	return number == WSAENOBUFS || number == WSAEMFILE || system_is_shortage(number);
}

/* Tries each address of the host name, because a server may listen on only one of them. */
static enum code connect_to(const char *host, uint16_t port, SOCKET *connected, struct error *error)
{
	const struct addrinfo hints = {.ai_socktype = SOCK_STREAM};
	char service[8];
	uv_getaddrinfo_t request;
	int number = WSAHOST_NOT_FOUND;

	(void)snprintf(service, sizeof service, "%u", port);
	const int failed = uv_getaddrinfo(uv_default_loop(), &request, NULL, host, service, &hints);
	if (failed != 0)
		return error_set(error, CODE_NOT_FOUND, "cannot look up %s: %s", host,
		                 uv_strerror(failed));
	for (const struct addrinfo *at = request.addrinfo; at != NULL && number != 0;
	     at = at->ai_next) {
		*connected = socket(at->ai_family, SOCK_STREAM, 0);
		number = *connected != INVALID_SOCKET &&
		                 connect(*connected, at->ai_addr, (int)at->ai_addrlen) == 0
		             ? 0
		             : WSAGetLastError();
		if (number != 0 && *connected != INVALID_SOCKET)
			(void)closesocket(*connected);
	}
	uv_freeaddrinfo(request.addrinfo);
	if (number == 0)
		return CODE_OK;
	const int known = uv_translate_sys_error(number);
	const struct reason reason = text_reason((DWORD)number);
	return error_set(error, is_local((DWORD)number) ? CODE_UNSUPPORTED : CODE_SYSTEM,
	                 "cannot connect to %s, port %u: %s", host, port,
	                 known != UV_UNKNOWN ? uv_strerror(known) : reason.text);
}

/* Performs one handshake step: gives Schannel the input so far, keeps the unused part, and sends
 * Schannel's reply. Returns the socket's error if the reply cannot be sent. */
static SECURITY_STATUS step(struct handshake *shake)
{
	const ULONG wishes = ISC_REQ_ALLOCATE_MEMORY | ISC_REQ_CONFIDENTIALITY | ISC_REQ_STREAM |
	                     ISC_REQ_MANUAL_CRED_VALIDATION | ISC_REQ_USE_SUPPLIED_CREDS;
	const bool is_first = !SecIsValidHandle(&shake->context);
	SecBuffer in[] = {{shake->length, SECBUFFER_TOKEN, shake->input},
	                  {0, SECBUFFER_EMPTY, NULL}};
	SecBuffer out = {0, SECBUFFER_TOKEN, NULL};
	SecBufferDesc input = {SECBUFFER_VERSION, 2, in}, output = {SECBUFFER_VERSION, 1, &out};
	ULONG granted = 0;
	const SECURITY_STATUS status = shake->sspi->InitializeSecurityContextW(
	    &shake->credentials, is_first ? NULL : &shake->context, shake->name, wishes, 0, 0,
	    is_first ? NULL : &input, 0, &shake->context, &output, &granted, NULL);

	if (out.pvBuffer != NULL) {
		const int sent = send(shake->socket, out.pvBuffer, (int)out.cbBuffer, 0);
		const int number = WSAGetLastError();

		(void)shake->sspi->FreeContextBuffer(out.pvBuffer);
		if (sent < 0 && status == SEC_I_CONTINUE_NEEDED)
			return number;
	}
	if (status == SEC_I_CONTINUE_NEEDED) {
		const ULONG unused =
		    in[1].BufferType == SECBUFFER_EXTRA ? min(in[1].cbBuffer, shake->length) : 0;

		memmove(shake->input, shake->input + shake->length - unused, unused);
		shake->length = unused;
	}
	return status;
}

static enum code fail_handshake(DWORD number, struct error *error)
{
	return error_set(error, is_local(number) ? CODE_UNSUPPORTED : CODE_SYSTEM,
	                 "the TLS handshake failed: %s", text_reason(number).text);
}

static enum code shake_hands(struct handshake *shake, struct error *error)
{
	SECURITY_STATUS status = step(shake);

	while (status == SEC_I_CONTINUE_NEEDED || status == SEC_E_INCOMPLETE_MESSAGE) {
		if (status == SEC_E_INCOMPLETE_MESSAGE || shake->length == 0) {
			const int got = recv(shake->socket, shake->input + shake->length,
			                     (int)(INPUT_BYTES - shake->length), 0);

			if (got < 0 && WSAGetLastError() != WSAECONNRESET)
				return fail_handshake((DWORD)WSAGetLastError(), error);
			if (got <= 0)
				return error_set(error, CODE_SYSTEM,
				                 "the server closed the connection during the TLS "
				                 "handshake: check that this port speaks TLS");
			shake->length += (ULONG)got;
		}
		status = step(shake);
	}
	return status == SEC_E_OK ? CODE_OK : fail_handshake((DWORD)status, error);
}

static enum code check_signer(struct crypt32 *lib, const CERT_CONTEXT *certificate, const char *ca,
                              struct error *error)
{
	HCERTSTORE authorities = NULL;

	if (ca != NULL && pem_load_certificates(lib, ca, &authorities, error) != CODE_OK)
		return error->code = CODE_UNSUPPORTED;
	const enum code code = trust_check_chain(lib, certificate, authorities, error);
	if (authorities != NULL)
		(void)lib->close_store(authorities, 0);
	return code;
}

static enum code read_certificate(struct handshake *shake, const struct tls_server *server,
                                  struct validity *validity, struct error *error)
{
	struct crypt32 lib;
	CERT_CONTEXT *certificate = NULL;
	enum code code = crypt32_load(&lib, error);

	if (code != CODE_OK)
		return code;
	const SECURITY_STATUS status = shake->sspi->QueryContextAttributesW(
	    &shake->context, SECPKG_ATTR_REMOTE_CERT_CONTEXT, &certificate);
	if (status != SEC_E_OK || certificate == NULL)
		return error_set(error, CODE_UNSUPPORTED,
		                 "Windows did not return the server's certificate: %s",
		                 text_reason((DWORD)status).text);
	validity->begin_s = crypt32_time_ms(certificate->pCertInfo->NotBefore) / 1000;
	validity->end_s = crypt32_time_ms(certificate->pCertInfo->NotAfter) / 1000;
	if (server->name != NULL || server->is_verified)
		code = trust_check_name(&lib, certificate,
		                        server->name != NULL ? server->name : server->host, error);
	if (code == CODE_OK && server->is_verified)
		code = check_signer(&lib, certificate, server->ca, error);
	(void)lib.free(certificate);
	return code;
}

/* The credentials are anonymous, and Schannel does not verify the server. */
static enum code acquire_credentials(struct handshake *shake, struct error *error)
{
	INIT_SECURITY_INTERFACE_W get_table = NULL;
	const struct library_function function = {"InitSecurityInterfaceW", &get_table};
	wchar_t package[] = UNISP_NAME_W;
	SCHANNEL_CRED wishes = {
	    .dwVersion = SCHANNEL_CRED_VERSION,
	    .dwFlags = SCH_CRED_MANUAL_CRED_VALIDATION | SCH_CRED_NO_DEFAULT_CREDS,
	};
	const enum code code = system_load("secur32.dll", &function, 1, error);

	if (code != CODE_OK)
		return code;
	shake->sspi = get_table();
	const SECURITY_STATUS status = shake->sspi == NULL
	                                   ? SEC_E_SECPKG_NOT_FOUND
	                                   : shake->sspi->AcquireCredentialsHandleW(
						 NULL, package, SECPKG_CRED_OUTBOUND, NULL, &wishes,
						 NULL, NULL, &shake->credentials, NULL);
	return status == SEC_E_OK ? CODE_OK
	                          : error_set(error, CODE_UNSUPPORTED,
	                                      "Windows does not let this process use TLS: %s",
	                                      text_reason((DWORD)status).text);
}

enum code tls_read_validity(const struct tls_server *server, struct validity *validity,
                            struct error *error)
{
	struct handshake *shake = calloc(1, sizeof *shake);

	if (shake == NULL)
		return error_set(error, CODE_UNSUPPORTED, "out of memory");
	SecInvalidateHandle(&shake->context);
	(void)text_to_wide(server->name != NULL ? server->name : server->host, shake->name,
	                   TEXT_PATH_UNITS);
	enum code code = acquire_credentials(shake, error);
	if (code != CODE_OK) {
		free(shake);
		return code;
	}
	code = connect_to(server->host, server->port, &shake->socket, error);
	if (code == CODE_OK) {
		code = shake_hands(shake, error);
		(void)closesocket(shake->socket);
	}
	if (code == CODE_OK)
		code = read_certificate(shake, server, validity, error);
	if (SecIsValidHandle(&shake->context))
		(void)shake->sspi->DeleteSecurityContext(&shake->context);
	(void)shake->sspi->FreeCredentialsHandle(&shake->credentials);
	free(shake);
	return code;
}
