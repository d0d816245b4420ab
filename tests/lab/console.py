# SPDX-License-Identifier: Apache-2.0
"""The local console, `failoverd web --console`, as a process and as a client of its protocol."""

import contextlib
import http.client
import json
import shutil
import subprocess
import tempfile
import urllib.parse
from pathlib import Path

from . import paths

PATIENCE = 60  # s


def install(directory):
    """Puts the programs side by side, as a package does, and returns the path of failoverd."""
    directory.mkdir(exist_ok=True)
    for program in paths.FAILOVERD, paths.TOOLS, paths.BUILD / "tools/web/failoverd-web":
        if not (directory / program.name).exists():
            shutil.copy(program, directory)
    return directory / "failoverd"


class Console:
    """One process. `url` has the token, which works once: either a browser opens it, or `log_in`.

    `wrapper` are words before the program, such as those that change the user. In place of a
    member, `program` can give all words up to `web`, such as ["wine", "failoverd.exe"]."""

    def __init__(self, member, *options, wrapper=(), program=None):
        if member is not None:
            program = [*wrapper, install(member.places["run-dir"].parent / "programs")]
            options = (*member.options(), *options)
        self._log = tempfile.NamedTemporaryFile()  # noqa: SIM115
        self.process = subprocess.Popen(
            [*program, "web", "--console", *options],
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=self._log,
            text=True,
            start_new_session=True,
        )
        self.url = self.process.stdout.readline().strip()
        assert self.url, self.log
        parts = urllib.parse.urlsplit(self.url)
        self.host, self.port = parts.hostname, parts.port
        self.token, self.session = parts.fragment.removeprefix("token="), None

    @property
    def log(self):
        return Path(self._log.name).read_text(errors="replace")

    @contextlib.contextmanager
    def request(self, method, path, body=None, secret=None, headers=None):
        """Yields the response. The secret is that of the session unless one is given; "": none."""
        secret = self.session if secret is None else secret
        headers = ({"Authorization": f"Bearer {secret}"} if secret else {}) | (headers or {})
        client = http.client.HTTPConnection(self.host, self.port, PATIENCE)
        with contextlib.closing(client):
            client.request(method, path, body, headers)
            with client.getresponse() as response:
                yield response

    def ask(self, *words, **options):
        """Status and text."""
        with self.request(*words, **options) as response:
            return response.status, response.read().decode()

    def log_in(self):
        status, text = self.ask("POST", "/session", secret=self.token)
        assert status == 200, text
        answer = json.loads(text)
        self.session = answer["session"]
        return answer

    def start(self, *words, **options):
        """As `request`, for a command."""
        return self.request("POST", "/run", json.dumps({"words": words}), **options)

    def run(self, *words):
        """Exit code, standard output and standard error of a command that is permitted."""
        with self.start(*words) as response:
            assert response.status == 200, response.read()
            *lines, last = map(json.loads, response)
        out, err = ("".join(line.get(key, "") for line in lines) for key in ("out", "err"))
        return last["exit"], out, err

    def close(self):
        self.process.terminate()
        try:
            self.process.wait(PATIENCE)
        finally:
            self.process.kill()
            self.process.stdout.close()
            self._log.close()

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.close()


def start_console(member):
    """Starts a console on the machine of a member of the lab, and returns its address. It ends with
    that machine."""
    words = [install(member.directory / "programs"), "web", "--console", *member.options()]
    console = member.host.start("console", words)
    console.wait_line("#token=")
    return next(word for word in console.text().split() if "#token=" in word)
