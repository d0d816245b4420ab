/* SPDX-License-Identifier: Apache-2.0 */
/*
 * One call of the system for each datagram. libuv makes three: it waits with a read of no bytes,
 * reads, and reads again to learn that there is no more. Here the read that waits has room for the
 * datagram. It takes the place of libuv's, with the same OVERLAPPED, so the end of it, errors and
 * closing remain libuv's business.
 *
 * That takes two fields of uv_udp_t that libuv does not document. A version that has them but never
 * calls the first reads as it always did.
 *
 * libuv asks Windows not to queue a completion for a read that ends at once, and works around a bug
 * of that mode: if the datagram is longer than the buffer, the result of the call does not tell
 * whether one is queued (uv__wsarecv_workaround in its src/win/winsock.c). A request that completed
 * twice would corrupt the loop. libuv's read of no bytes truncates every datagram; this one
 * truncates none, so plain WSARecvFrom is safe. libuv has a workaround for WSARecvFrom, too, but
 * does not use it itself, so nothing shows that it still works.
 */
#include "daemon/platform/datagrams.h"

#include <stdlib.h>

enum {
	/* The length in the header of UDP has 16 bits. Must not be less: see above. */
	LONGEST_BYTES = 64 * 1024,
	/* A turn of the loop makes about this many of these reads, but 33 times as many of libuv's.
	 * So a longer backlog is left to libuv. */
	BACKLOG = 8,
};

struct udp_inbox {
	LPFN_WSARECV peek; /* libuv's read of no bytes */
	unsigned streak;   /* reads that ended at once since the socket was last empty */
	bool is_posted;    /* the last read of libuv was made here, and was not looked at yet */
	/* The system writes to these while a read is pending. */
	DWORD flags;
	int from_length;
	struct sockaddr_storage from;
	char bytes[LONGEST_BYTES];
};

/* Called by libuv in place of WSARecv. */
static int WSAAPI post(SOCKET socket, WSABUF *none, DWORD count, DWORD *length, DWORD *peek,
                       WSAOVERLAPPED *read, LPWSAOVERLAPPED_COMPLETION_ROUTINE routine)
{
	struct udp_inbox *inbox =
	    CONTAINING_RECORD(read, struct udp_reader, udp.recv_req.u.io.overlapped)->inbox;
	WSABUF room = {.len = sizeof inbox->bytes, .buf = inbox->bytes};
	inbox->is_posted = inbox->streak < BACKLOG;
	if (!inbox->is_posted)
		return inbox->peek(socket, none, count, length, peek, read, routine);
	inbox->flags = 0;
	inbox->from_length = sizeof inbox->from;
	const int result =
	    WSARecvFrom(socket, &room, 1, length, &inbox->flags, (struct sockaddr *)&inbox->from,
	                &inbox->from_length, read, routine);
	inbox->streak = result == 0 ? inbox->streak + 1 : 0;
	return result;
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
	if (!is_here && from == NULL) /* libuv has found no more */
		inbox->streak = 0;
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
	if (reader->udp.func_wsarecv != post)
		reader->inbox->peek = reader->udp.func_wsarecv;
	reader->udp.func_wsarecv = post;
	return uv_udp_recv_start(&reader->udp, lend, on_read);
}

void platform_udp_closed(struct udp_reader *reader)
{
	free(reader->inbox);
	reader->inbox = NULL;
}
