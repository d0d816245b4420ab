/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Socket addresses from configured addresses.
 */
#include "daemon/base/endpoint.h"

#include <string.h>

#include "config/text.h"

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

struct udp_endpoint endpoint_at(const struct address *address, uint16_t port)
{
	struct udp_endpoint endpoint = {.family = address->family, .port = port};

	memcpy(endpoint.bytes, address->bytes, sizeof endpoint.bytes);
	return endpoint;
}

struct udp_endpoint endpoint_of_socket(const struct sockaddr *from)
{
	struct udp_endpoint endpoint = {0};

	if (from->sa_family == AF_INET) {
		const struct sockaddr_in *v4 = (const struct sockaddr_in *)from;

		endpoint.family = ADDRESS_IPV4;
		endpoint.port = ntohs(v4->sin_port);
		memcpy(endpoint.bytes, &v4->sin_addr, sizeof v4->sin_addr);
	} else if (from->sa_family == AF_INET6) {
		const struct sockaddr_in6 *v6 = (const struct sockaddr_in6 *)from;

		endpoint.family = ADDRESS_IPV6;
		endpoint.port = ntohs(v6->sin6_port);
		memcpy(endpoint.bytes, &v6->sin6_addr, sizeof v6->sin6_addr);
	}
	return endpoint;
}

struct address endpoint_address(const struct udp_endpoint *endpoint)
{
	struct address address = {.family = endpoint->family};

	memcpy(address.bytes, endpoint->bytes, sizeof address.bytes);
	return address;
}

void endpoint_to_socket(struct sockaddr_storage *out, const struct udp_endpoint *endpoint)
{
	const struct address address = endpoint_address(endpoint);

	endpoint_fill(out, &address, endpoint->port);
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

struct endpoint_string endpoint_string(const struct udp_endpoint *endpoint)
{
	const struct address address = endpoint_address(endpoint);
	struct endpoint_string out = {""};

	text_append(out.text, sizeof out.text, address.family == ADDRESS_IPV6 ? "[%s]:%u" : "%s:%u",
	            address_string(&address).text, endpoint->port);
	return out;
}
