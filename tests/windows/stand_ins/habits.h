/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The parts of the library that gives wine the habits of Windows; README.md lists the habits.
 */
#pragma once

#include <winsock2.h>
#include <windows.h>

/*
 * Makes the program call `ours` in place of a function of a system library, whether the program
 * imports that function or asks GetProcAddress for it. The stand-ins themselves, and the libraries
 * of wine, still call the original. Both names have to outlive the process. Returns what
 * the program has called until now; NULL: the library is not loaded.
 */
void *imports_replace(const char *library, const char *name, void *ours);

/* Each of these installs one habit, before the program begins. */
void imports_begin(void);
void tokens_begin(void);
void pipe_rights_begin(void);
void logons_begin(void);
void binding_begin(void);
void scanning_begin(void);
void stalling_begin(void);
void services_begin(void);
void network_begin(void);

/* Room for any SID. */
union sid_room {
	SID sid;
	BYTE bytes[SECURITY_MAX_SID_SIZE];
};

/* Makes the token, and all tokens that derive from it, name `sid` as their user. */
bool token_set_user(HANDLE token, PSID sid);
/* The user of this process. False: it is wine's own, the administrator at the console. */
bool token_user(union sid_room *user);
/* Whether this process runs as LocalSystem. */
bool token_is_system(void);

/* The scanner receives these in its mailslot, and closes each handle at that tick count. */
struct scanned_file {
	HANDLE handle;
	ULONGLONG until;
};
static const char SCANNER_MAILSLOT[] = "\\\\.\\mailslot\\lab-scanner";
/* This shared memory holds the process id of the scanner. */
static const char SCANNER_ID[] = "Global\\lab-scanner";
