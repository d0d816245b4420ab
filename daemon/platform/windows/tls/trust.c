/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Verifies a server's certificate with the Windows chain engine. WinHTTP could do that itself, but
 * it cannot use a CA file, and it would consult the stores of the calling account, so that a
 * console and the daemon could disagree.
 */
#include "daemon/platform/windows/tls/trust.h"

#include <string.h>
#include <uv.h>
#include <winhttp.h>

#include "config/text.h"
#include "daemon/platform/windows/system.h"

enum { LIST_BYTES = 200 };

struct name_search {
	const char *host;
	bool is_address, has_alternative_name, is_found;
	char seen[LIST_BYTES];
};

/* Matches a host name against a certificate name. A wildcard stands for the whole first label, and
 * must be followed by at least two labels. */
static bool is_dns_match(const char *pattern, const char *host)
{
	const char *domain = strchr(host, '.');

	if (strncmp(pattern, "*.", 2) != 0)
		return _stricmp(pattern, host) == 0;
	return domain != NULL && domain != host && strchr(domain + 1, '.') != NULL &&
	       _stricmp(pattern + 1, domain) == 0;
}

/* Common names count only in a certificate without alternative names. */
static void compare_name(void *context, enum name_kind kind, const char *name)
{
	struct name_search *search = context;

	if (kind == NAME_COMMON && search->has_alternative_name)
		return;
	search->has_alternative_name |= kind != NAME_COMMON;
	text_append_item(search->seen, sizeof search->seen, ", ", name);
	if (search->is_address)
		search->is_found |= kind != NAME_DNS && strcmp(name, search->host) == 0;
	else
		search->is_found |= kind != NAME_ADDRESS && is_dns_match(name, search->host);
}

enum code trust_check_name(struct crypt32 *lib, const CERT_CONTEXT *certificate, const char *host,
                           struct error *error)
{
	const int family = strchr(host, ':') != NULL ? AF_INET6 : AF_INET;
	struct in6_addr address;
	char canonical[INET6_ADDRSTRLEN];
	const bool is_address = uv_inet_pton(family, host, &address) == 0 &&
	                        uv_inet_ntop(family, &address, canonical, sizeof canonical) == 0;
	struct name_search search = {.host = is_address ? canonical : host,
	                             .is_address = is_address};

	crypt32_visit_names(lib, certificate, compare_name, &search);
	if (search.is_found)
		return CODE_OK;
	if (crypt32_conclude(lib, CODE_OK, error) != CODE_OK)
		return CODE_UNSUPPORTED;
	for (char *at = search.seen; *at != '\0'; at++)
		if (*at < ' ' || *at > '~')
			*at = '?';
	return error_set(error, CODE_DENIED,
	                 "the server's certificate is for %s, not for %s: use one of its names, or "
	                 "give the server another certificate",
	                 search.seen[0] != '\0' ? search.seen : "no name", host);
}

static enum code explain(DWORD verdict, bool has_authorities, struct error *error)
{
	const HRESULT result = (HRESULT)verdict;
	const bool is_unknown = result == CERT_E_UNTRUSTEDROOT || result == CERT_E_CHAINING;

	if (system_is_shortage(verdict))
		return system_failure(error, verdict, "cannot verify the server's certificate");
	if (is_unknown && has_authorities)
		return error_set(
		    error, CODE_DENIED,
		    "the server's certificate is not signed by an authority in the "
		    "file that `ca` names: add the certificate of its authority there");
	if (is_unknown)
		return error_set(error, CODE_DENIED,
		                 "the server's certificate is not signed by an authority that this "
		                 "computer trusts: import the certificate of its authority into "
		                 "Cert:\\LocalMachine\\Root, or set `ca`");
	if (result == CERT_E_EXPIRED)
		return error_set(
		    error, CODE_DENIED,
		    "the server's certificate, or that of its authority, has expired "
		    "or is not valid yet: renew it, or correct the clock of this host");
	if (result == CERT_E_WRONG_USAGE)
		return error_set(error, CODE_DENIED,
		                 "the server's certificate is not meant for servers: give the "
		                 "server one with the usage Server Authentication");
	return error_set(error, CODE_DENIED, "the server's certificate is not valid: %s",
	                 text_reason(verdict).text);
}

