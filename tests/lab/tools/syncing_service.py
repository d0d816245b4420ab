# SPDX-License-Identifier: Apache-2.0
"""An HTTP server that syncs a write to a file in its working directory for each request.

It answers with the name of its host and the time of its start, or with status 500 and the error.
"""

import contextlib
import os
import socket
import threading
import time

PORT = 8080
RECORD_BYTES = 4096
IDENTITY = f"{socket.gethostname()} {time.time_ns() // 1000}"


def serve(connection, file):
    with contextlib.suppress(OSError), connection:
        connection.settimeout(10)
        if not (request := connection.recv(RECORD_BYTES)):
            return
        try:
            if os.write(file, request.ljust(RECORD_BYTES)) < RECORD_BYTES:
                raise OSError("short write")
            os.fdatasync(file)
            answer = f"200 OK\r\n\r\n{IDENTITY}"
        except OSError as error:
            answer = f"500 Internal Server Error\r\n\r\n{error}"
        connection.sendall(f"HTTP/1.0 {answer}\n".encode())


def main():
    file = os.open("requests", os.O_WRONLY | os.O_APPEND | os.O_CREAT, 0o644)
    listener = socket.create_server(("", PORT), backlog=511)
    while True:
        try:
            threading.Thread(target=serve, args=(listener.accept()[0], file), daemon=True).start()
        except (OSError, RuntimeError) as error:  # no descriptor, or no memory for a thread
            print(error, flush=True)
            time.sleep(1)


main()
