/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Chooses the principal with which a keytab logs in. Kerberos takes the first principal. In the
 * keytab of a host that has joined a domain, the first is host/NAME, but only NAME$ can log in.
 */
#pragma once

#include "daemon/platform/kerberos.h"

/* Makes this process and its children log in with the keytab; tickets are kept in memory. `account`
 * receives the first principal without a slash, or "" if there is none, in which case Kerberos
 * chooses. */
enum code keytab_use(const char *path, char account[KERBEROS_NAME_BYTES], struct error *error);
