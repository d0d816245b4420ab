# SPDX-License-Identifier: Apache-2.0
"""A stand-in for the metadata service and for two calls of the EC2 API, which change a route of the
machine that it runs in. An instance and its interface are named after their address.

usage: ec2.py DIRECTORY

The directory has key.pem and certificate.pem. While it has a file `down`, the API fails; while it
has `hangs`, it does not answer; while it has `delays-ADDRESS`, ReplaceRoute from there waits.
"""

import http.server
import json
import pathlib
import ssl
import subprocess
import sys
import threading
import time
import urllib.parse

DIRECTORY = pathlib.Path(sys.argv[1])
TABLE, DESTINATION = "rtb-0123456789abcdef0", "192.0.2.100/32"
KEY = "of-the-instance-profile"


class Handler(http.server.BaseHTTPRequestHandler):
    def answer(self, text, status=200):
        self.send_response(status)
        self.send_header("Content-Length", str(len(text)))
        self.end_headers()
        self.wfile.write(text.encode())

    def log_message(self, *_):
        pass


class Metadata(Handler):
    def do_PUT(self):
        self.answer("token")

    def do_GET(self):
        self.answer(
            {
                "instance-id": f"i-{self.client_address[0]}",
                "interface-id": f"eni-{self.client_address[0]}",
                "": "node",
                "node": json.dumps(
                    {
                        "AccessKeyId": KEY,
                        "SecretAccessKey": "none",
                        "Token": "none",
                        "Expiration": "2100-01-01T00:00:00Z",
                    }
                ),
            }[self.path.rpartition("/")[2]]
        )


def wait_while(name):
    while (DIRECTORY / name).exists():
        time.sleep(0.05)


class Api(Handler):
    target = "nobody"

    def refuse(self, code, status):
        self.answer(
            f"<Response><Errors><Error><Code>{code}</Code><Message>{code}</Message>"
            "</Error></Errors></Response>",
            status,
        )

    def do_POST(self):
        asked = dict(
            urllib.parse.parse_qsl(self.rfile.read(int(self.headers["Content-Length"])).decode())
        )
        print(asked["Action"], "from", self.client_address[0], flush=True)
        if (DIRECTORY / "hangs").exists():
            wait_while("hangs")
        elif (DIRECTORY / "down").exists():
            self.refuse("Unavailable", 503)
        elif KEY not in self.headers["Authorization"]:
            self.refuse("AuthFailure", 401)
        elif TABLE not in asked.values():
            self.refuse("InvalidRouteTableID.NotFound", 400)
        elif asked["Action"] == "ReplaceRoute":
            wait_while(f"delays-{self.client_address[0]}")
            Api.target = asked["NetworkInterfaceId"].removeprefix("eni-")
            subprocess.run(
                ["ip", "route", "replace", asked["DestinationCidrBlock"], "via", Api.target],
                check=True,
            )
            print("routed to", Api.target, flush=True)
            self.answer("<ReplaceRouteResponse><return>true</return></ReplaceRouteResponse>")
        else:
            self.answer(
                "<DescribeRouteTablesResponse><routeTableSet><item><routeSet><item>"
                f"<destinationCidrBlock>{DESTINATION}</destinationCidrBlock>"
                f"<instanceId>i-{Api.target}</instanceId>"
                "</item></routeSet></item></routeTableSet></DescribeRouteTablesResponse>"
            )


def main():
    metadata = http.server.ThreadingHTTPServer(("169.254.169.254", 80), Metadata)
    api = http.server.ThreadingHTTPServer(("", 443), Api)
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    tls.load_cert_chain(DIRECTORY / "certificate.pem", DIRECTORY / "key.pem")
    api.socket = tls.wrap_socket(api.socket, server_side=True, do_handshake_on_connect=False)
    threading.Thread(target=metadata.serve_forever).start()
    print("ready", flush=True)
    api.serve_forever()


if __name__ == "__main__":
    main()
