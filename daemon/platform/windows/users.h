/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Windows accounts, identified by their SID, and the access control lists of our files.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <winsock2.h>
#include <windows.h>

#include "daemon/platform/files.h"
#include "daemon/platform/platform.h"

/* The SID of the user; borrowed from `user`. */
void *account_sid(const struct user *user);

/* Sets only the identity, of any user or group. May wait for a domain controller, unless the name
 * begins with ".\". CODE_NOT_FOUND. */
enum code account_look_up(const char *name, struct user *user, struct error *error);

/* Fails if the user of this process cannot be determined. The functions below then take it for a
 * stranger. After one success they cannot. */
enum code account_know_self(struct error *error);
/* Whether it is the user of this process. */
bool account_is_self(void *sid);

/* The SID of "NT SERVICE\failoverd" in text. Windows derives it from the name, so it is the same on
 * every host; the service has it whatever user it runs as. */
extern const char ACCOUNT_DAEMON[];

/* Whether it is SYSTEM, the group Administrators, the service, or the user of this process: all of
 * them can read and change the files of the daemon anyway. */
bool account_is_trusted(void *sid);

/* Whether the file of a secret may grant it access. */
bool account_may_know(void *sid, enum secret_kind kind);

/* CODE_DENIED: the file or directory belongs to another user, who can grant themselves any right.
 * CODE_NOT_FOUND. */
enum code account_check_owner(const char *path, struct error *error);

/* Whether a trusted account, or that of the service, has made the pipe, job or event of this
 * handle. Any user can make one with a name that is free. */
bool account_has_made(void *object);

/* Whether the service failoverd runs as this user. Asks the service control manager. */
bool account_is_of_service(void *sid);

/* "DOMAIN\NAME", or the SID in text where it has no name. */
struct account_name {
	char text[160];
};
struct account_name account_name_of(void *sid);

/* The SID of a process's user, as text. False: unavailable. */
bool account_of_process(uint32_t pid, char *sid, size_t size);

/* The SID to which an entry of an access control list (a pointer to its ACE_HEADER) grants one of
 * these rights; NULL: none. It points into the entry. */
void *account_allowed(const void *entry, uint32_t rights);

/* For what is to be made at `path`, with `mode` as in files.h. *rights is for LocalFree; NULL: it
 * takes those of its directory. False: they cannot be determined. */
bool rights_for(const wchar_t *path, int mode, bool is_directory, PSECURITY_DESCRIPTOR *rights);
