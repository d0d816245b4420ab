/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The functions of dnsapi.dll as a table, so that only the processes that use them load it.
 */
#pragma once

#include <winsock2.h>
#include <windows.h>

#include <windns.h>

typedef DNS_STATUS(WINAPI *dns_api_query)(PCSTR name, WORD type, DWORD options, IP4_ARRAY *servers,
                                          DNS_RECORDA **found, void **reserved);
typedef DNS_STATUS(WINAPI *dns_api_modify)(DNS_RECORDA *added, DNS_RECORDA *removed, DWORD options,
                                           HANDLE credentials, IP4_ARRAY *servers, void *reserved);
typedef void(WINAPI *dns_api_release)(void *data, DNS_FREE_TYPE type);

struct dns_api {
	dns_api_query query;
	dns_api_modify modify;
	dns_api_release release;
};

/* Returns the function table, with NULL for each function that this system lacks. */
struct dns_api dns_api_of_system(void);
