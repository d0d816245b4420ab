/* SPDX-License-Identifier: Apache-2.0 */
/*
 * One call of the system for each datagram. libuv makes three: it waits with a read of no bytes,
 * reads, and reads again to learn that there is no more. Here the read that waits has room for the
 * datagram. It takes the place of libuv's, with the same OVERLAPPED, so the end of it, errors and
 * closing remain libuv's business.
 *
 * That takes two fields of uv_udp_t that libuv does not document. A version that has them but never
 * calls the first reads as it always did.
 */
#include "daemon/platform/datagrams.h"

#include <stdlib.h>

/* No datagram is longer. One that is cut would end the read with a warning, which Windows reports
 * twice: to the caller, and to the loop. */
enum { LONGEST_BYTES = 64 * 1024 };

/* The system writes to all but the first while a read is pending. */
struct udp_inbox {
	bool is_posted; /* the last read of libuv was made here, and was not looked at yet */
	DWORD flags;
	int from_length;
	struct sockaddr_storage from;
	char bytes[LONGEST_BYTES];
};

/* libuv has Windows report no read that ends at once to the loop. Windows 7 got that wrong for
 * datagrams, which is why libuv avoids WSARecvFrom here. */
static int WSAAPI post(SOCKET socket, WSABUF *none, DWORD count, DWORD *length, DWORD *peek,
                       WSAOVERLAPPED *read, LPWSAOVERLAPPED_COMPLETION_ROUTINE routine)
{
	struct udp_inbox *inbox =
	    CONTAINING_RECORD(read, struct udp_reader, udp.recv_req.u.io.overlapped)->inbox;
	WSABUF room = {.len = sizeof inbox->bytes, .buf = inbox->bytes};
	(void)none, (void)count, (void)peek;
	inbox->is_posted = true;
	inbox->flags = 0;
	inbox->from_length = sizeof inbox->from;
	return WSARecvFrom(socket, &room, 1, length, &inbox->flags, (struct sockaddr *)&inbox->from,
	                   &inbox->from_length, read, routine);
}

/* Once the read has ended; `Internal` is its status. */
static bool has_datagram(const struct udp_reader *reader)
{
	return reader->inbox->is_posted && reader->udp.recv_req.u.io.overlapped.Internal == 0;
}

/* Without room libuv reads nothing, calls on_read with UV_ENOBUFS, and posts the next read. */
static void lend(uv_handle_t *handle, size_t suggested, uv_buf_t *buffer)
{
	const struct udp_reader *reader = CONTAINING_RECORD(handle, struct udp_reader, udp);
	if (has_datagram(reader))
		*buffer = uv_buf_init(NULL, 0);
	else
		reader->lend(handle, suggested, buffer);
}

static void on_read(uv_udp_t *udp, ssize_t length, const uv_buf_t *buffer,
                    const struct sockaddr *from, unsigned flags)
{
	const struct udp_reader *reader = CONTAINING_RECORD(udp, struct udp_reader, udp);
	struct udp_inbox *inbox = reader->inbox;
	const uv_buf_t room = uv_buf_init(inbox->bytes, sizeof inbox->bytes);
	const bool is_here = has_datagram(reader);
	inbox->is_posted = false;
	if (is_here)
		reader->received(udp, (ssize_t)udp->recv_req.u.io.overlapped.InternalHigh, &room,
		                 (const struct sockaddr *)&inbox->from, 0);
	else
		reader->received(udp, length, buffer, from, flags);
}

int platform_udp_read(struct udp_reader *reader)
{
	if (reader->inbox == NULL)
		reader->inbox = calloc(1, sizeof *reader->inbox);
	if (reader->inbox == NULL)
		return UV_ENOMEM;
	reader->udp.func_wsarecv = post;
	return uv_udp_recv_start(&reader->udp, lend, on_read);
}

void platform_udp_closed(struct udp_reader *reader)
{
	free(reader->inbox);
	reader->inbox = NULL;
}
