/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Uses the GSS-API (RFC 2744) of the library that nsupdate(1) needs anyway. The library is loaded
 * on demand, and only by a helper that exits after one call, so its objects are not released.
 */
#include "daemon/platform/kerberos.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#include "daemon/platform/library.h"

enum code kerberos_use_keys(const uint8_t *keytab, size_t length, struct error *error)
{
	char path[32];
	const int file = memfd_create("keytab", 0); /* without close-on-exec: children inherit it */
	(void)snprintf(path, sizeof path, "/proc/self/fd/%d", file);
	if (file >= 0 && write(file, keytab, length) == (ssize_t)length &&
	    setenv("KRB5_CLIENT_KTNAME", path, 1) == 0)
		return CODE_OK;
	(void)error_set(error, CODE_SYSTEM, "cannot hold the keytab in memory: %s",
	                strerror(errno));
	if (file >= 0)
		(void)close(file);
	return CODE_SYSTEM;
}

struct token {
	size_t length;
	const char *bytes;
};

struct gss {
	uint32_t (*import)(uint32_t *minor, struct token *text, void *type, void **name);
	uint32_t (*init)(uint32_t *minor, void *credentials, void **context, void *name,
	                 void *mechanism, uint32_t flags, uint32_t time, void *bindings,
	                 struct token *in, void **used, struct token *out, uint32_t *granted,
	                 uint32_t *lifetime);
	uint32_t (*accept)(uint32_t *minor, void **context, void *credentials, struct token *in,
	                   void *bindings, void **client, void **used, struct token *out,
	                   uint32_t *granted, uint32_t *lifetime, void **delegated);
	uint32_t (*display)(uint32_t *minor, uint32_t status, int kind, void *mechanism,
	                    uint32_t *more, struct token *text);
};

static enum code explain(const struct gss *gss, uint32_t status, enum code code,
                         struct error *error)
{
	enum { MECHANISM_CODE = 2 };
	struct token text = {0};
	uint32_t minor, more = 0;
	if (gss->display(&minor, status, MECHANISM_CODE, NULL, &more, &text) != 0)
		return error_set(error, code, "Kerberos error %u", status);
	return error_set(error, code, "%.*s", (int)text.length, text.bytes);
}

enum code kerberos_try_spn(const char *spn, const char *keytab, struct error *error)
{
	static const char *const file = "libgssapi_krb5.so.2";
	static const uint32_t SERVER_UNKNOWN = 0x96c73a07; /* KRB5KDC_ERR_S_PRINCIPAL_UNKNOWN */
	struct gss gss;
	const struct library_function functions[] = {{"gss_import_name", &gss.import},
	                                             {"gss_init_sec_context", &gss.init},
	                                             {"gss_accept_sec_context", &gss.accept},
	                                             {"gss_display_status", &gss.display}};
	struct token text = {strlen(spn), spn}, ticket = {0}, reply = {0};
	void *name = NULL, *client = NULL, *server = NULL;
	uint32_t minor = 0;
	if (!library_load(&file, 1, functions, sizeof functions / sizeof *functions))
		return error_set(error, CODE_UNSUPPORTED,
		                 "the Kerberos library %s is not installed", file);
	(void)setenv("KRB5_KTNAME", keytab, 1);
	/* no replay cache: the ticket never leaves this process */
	(void)setenv("KRB5RCACHETYPE", "none", 1);
	if (gss.import(&minor, &text, NULL, &name) != 0 ||
	    gss.init(&minor, NULL, &client, name, NULL, 0, 0, NULL, NULL, NULL, &ticket, NULL,
	             NULL) != 0)
		return explain(&gss, minor, minor == SERVER_UNKNOWN ? CODE_NOT_FOUND : CODE_SYSTEM,
		               error);
	if (gss.accept(&minor, &server, NULL, &ticket, NULL, NULL, NULL, &reply, NULL, NULL,
	               NULL) != 0)
		return explain(&gss, minor, CODE_DENIED, error);
	return CODE_OK;
}

enum code kerberos_account_of(const char *name, char account[KERBEROS_NAME_BYTES],
                              struct error *error)
{
	*account = '\0';
	return error_set(error, CODE_UNSUPPORTED,
	                 "the role has no resource with a keytab; try `kvno -k KEYTAB %s` with the "
	                 "keytab of its service",
	                 name);
}
