# SPDX-License-Identifier: Apache-2.0
"""The page of `check --all --html`, with members that answer nothing but markup."""

import html.parser
import json
import re
import socket
import threading

import pytest

from daemon.typed import REFUSED, failoverd

MARKUP = "<img src=//x onerror=a()>\"'&amp;</td></pre>"
#: Elements without an end (https://html.spec.whatwg.org/#void-elements).
VOID = {"meta"}


class Page(html.parser.HTMLParser):
    """Keeps the tags that are there, and the text of the body."""

    def __init__(self, text):
        super().__init__()
        self.open, self.tags, self.text, self.attributes = [], [], "", []
        self.feed(text)
        self.close()

    def handle_starttag(self, tag, attrs):
        self.tags.append(tag)
        self.attributes += attrs
        if tag not in VOID:
            self.open.append(tag)

    def handle_endtag(self, tag):
        assert self.open.pop() == tag, f"</{tag}> ends another element"

    def handle_data(self, data):
        if "body" in self.open:
            self.text += data


def facts(config):
    return {
        "version": MARKUP,
        "config": config,
        "voters": "v",
        "layers": [MARKUP],
        "roles": [{"name": MARKUP, "takeover_ms": 2750, "start_ms": 5000}],
        "hears": [{"member": "beta", "paths": [True, False]}],
        "check": {"missing": [MARKUP], "warnings": [MARKUP], "ago_ms": 1},
    }


#: What a daemon says when it is asked for a document of all members.
ANSWERS = {
    "checked": [{"member": "alpha", "ok": True, "text": "{}"}],
    "facts": [
        {"member": "alpha", "ok": True, "text": json.dumps(facts("a"))},
        {"member": "beta", "ok": True, "text": json.dumps(facts("b"))},
        {"member": "gamma", "ok": False, "error": MARKUP},
    ],
    "config": [
        {"member": name, "ok": True, "text": json.dumps({"lines": ["[cluster]", line]})}
        for name, line in (("alpha", "name = a"), ("beta", "name = " + MARKUP))
    ],
}


@pytest.fixture(name="run_dir")
def make_daemon(tmp_path):
    """The control socket of a daemon that is asked for each, each time after a greeting."""
    listener = socket.socket(socket.AF_UNIX)
    listener.bind(str(tmp_path / "control.sock"))
    listener.listen()

    def serve():
        for _ in ANSWERS:
            client = listener.accept()[0]
            with client, client.makefile() as lines:
                assert json.loads(lines.readline()) == {"verb": "version"}
                client.sendall(b'{"ok": true}\n')
                question = json.loads(lines.readline())
                answers = ANSWERS[question["document"]]
                first = {
                    "ok": True,
                    "cluster": MARKUP,
                    "self": "alpha",
                    "members": [answer["member"] for answer in answers],
                }
                client.sendall(
                    "".join(json.dumps(line) + "\n" for line in [first, *answers]).encode()
                )
                client.recv(1)  # until it is closed

    thread = threading.Thread(target=serve, daemon=True)
    thread.start()
    yield tmp_path
    listener.close()


@pytest.mark.ci
def test_the_page_is_whole_and_markup_stays_text(run_dir):
    result = failoverd("check", "--all", "--html", "--run-dir", run_dir)
    assert (result.code, result.err) == (REFUSED, "")
    page = Page(result.out)

    assert page.open == [], "every element ends"
    assert set(page.tags) == {
        "html",
        "head",
        "meta",
        "style",
        "title",
        "body",
        "h1",
        "h2",
        "p",
        "ul",
        "li",
        "b",
        "table",
        "tr",
        "th",
        "td",
        "pre",
    }
    # Cluster, role, two versions and two layers, a problem of all, a warning, a line.
    assert page.text.count(MARKUP) == 9
    assert page.text.index("Problems") < page.text.index("Warnings") < page.text.index("Members")
    assert "2 of 3 members answered alpha" in page.text and "2.750 s" in page.text


def test_the_page_needs_no_other_host(run_dir):
    text = failoverd("check", "--all", "--html", "--run-dir", run_dir).out
    page = Page(text)
    names = {name for name, _ in page.attributes}
    assert not names & {"src", "href", "action", "background"}
    assert not [name for name in names if name.startswith("on")]
    style = re.search("<style>(.*?)</style>", text, re.S)[1]
    assert "url(" not in style and "@import" not in style
    assert "prefers-color-scheme: dark" in style and "@media print" in style
