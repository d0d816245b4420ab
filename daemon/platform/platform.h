/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Clocks, boot identity, users, and host checks. The headers of this directory are the contract
 * with the operating system. Each subdirectory implements all of them, mostly in a file of the same
 * name, and no other code may depend on which was built. Nothing here logs.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "config/config.h"
#include "proto/base/clock.h"
#include "proto/base/error.h"

/* The lease clock: monotonic, counts suspend, cannot fail, does not block. */
struct instant platform_now(void);

/* Minutes since midnight of the local time. For what people want at some time of the day, never for
 * leases. Does not block. */
uint16_t platform_minute(void);

/* By how much the lease clock has fallen behind the oscillator of this host, since a moment that is
 * the same for every process of this boot. A time daemon that slews the clock changes it; suspend
 * does not. Read to some microseconds, mostly. */
struct span platform_behind(void);

/* Differs after each boot of this host; the same for all processes between two boots. */
struct boot {
	uint8_t bytes[16];
};

/* Does not block. CODE_SYSTEM: the host does not provide one. */
enum code platform_boot(struct boot *boot, struct error *error);

enum { USER_IDENTITY_WORDS = 34, USER_PATH_BYTES = 256 };

/* A user of this host with what is needed to become it. */
struct user {
	uint64_t identity[USER_IDENTITY_WORDS]; /* the system's own */
	char name[NAME_BYTES]; /* "": it has none that fits, and then the next two mean nothing */
	char home[USER_PATH_BYTES];
	char shell[USER_PATH_BYTES];
};

/* All may block on the host's name service: call them at start, never in the loop. CODE_NOT_FOUND:
 * no such user. CODE_TOO_LARGE: it is in too many groups. */
enum code platform_user(const char *name, struct user *user, struct error *error);
/* Whether programs can be started as this user now. Windows has to log the account on first, which
 * a policy can forbid; each start tries that again. CODE_DENIED: the error says why not. */
enum code platform_user_can_run(const struct user *user, struct error *error);
/* The account for programs that have none of their own. Others use it, too, so it owns nothing. */
const char *platform_common_account(void);
/* The default accounts of fence agents ("": that of the daemon), and of the store of a witness. */
const char *platform_fence_account(void);
const char *platform_store_account(void);
/* An account without privileges that always exists and can always run programs. Other software uses
 * it, too, so it runs only network probes, and only if the common account cannot. "": none. */
const char *platform_spare_account(void);
/* What a user who lacks the rights for a command has to do, as "run this as ...". */
const char *platform_elevation_advice(void);
/* Whose rights this process has. */
enum code platform_self(struct user *user, struct error *error);
/* A user with fewer rights than this process who may write to the directory. CODE_NOT_FOUND: there
 * is none. */
enum code platform_lesser_writer(const char *directory, struct user *user, struct error *error);

/* For `check`. None changes anything. The error says what is missing and what to do. */

/* What a daemon may do beyond what every user may. */
enum right {
	RIGHT_ADDRESSES, /* add, remove and announce them */
	RIGHT_GATE,
	RIGHT_URGENCY, /* run and be in memory before others */
	RIGHT_USERS,   /* start and end programs as other users */
	RIGHT_REBOOT,
	RIGHTS
};
/* Whether process `pid` (0: this one) has it. CODE_DENIED or CODE_UNSUPPORTED: the sentence names
 * what is missing. CODE_SYSTEM: this process cannot find out. */
enum code platform_check_right(int64_t pid, enum right right, struct error *error);
/* CODE_EXISTS: the port is in use. CODE_NOT_FOUND: the address is not on this host. */
enum code platform_check_port(const struct address *address, uint16_t port, struct error *error);
/* CODE_NOT_FOUND: no such file. CODE_DENIED: others may read or replace it. For advice only:
 * platform_secret_read checks the file that it has opened. */
enum code platform_check_secret(const char *path, struct error *error);
/* Whether the system can track all processes of a resource, including those that detach.
 * CODE_UNSUPPORTED: it cannot; the error names the consequence. */
enum code platform_check_groups(struct error *error);
