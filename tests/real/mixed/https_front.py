# SPDX-License-Identifier: Apache-2.0
"""The HTTPS server of a product, in the place of the one in the Windows kernel. It speaks TLS only
while the product's stand-in runs, and its health page fails while the file C:/sick exists.

usage: https_front.py DRIVE CERTIFICATE PORT PAGE BACKEND

BACKEND is the port of product.c, or the file in which appcmd.c keeps the state of a pool.
"""

import contextlib
import http.server
import socket
import sys
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[2]))

from lab import tls  # noqa: E402


def runs(backend):
    if not backend.isdigit():
        return Path(backend).read_text().startswith("Started")
    with contextlib.suppress(OSError), socket.create_connection(("127.0.0.1", int(backend))):
        return True
    return False


def main(drive, certificate, port, page, backend):
    class Handler(http.server.BaseHTTPRequestHandler):
        def do_GET(self):
            is_sick = Path(drive, "sick").exists()
            self.send_response(404 if self.path != page else 503 if is_sick else 200)
            self.send_header("Content-Length", "0")
            self.end_headers()

        def log_message(self, *_):
            pass

    class Server(tls.Server):
        def finish_request(self, request, client_address):
            if runs(backend):
                super().finish_request(request, client_address)

    with Server(("0.0.0.0", int(port)), Handler, tls.server_context(certificate)) as server:
        print("listening", flush=True)
        server.serve_forever()


if __name__ == "__main__":
    main(*sys.argv[1:])
