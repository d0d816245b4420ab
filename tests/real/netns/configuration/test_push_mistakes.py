# SPDX-License-Identifier: Apache-2.0
"""What `config push` and `config rollback` make of the mistakes of an operator."""

from lab import Role
from lab.remote import Remote

from real.netns.configuration.test_push import (  # noqa: F401 (a fixture)
    OTHER,
    VIP,
    cluster,
    differs,
    edit,
    file_of,
    files,
)


def spoil(cluster):
    """An edit that beta refuses; the text of the file."""
    path = cluster.members["alpha"].directory / "failoverd.ini"
    path.write_text(
        path.read_text().replace("interface = eth0", "interface = eth0\ninterface.beta = eth7")
    )
    code, text = cluster.remote.config("alpha", "push")
    assert code == 1 and "beta: MISSING" in text, text
    return path.read_text()


def test_rollback_after_a_refused_edit_returns_to_what_is_in_use(cluster):
    """And not to the version before that, on all members."""
    _, after = edit(cluster)
    code, text = cluster.remote.config("alpha", "push")
    assert code == 0, text
    cluster.wait_for(lambda: cluster.status("alpha").process("app"), "app runs")
    pid = cluster.status("alpha").process("app")
    wrong = spoil(cluster)

    alpha = cluster.members["alpha"]
    options = alpha.options("config", "key", "state-dir", "run-dir")
    code, text = alpha.host.run([alpha.binary, "config", "rollback", *options])
    assert code == 0 and file_of(cluster, "alpha") == after, text
    assert spoil(cluster) == wrong

    code, text = cluster.remote.config("alpha", "rollback")

    assert code == 0, text
    assert files(cluster) == {after}
    assert file_of(cluster, "alpha", ".previous") == wrong, "the edit is not lost"
    assert cluster.status("alpha").process("app") == pid, "nothing restarts"


def test_the_first_edit_can_be_undone(cluster):
    """No other version was in use yet."""
    before = file_of(cluster, "alpha")
    code, text = cluster.remote.config("alpha", "rollback")
    assert code == 1 and "no other version of the configuration was in use here" in text, text
    for text in ("[cluster\n", ""):
        (cluster.members["alpha"].directory / "failoverd.ini").write_text(text)
        code, text = cluster.remote.config("alpha", "rollback")
        assert code == 0, text
        assert files(cluster) == {before}
    spoil(cluster)
    code, text = cluster.remote.config("alpha", "rollback")
    assert code == 0, text
    assert files(cluster) == {before}


def test_a_rollback_that_fails_in_the_middle_says_how_to_go_back(cluster):
    _, after = edit(cluster)
    code, text = cluster.remote.config("alpha", "push")
    assert code == 0, text
    cluster.remote.before = lambda name, words: (
        (255, "", "Connection reset\n") if (name, words[2]) == ("w1", "switch") else None
    )

    code, text = cluster.remote.config("alpha", "rollback")

    assert code == 1
    on, back = text.split("To continue")[1].split("To go back")
    assert "config rollback --" in on and "config push --" in back, text
    cluster.remote.before = lambda name, words: None
    code, text = cluster.remote.config("alpha", "push")
    assert code == 0, text
    assert files(cluster) == {after}
    cluster.wait_for(lambda: not differs(cluster), "all use the same")


def test_every_place_of_a_word_gets_the_name(cluster):
    """In a command with spaces and quotes, as a shell gets it."""
    client = cluster.remote.command
    script = f"""test '%m' != "" && exec {" ".join(client)} "$@" """
    alpha = cluster.members["alpha"]
    options = alpha.options("config", "key", "state-dir", "run-dir")
    code, text = alpha.host.run(
        [alpha.binary, "config", "push", "--dry-run", *options, "--", "/bin/sh", "-c", script, "sh"]
    )
    assert code == 0 and "every member accepts the new file" in text, text


def test_another_port_is_refused(cluster):
    """The members would stop hearing each other in the middle."""
    before = file_of(cluster, "beta")
    path = cluster.members["alpha"].directory / "failoverd.ini"
    path.write_text(before.replace("name = lab", "name = lab\nport = 7444"))
    code, text = cluster.remote.config("alpha", "push", "--timeout", "5s")
    assert code == 1 and "changes the port of member" in text, text
    assert "from 7360 to 7444" in text, text
    assert "nothing was changed" in text and file_of(cluster, "beta") == before
    path.write_text(before.replace("10.77.0.12", "10.77.0.99"))
    code, text = cluster.remote.config("alpha", "push", "--timeout", "5s")
    assert code == 1 and "replaces all addresses of member beta" in text, text


def test_a_file_that_cannot_be_replaced_is_found_before_anything_changes(cluster):
    """As one that is mounted into a container; w1 would be the second to switch."""
    before, _ = edit(cluster)
    path = cluster.members["w1"].directory / "failoverd.ini"
    cluster.inside("w1", ["mount", "--bind", path, path])
    code, text = cluster.remote.config("alpha", "push")
    assert code == 1 and "nothing was changed on any member" in text, text
    assert (
        "w1: failoverd: config:" in text and "the configuration file cannot be replaced" in text
    ), text
    assert file_of(cluster, "beta") == before


def test_a_command_that_runs_nothing_there_is_explained(cluster):
    alpha = cluster.members["alpha"]
    options = alpha.options("config", "key", "state-dir", "run-dir")
    code, text = alpha.host.run([alpha.binary, "config", "push", *options, "--", "/bin/true", "%m"])
    assert code == 1 and "beta: not accepted: the remote command succeeded, but" in text, text


def test_roles_that_exchange_their_only_nodes_are_refused_at_once(make):
    web, mail = Role("web", VIP, nodes=["alpha"]), Role("mail", OTHER, nodes=["beta"])
    cluster = make(timing="lan", roles=[web, mail]).boot()
    web.nodes, mail.nodes = mail.nodes, web.nodes
    cluster.write_configuration("w1")
    with Remote(cluster) as remote:
        code, text = remote.config("w1", "push")
        assert code == 1 and "moves role mail from node beta to node alpha" in text, text
        assert "list the old and the new nodes" in text and remote.calls == [], text


def test_roles_that_exchange_resources_are_refused_at_once(make):
    """Each of the two nodes would wait for the other; the advice leads out of it."""
    one, two = (
        {"type": "vip", "address": f"10.77.0.{last}/24", "interface": "eth0"} for last in (102, 103)
    )
    web = Role("web", VIP, nodes=["alpha", "beta"], resources={"one": one})
    mail = Role("mail", OTHER, nodes=["beta", "alpha"], resources={"two": two})
    cluster = make(timing="lan", roles=[web, mail]).boot()
    before = file_of(cluster, "beta")
    web.resources, mail.resources = mail.resources, web.resources
    cluster.write_configuration("w1")
    with Remote(cluster) as remote:
        code, text = remote.config("w1", "push")
        assert code == 1 and "mail on beta and web on alpha exchange resources" in text, text
        assert "nothing was changed" in text and remote.calls == [], text
        assert "`failoverd move web beta`" in text and file_of(cluster, "beta") == before
        cluster.must("w1", "move", "web", "beta", "--wait")
        code, text = remote.config("w1", "push")
    assert code == 0, text
    assert len(files(cluster)) == 1
