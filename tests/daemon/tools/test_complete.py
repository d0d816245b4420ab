# SPDX-License-Identifier: Apache-2.0
"""Shells complete the commands of failoverd, with the scripts that the package installs."""

import os
import pathlib
import shutil
import subprocess

import pytest

from lab.loopback import BINARY as FAILOVERD

SCRIPTS = pathlib.Path(__file__).parents[3] / "scripts" / "completion"
CONFIG = "[role web]\nnodes = alpha\n[role mail]\n[node alpha]\n[witness w1]\n"
BASH = """. "$1"; shift
COMP_WORDS=("$@"); COMP_CWORD=$(($# - 1)); _failoverd; printf '%s\\n' "${COMPREPLY[@]}" """
FISH = "source $argv[1]; complete -C (string join ' ' -- $argv[2..-1])"
#: With stand-ins for the functions that show the offers.
ZSH = """_describe() { print -l -- ${${(P)2}%%:*} }; _files() { }
script=$1; shift; words=("$@"); CURRENT=$#; . $script"""


def complete(*words, config):
    done = subprocess.run(
        [FAILOVERD, "internal", "complete", "--config", config, "--", *words],
        capture_output=True,
        text=True,
        check=True,
    )
    return [line.split("\t")[0] for line in done.stdout.splitlines()]


@pytest.fixture
def config(tmp_path):
    file = tmp_path / "failoverd.ini"
    file.write_text(CONFIG)
    return str(file)


@pytest.mark.ci
@pytest.mark.parametrize(
    "words, expected",
    [
        (["mov"], ["move"]),
        (["move", ""], ["web", "mail"]),
        (["move", "w"], ["web"]),
        (["move", "web", ""], ["alpha"]),
        (["move", "--wait", "web", ""], ["alpha"]),
        (["move", "web", "alpha", ""], []),
        (["status", ""], ["web", "mail", "alpha", "w1"]),
        (["what-if", "alpha", "w"], ["w1"]),
        (["move", "--w"], ["--wait"]),
        (["config", ""], ["diff", "push", "rollback", "polkit", "add-role", "accept"]),
        (["config", "diff", "w"], ["w1"]),
        (["config", "push", "--w"], ["--without"]),
        (["help", "mov"], ["move"]),
        (["key", "s"], ["show"]),
        (["status", "--acc"], ["--accept-degraded"]),
        (["int"], []),
        (["no-such-command", ""], []),
    ],
)
def test_words_go_on_as_the_command_expects(config, words, expected):
    assert complete(*words, config=config) == expected


@pytest.mark.parametrize(
    "shell, command",
    [
        ("bash", ["bash", "-c", BASH, "bash", SCRIPTS / "failoverd.bash"]),
        ("fish", ["fish", "-c", FISH, SCRIPTS / "failoverd.fish"]),
        ("zsh", ["zsh", "-fc", ZSH, "zsh", SCRIPTS / "_failoverd"]),
    ],
)
def test_a_shell_offers_what_failoverd_says(tmp_path, shell, command):
    if shutil.which(shell) is None:
        pytest.skip(f"{shell} is not installed")
    os.symlink(FAILOVERD, tmp_path / "failoverd")

    def offers(*words):
        return subprocess.run(
            [*command, "failoverd", *words],
            capture_output=True,
            text=True,
            check=True,
            env={**os.environ, "HOME": str(tmp_path), "PATH": f"{tmp_path}:{os.environ['PATH']}"},
        ).stdout.split()

    assert offers("move", "--w")[0] == "--wait"
    assert "move" not in offers("move", ""), "a word that is not begun yet is a word"
