/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Loads dnsapi.dll. A file of its own, so that a test can link a fake name server instead.
 */
#include "daemon/platform/windows/net/dns_api.h"

#include "daemon/platform/windows/system.h"

struct dns_api dns_api_of_system(void)
{
	static const char library[] = "dnsapi.dll";
	return (struct dns_api){
	    .query = (dns_api_query)system_function(library, "DnsQuery_UTF8"),
	    .modify = (dns_api_modify)system_function(library, "DnsModifyRecordsInSet_UTF8"),
	    .release = (dns_api_release)system_function(library, "DnsFree"),
	};
}
