# SPDX-License-Identifier: Apache-2.0
"""`failoverd status --watch` at a terminal: it follows the cluster, obeys its keys, and leaves the
terminal as it was. Pictures are compared with those in screens/, numbers aside."""

import pathlib
import re
import shutil

import pytest

from lab.loopback import BINARY, DONE, until
from daemon.terminal import Terminal

SCREENS = pathlib.Path(__file__).parent / "screens"
pytestmark = pytest.mark.skipif(shutil.which("tmux") is None, reason="tmux is not installed")


@pytest.fixture(name="cluster", scope="module")
def make_cluster(shared):
    """With two roles on alpha."""
    text = shared.config.read_text(encoding="ascii")
    role = text[text.index("[role web]") :].replace("web", "mail").replace("app", "post")
    shared.config.write_text(text + role, encoding="ascii")
    shared.start().owned("alpha")
    until(lambda: shared.alpha.ask("status").returncode == DONE, "both roles are up")
    return shared


@pytest.fixture(name="terminal")
def make_terminal(cluster, tmp_path):
    words = [BINARY, "status", "--watch", "--run-dir", cluster.alpha.path / "run"]
    with Terminal(tmp_path, words) as terminal:
        until(lambda: "ROLE" in terminal.shown(), "the status is shown")
        yield terminal


def until_shown(terminal, name):
    """Numbers with their units keep their place."""
    expected = (SCREENS / f"{name}.txt").read_text(encoding="ascii").rstrip()

    def plain():
        text = re.sub(r"\d+(\.\d+)? (ms|s|min)\b", "TIME", terminal.shown())
        text = re.sub(r"(?<=process {5}up {9})\d+ +", "PID ", text)
        return re.sub(r" +", " ", re.sub(r" +$", "", text, flags=re.M)).rstrip()

    try:
        until(lambda: plain() == expected, f"it looks like screens/{name}.txt")
    finally:
        print(plain())


def is_chosen(terminal, name):
    return re.search(r"\033\[(0;)?7m(\033\[\d+m)*" + name, terminal.shown("-e"))


@pytest.mark.ci
def test_it_follows_a_move_without_a_key(cluster, terminal):
    until_shown(terminal, "overview")
    assert cluster.w1.ask("move", "web", "beta", "--wait").returncode == DONE
    until(lambda: re.search(r"^web +beta +up", terminal.shown(), re.M), "web is on beta")
    assert cluster.w1.ask("move", "web", "alpha", "--wait").returncode == DONE
    until(lambda: re.search(r"^web +alpha +up", terminal.shown(), re.M), "web is back")


@pytest.mark.ci
def test_keys_choose_open_and_sort(terminal):
    assert is_chosen(terminal, "web")
    terminal.press("Down")
    until(lambda: is_chosen(terminal, "mail"), "the next role is chosen")
    terminal.press("Enter")
    until_shown(terminal, "role")
    terminal.press("Escape", "s", "s")
    until(lambda: "sort: owner" in terminal.shown(), "it is the overview again")
    terminal.press("q")
    until(terminal.has_ended, "it ends")
    assert terminal.done.read_text() == "0\n"


def test_a_small_terminal_shows_the_top_and_scrolls(terminal):
    terminal.press("Enter")
    until(
        lambda: "nodes, in the order in which the role lists them" in terminal.shown(),
        "a role is open",
    )
    terminal.run("resize-window", "-x", "40", "-y", "6")
    until(lambda: terminal.shown().startswith("role web: up on alpha"), "it fits")
    assert terminal.shown().splitlines()[-1].startswith("q quit")
    terminal.press("Down", "Down")
    until(lambda: terminal.shown().startswith("vote of this member"), "it scrolls")


def test_the_chosen_role_is_in_sight_also_where_not_all_fit(terminal):
    terminal.run("resize-window", "-x", "80", "-y", "11")
    terminal.press("Down")
    until(
        lambda: is_chosen(terminal, "mail") and not re.search("^web ", terminal.shown(), re.M),
        "the last role has taken the place of the first",
    )
    assert terminal.shown().startswith("cluster local") and "ROLE" in terminal.shown()
    terminal.press("Up")
    until(lambda: is_chosen(terminal, "web"), "the first role is back")


def test_the_chosen_role_stands_out_without_colours(cluster, tmp_path):
    words = ["NO_COLOR=1", BINARY, "status", "--watch", "--run-dir", cluster.alpha.path / "run"]
    with Terminal(tmp_path, words) as terminal:
        until(lambda: is_chosen(terminal, "web"), "the first role is chosen")
        assert not re.search(r"\033\[(\d+;)*3[1-7]m", terminal.shown("-e"))


@pytest.mark.parametrize("key", ["C-c", "q"])
def test_the_terminal_is_left_as_it_was(terminal, key):
    terminal.press(key)
    until(terminal.has_ended, "it ends")
    assert (
        terminal.done.with_name("before").read_text()
        == terminal.done.with_name("after").read_text()
    )
    assert terminal.shown().strip() == ""
    assert terminal.run("display", "-p", "#{cursor_flag} #{wrap_flag} #{alternate_on}") == "1 1 0\n"


def test_a_daemon_that_ends_leaves_no_old_status(cluster, terminal):
    cluster.alpha.end()
    until(lambda: "the daemon is not running" in terminal.shown(), "it says so")
    assert "ROLE" not in terminal.shown()
    cluster.alpha.start()
    until(lambda: "ROLE" in terminal.shown(), "it is back")


def test_a_line_as_wide_as_the_terminal_keeps_its_last_column(terminal):
    title = "cluster local, seen by alpha: healthy"
    terminal.run("resize-window", "-x", str(len(title)))
    terminal.press("Down")
    until(lambda: is_chosen(terminal, "mail"), "it is drawn at the new width")
    assert terminal.shown().splitlines()[0] == title
