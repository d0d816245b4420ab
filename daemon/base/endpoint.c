/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Socket addresses from configured addresses.
 */
#include "daemon/base/endpoint.h"

#include <string.h>

void endpoint_fill(struct sockaddr_storage *out, const struct address *address, uint16_t port)
{
	memset(out, 0, sizeof *out);
	if (address->family == ADDRESS_IPV4) {
		struct sockaddr_in *v4 = (struct sockaddr_in *)out;

		v4->sin_family = AF_INET;
		v4->sin_port = htons(port);
		memcpy(&v4->sin_addr, address->bytes, sizeof v4->sin_addr);
	} else {
		struct sockaddr_in6 *v6 = (struct sockaddr_in6 *)out;

		v6->sin6_family = AF_INET6;
		v6->sin6_port = htons(port);
		memcpy(&v6->sin6_addr, address->bytes, sizeof v6->sin6_addr);
	}
}

bool endpoint_is_at(const struct sockaddr *from, const struct address *address)
{
	if (from->sa_family == AF_INET)
		return address->family == ADDRESS_IPV4 &&
		       memcmp(address->bytes, &((const struct sockaddr_in *)from)->sin_addr, 4) ==
		           0;
	return from->sa_family == AF_INET6 && address->family == ADDRESS_IPV6 &&
	       memcmp(address->bytes, &((const struct sockaddr_in6 *)from)->sin6_addr, 16) == 0;
}