/* Returns 0, or the HRESULT that says what is wrong with the chain. Any fault counts, even one that
 * the TLS policy accepts. */
static DWORD judge_chain(const struct crypt32 *lib, const CERT_CHAIN_CONTEXT *chain)
{
	const DWORD faults = chain->TrustStatus.dwErrorStatus;
	SSL_EXTRA_CERT_CHAIN_POLICY_PARA tls = {.cbSize = sizeof tls,
	                                        .dwAuthType = AUTHTYPE_SERVER};
	CERT_CHAIN_POLICY_PARA policy = {.cbSize = sizeof policy,
	                                 .dwFlags = CERT_CHAIN_POLICY_IGNORE_INVALID_NAME_FLAG,
	                                 .pvExtraPolicyPara = &tls};
	CERT_CHAIN_POLICY_STATUS status = {.cbSize = sizeof status};

	tls.fdwChecks = SECURITY_FLAG_IGNORE_CERT_CN_INVALID;
	if ((faults & CERT_TRUST_IS_PARTIAL_CHAIN) != 0)
		return (DWORD)CERT_E_CHAINING;
	if (!lib->verify_policy(CERT_CHAIN_POLICY_SSL, chain, &policy, &status))
		return GetLastError() != 0 ? GetLastError() : (DWORD)TRUST_E_FAIL;
	return status.dwError == 0 && faults != 0 ? (DWORD)TRUST_E_FAIL : status.dwError;
}

/* dwExclusiveFlags lets an intermediate CA be trusted by itself. Wine 8 rejects that field, so the
 * call is repeated without it. */
static bool create_engine(const struct crypt32 *lib, HCERTSTORE authorities,
                          HCERTCHAINENGINE *engine)
{
	CERT_CHAIN_ENGINE_CONFIG config = {
	    .cbSize = sizeof config,
	    .dwFlags = CERT_CHAIN_USE_LOCAL_MACHINE_STORE | CERT_CHAIN_CACHE_ONLY_URL_RETRIEVAL,
	    .hExclusiveRoot = authorities,
	    .dwExclusiveFlags = CERT_CHAIN_EXCLUSIVE_ENABLE_CA_FLAG,
	};

	if (lib->create_engine(&config, engine))
		return true;
	config.cbSize = offsetof(CERT_CHAIN_ENGINE_CONFIG, dwExclusiveFlags);
	return lib->create_engine(&config, engine);
}

enum code trust_check_chain(const struct crypt32 *lib, const CERT_CONTEXT *certificate,
                            HCERTSTORE authorities, struct error *error)
{
	char for_servers[] = szOID_PKIX_KP_SERVER_AUTH, *usages[] = {for_servers};
	CERT_CHAIN_PARA wishes = {.cbSize = sizeof wishes, .RequestedUsage.Usage = {1, usages}};
	HCERTCHAINENGINE engine = HCCE_LOCAL_MACHINE;
	const CERT_CHAIN_CONTEXT *chain = NULL;
	enum code code = CODE_OK;

	if (authorities != NULL && !create_engine(lib, authorities, &engine))
		return system_failure(error, GetLastError(),
		                      "cannot use the CA certificates in the file that `ca` names");
	/* The certificate's own store holds the other certificates that the server sent. */
	if (lib->chain(engine, certificate, NULL, certificate->hCertStore, &wishes, 0, NULL,
	               &chain)) {
		const DWORD verdict = judge_chain(lib, chain);

		code = verdict == 0 ? CODE_OK : explain(verdict, authorities != NULL, error);
		lib->free_chain(chain);
	} else {
		code =
		    system_failure(error, GetLastError(), "cannot verify the server's certificate");
	}
	if (authorities != NULL)
		lib->free_engine(engine);
	return code;
}
