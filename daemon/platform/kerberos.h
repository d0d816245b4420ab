/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Kerberos as the system provides it: either with keytabs, or with domain accounts. The functions
 * for the method that the system lacks return CODE_UNSUPPORTED. Calls block for as long as the
 * system lets them.
 */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "proto/base/error.h"

enum { KERBEROS_NAME_BYTES = 256 };

/* Makes these bytes the client keytab of this process and its children, without a file on disk. */
enum code kerberos_use_keys(const uint8_t *keytab, size_t length, struct error *error);

/* Gets a ticket for the service principal name (SPN), and decrypts it with the keytab. Returns
 * CODE_NOT_FOUND if no account has the name, and CODE_DENIED if the keytab lacks the SPN's key. */
enum code kerberos_try_spn(const char *spn, const char *keytab, struct error *error);

/* Finds the account, "DOMAIN\name", that has an SPN or a user principal name. Returns
 * CODE_NOT_FOUND if no account has it, and CODE_INVALID if several do. */
enum code kerberos_account_of(const char *name, char account[KERBEROS_NAME_BYTES],
                              struct error *error);
