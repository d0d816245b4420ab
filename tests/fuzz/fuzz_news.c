/* SPDX-License-Identifier: Apache-2.0 */
/*
 * News of the kernel about addresses and links, with any content in a frame that is right: what is
 * handed on can be used as it is.
 */
#include <assert.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>

#include "daemon/platform/linux/net/netlink.h"

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t length);

enum { CONTENT_BYTES = 4096 };

static void hear(void *context, const struct network_change *change)
{
	(void)context;
	assert(strnlen(change->by, sizeof change->by) < sizeof change->by);
	assert(strnlen(change->link.interface, sizeof change->link.interface) <
	       sizeof change->link.interface);
}

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t length)
{
	static int ends[2] = {-1, -1};
	static struct network network;
	if (ends[0] < 0) {
		if (socketpair(AF_UNIX, SOCK_DGRAM, 0, ends) != 0)
			abort();
		network.news = mnl_socket_fdopen(ends[0]);
		assert(network.news != NULL);
	}
	if (length == 0 || length > CONTENT_BYTES)
		return 0;
	static const uint16_t types[] = {RTM_NEWADDR, RTM_DELADDR, RTM_NEWLINK, RTM_DELLINK};
	struct {
		struct nlmsghdr head;
		uint8_t content[CONTENT_BYTES];
	} message = {.head = {.nlmsg_len = (uint32_t)(sizeof(struct nlmsghdr) + length - 1),
	                      .nlmsg_type = types[bytes[0] % 4]}};
	memcpy(message.content, bytes + 1, length - 1);
	const size_t size = message.head.nlmsg_len;
	assert(send(ends[1], &message, size, 0) == (ssize_t)size);
	network_news_read(&network, hear, NULL);
	return 0;
}
