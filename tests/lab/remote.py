# SPDX-License-Identifier: Apache-2.0
"""What ssh is between real hosts: a command that runs `failoverd` on the machine of a member.

The machines share a file system, and so a socket. Like ssh, what runs there goes on when the
client is killed, and what the login prints stands before its output.
"""

import json
import os
import socketserver
import subprocess
import sys
import threading

from . import paths

CLIENT = """
import json, socket, sys
with socket.socket(socket.AF_UNIX) as server:
    server.connect(sys.argv[1])
    given = [sys.argv[2], sys.argv[3:], sys.stdin.read()]
    server.sendall(json.dumps(given).encode() + b"\\n")
    with server.makefile("rb") as answers:
        code, out, err = json.loads(answers.readline())
sys.stdout.write(out)
sys.stderr.write(err)
sys.exit(code)
"""
#: Of ssh, when it does not reach the host.
UNREACHABLE = 255


class Remote:
    """`before(member, words)` is called before each command; what it returns, if anything, is the
    answer instead: (exit code, standard output, standard error)."""

    def __init__(self, cluster):
        self.cluster = cluster
        self.before = lambda member, words: None
        self.calls = []
        self._socket = cluster.lab.directory / "remote.sock"
        self._client = cluster.lab.directory / "remote.py"
        self._client.write_text(CLIENT)
        remote = self

        class Handler(socketserver.StreamRequestHandler):
            def handle(self):
                member, words, given = json.loads(self.rfile.readline())
                answer = json.dumps(remote._answer(member, words, given)).encode() + b"\n"
                try:
                    self.wfile.write(answer)
                except BrokenPipeError:
                    pass

        self._server = socketserver.ThreadingUnixStreamServer(str(self._socket), Handler)
        threading.Thread(target=self._server.serve_forever, daemon=True).start()

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self._server.shutdown()
        self._server.server_close()

    @property
    def command(self):
        """The words that a command of failoverd gets behind `--`."""
        return [sys.executable, str(self._client), str(self._socket), "%m"]

    def _answer(self, name, words, given):
        self.calls.append((name, words[2]))
        instead = self.before(name, words)
        if instead is not None:
            return instead
        member = self.cluster.members[name]
        if member.daemon is None:
            return UNREACHABLE, "", f"connect to host {name}: No route to host\n"
        done = subprocess.run(
            [
                paths.tool("host"),
                "enter",
                str(member.host.pid),
                member.binary,
                *words[1:],
                *member.options("config", "key", "state-dir", "run-dir"),
            ],
            input=given,
            capture_output=True,
            text=True,
            env=os.environ,
        )
        return done.returncode, done.stdout, done.stderr

    def start(self, name, *words, verb="config"):
        """Begins `failoverd VERB WORDS -- COMMAND` on the machine of a member."""
        member = self.cluster.members[name]
        return member.host.start(
            verb,
            [
                member.binary,
                verb,
                *words,
                *member.options("config", "key", "state-dir", "run-dir"),
                "--",
                *self.command,
            ],
        )

    def config(self, name, *words, verb="config"):
        """The same to its end: (exit code, output)."""
        program = self.start(name, *words, verb=verb)
        program.is_expected_to_end = True
        return program.wait_end(120), program.text()
