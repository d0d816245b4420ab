# SPDX-License-Identifier: Apache-2.0
"""`failoverd replay`: parts of recordings, step by step, and where a promise was broken."""

import datetime
import gzip
import hashlib
import pathlib
import shutil
import subprocess

import pytest

from daemon.typed import BINARY, DONE, REFUSED, USAGE, failoverd
from lab import paths

INCIDENT = pathlib.Path(__file__).parents[2] / "simulated/recorded" / "owner-loses-power"
RECORDINGS = sorted(INCIDENT.glob("*.recording"))


def lines_of(*words):
    result = failoverd("replay", *words, *RECORDINGS)
    assert (result.code, result.err) == (DONE, "")
    return result.out.splitlines()


@pytest.mark.ci
def test_a_part_is_what_was_told_in_that_time():
    whole = lines_of()
    first, last = whole[len(whole) // 3].split()[0], whole[len(whole) // 2].split()[0]
    part = lines_of("--since", first, "--until", last)
    assert part == [line for line in whole if first <= line.split()[0] <= last]
    assert 0 < len(part) < len(whole)


def test_of_one_role_its_decisions_are_told_and_what_befell_the_cluster():
    part = lines_of("--role", "web")
    assert any("  web: acquired" in line for line in part)
    assert any("is unreachable" in line for line in part)
    result = failoverd("replay", "--role", "nosuch", *RECORDINGS)
    assert result.code == REFUSED and "these recordings have no role nosuch" in result.err


def test_a_step_waits_for_enter():
    whole = lines_of()
    with subprocess.Popen(
        [BINARY, "replay", "--step", *RECORDINGS],
        stdin=subprocess.PIPE,
        stdout=subprocess.PIPE,
        text=True,
    ) as replay:
        seen = [replay.stdout.readline()]
        replay.stdin.write("\n")
        replay.stdin.flush()
        while seen[-1].split()[:2] == seen[0].split()[:2]:  # all decisions of one step
            seen.append(replay.stdout.readline())
        replay.stdin.close()  # nobody is there any more: the rest comes at once
        assert "".join(seen) + replay.stdout.read() == "\n".join(whole) + "\n"


@pytest.mark.ci
def test_an_audit_is_of_everything():
    result = failoverd("replay", "--audit", "--role", "web", *RECORDINGS)
    assert result.code == USAGE and "--audit cannot be combined with --role" in result.err


@pytest.mark.parametrize("words", ["replay", "bundle -", "import wsfc -", "status", "runs", ""])
def test_missing_tools_are_named(words, tmp_path):
    alone = shutil.copy(BINARY, tmp_path)
    result = subprocess.run([alone, *words.split()], capture_output=True, text=True, check=False)
    assert result.returncode == REFUSED and f"{tmp_path}/failoverd-tools: " in result.stderr
    assert "reinstall failoverd" in result.stderr


@pytest.mark.parametrize("words", ["run", "cleanup", "version", "internal unit", "internal probe"])
def test_the_daemon_and_its_resources_need_no_tools(words, tmp_path):
    text = subprocess.check_output([shutil.copy(BINARY, tmp_path), *words.split(), "--help"])
    assert text.decode().startswith(f"usage: failoverd {words}")


def test_an_audit_names_the_members_that_it_does_not_cover():
    assert failoverd("replay", "--audit", *RECORDINGS).err == ""
    result = failoverd(
        "replay", "--audit", INCIDENT / "alpha.recording", INCIDENT / "gamma.recording"
    )
    assert result.code == DONE
    assert result.err == (
        "failoverd: replay: no recording of beta was given, "
        "so that member's decisions are not checked\n"
    )


def of_the_last_release(name):
    file = paths.ROOT / f"tests/compatibility/0.10.0/recordings/{name}.recording.gz"
    return gzip.decompress(file.read_bytes())


@pytest.mark.ci
@pytest.mark.parametrize("command", ["replay", "replay --audit"])
def test_a_recording_of_another_format_names_the_release_that_reads_it(command, tmp_path):
    (tmp_path / "recording").write_bytes(of_the_last_release("alpha"))
    result = failoverd(*command.split(), tmp_path / "recording")
    assert (result.code, result.out) == (REFUSED, "")
    assert "failoverd 0.10.0 made this recording" in result.err


@pytest.mark.parametrize("order", [1, -1], ids=["before", "after"])
def test_a_part_of_another_release_does_not_hide_the_rest(order, tmp_path):
    parts = [of_the_last_release("alpha"), RECORDINGS[0].read_bytes()][::order]
    (tmp_path / "recording").write_bytes(b"".join(parts))
    result = failoverd("replay", tmp_path / "recording")
    assert (result.code, result.out) == (DONE, failoverd("replay", RECORDINGS[0]).out)
    assert "because failoverd 0.10.0 made it" in result.err and "damaged" not in result.err


@pytest.mark.ci
def test_an_upgrade_keeps_the_old_recording_whole_and_begins_a_new_one(cluster):
    earlier = {"": of_the_last_release("alpha"), ".old": of_the_last_release("beta")}
    state = cluster.found().alpha.path / "state"
    for suffix, data in earlier.items():
        (state / f"recording{suffix}").write_bytes(data)
    for _ in "upgrade", "restart":
        cluster.start().owned()
        for member in cluster.members:
            member.end()
        for suffix, data in earlier.items():
            assert (state / f"recording.previous{suffix}").read_bytes() == data
    result = failoverd("replay", "--state-dir", state)
    assert (result.code, result.err) == (DONE, "")
    assert result.out.count("joined as incarnation") == 2


@pytest.mark.parametrize("option", ["--since", "--until"])
def test_a_wrong_time_is_told(option):
    result = failoverd("replay", option, "soon", *RECORDINGS)
    assert result.code == USAGE and f'{option}: "soon" is not a time' in result.err


def at_noon():
    """A time zone in which it is between 12:00 and 13:00 now, and today and yesterday there."""
    now = datetime.datetime.now(datetime.timezone.utc)
    noon = now + datetime.timedelta(hours=12 - now.hour)
    return (
        {"TZ": f"NOON{now.hour - 12}"},
        noon.date().isoformat(),
        (noon - datetime.timedelta(days=1)).date().isoformat(),
    )


def test_an_end_that_is_still_to_come_is_not_taken_for_that_of_yesterday():
    zone, _, yesterday = at_noon()
    result = failoverd("replay", "--until", "23:00", *RECORDINGS, env=zone)
    assert result.code == USAGE
    advice = f'23:00 is still in the future today; for yesterday, type "{yesterday} 23:00"'
    assert advice in result.err
    assert failoverd("replay", "--until", "11:00", *RECORDINGS, env=zone).code == DONE


@pytest.mark.parametrize("since, until", [("11:00", "23:00"), ("23:00", "01:00")])
def test_an_end_follows_its_beginning(since, until):
    """Also over midnight, and in a time that is not over."""
    zone, *_ = at_noon()
    result = failoverd("replay", "--since", since, "--until", until, *RECORDINGS, env=zone)
    assert result.code == DONE, result.err


def test_a_time_without_decisions_is_told():
    minute = lines_of()[0][: len("2026-01-01T00:00")]
    result = failoverd("replay", "--role", "web", "--until", "2001-01-01 03:12", *RECORDINGS)
    assert (result.code, result.out) == (DONE, "")
    assert (
        f"nothing was decided in the selected period; the recordings begin at {minute}"
        in result.err
    )
    result = failoverd("replay", "--since", "1m", "--until", "2m", *RECORDINGS)
    assert result.code == USAGE and "--until is before --since" in result.err


def test_a_recording_that_is_given_twice_is_refused(tmp_path):
    result = failoverd("replay", "--audit", *RECORDINGS, shutil.copy(RECORDINGS[1], tmp_path))
    assert (result.code, result.out) == (REFUSED, "") and "the same recording" in result.err


def test_recordings_of_different_clusters_are_refused(cluster):
    cluster.start().owned("alpha")
    cluster.alpha.end()
    result = failoverd("replay", "--audit", *RECORDINGS, cluster.alpha.path / "state/recording")
    assert (result.code, result.out) == (REFUSED, "") and "different clusters" in result.err


@pytest.mark.parametrize("words", [[], ["--audit"]])
def test_names_in_a_recording_of_another_host_do_not_steer_the_terminal(tmp_path, words):
    data = RECORDINGS[0].read_bytes()
    body = data[24 : 24 + int.from_bytes(data[8:12], "big")]
    body = body.replace(b"alpha", b"\33[0ma").replace(b"beta", b"\33[0m")
    checksum = hashlib.blake2b(data[8:16] + body, digest_size=16).digest()[:8]
    (tmp_path / "forged").write_bytes(data[:16] + checksum + body)
    text = failoverd("replay", *words, tmp_path / "forged").text
    assert "?[0m" in text and "\33" not in text
