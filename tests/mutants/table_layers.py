# SPDX-License-Identifier: Apache-2.0
"""Mutants of what stands below a member: its disk, the guard, the watchdog and the last resort."""

from mutant import Mutant

TRACED = ("daemon/test_durability.py::test_a_vote_is_written_and_synced_before_it_counts",)

LAYERS = [
    Mutant(
        "state-not-synced", "daemon/io/file.c", "return sync_file(fd);",
        "return fd < 0 ? sync_file(fd) : 0;",
        "a state counts only when its file is synced", killers=TRACED),
    Mutant(
        "directory-not-synced", "daemon/platform/linux/files.c",
        "uv_fs_fsync(NULL, &request, fd, NULL)", "0",
        "a new state file counts only when its directory is synced", killers=TRACED),
    Mutant(
        "vote-before-sync", "proto/page.c", " && role->vote_write_seq == 0", "",
        "a vote that does not expire is sent only when it is on disk", killers=TRACED),
    Mutant(
        "older-state-is-trusted", "daemon/state/store.c",
        "\tdurable->state_id = STATE_ID_UNKNOWN;\n", "",
        "a member whose newest state is lost learns from the others before it votes",
        killers=("daemon/store",)),
    Mutant(
        "epochs-of-the-lost-state", "daemon/state/store.c",
        "\tdurable->reserved_epoch = epoch_block_end(durable->reserved_epoch);\n", "",
        "epochs that a lost state may have reserved are not used again",
        killers=("daemon/store",)),
    Mutant(
        "reboot-reuses-incarnation", "proto/lease/snapshot.c",
        "if (durable != NULL && kept == NULL)", "if (false)",
        "a start without memory skips the reserved incarnation", killers=("proto/snapshot",)),
    Mutant(
        "reserve-despite-pending-write", "proto/lease/snapshot.c",
        "m->persisted == m->write_seq ? m->incarnation : 0", "m->incarnation",
        "a new worker relies only on a state that is known to be synced",
        killers=("proto/snapshot",)),
    Mutant(
        "one-slot-written", "daemon/state/slot_file.c", "i <= SLOT_COUNT; i++)", "i <= 1; i++)",
        "each slot of the state file holds all that was acknowledged", killers=("daemon/store",)),
    Mutant(
        "intact-slot-written-first", "daemon/state/slot_file.c", "before.index", "1",
        "the only intact slot is overwritten last", killers=("daemon/store",)),
    Mutant(
        "copied-state-is-trusted", "daemon/state/provenance.c",
        "is_another_file(noted->state_file, present->state_file)", "false",
        "a state that was restored into a new file counts as lost", killers=("daemon/store",)),
    Mutant(
        "overwritten-state-is-trusted", "daemon/state/provenance.c",
        "present->serial > noted->serial", "false",
        "a state that was restored over the file counts as lost", killers=("daemon/store",)),
    Mutant(
        "state-of-another-member", "daemon/state/store.c",
        "if (found.cluster != owner->cluster || found.member != owner->member)",
        "if (found.cluster != owner->cluster)",
        "the state of another member is refused",
        killers=("daemon/store",)),
    Mutant(
        "written-although-it-failed", "daemon/state/store.c",
        "!store->is_check && failed.code == CODE_OK;", "!store->is_check;",
        "what the disk refused is not on it",
        killers=("daemon/store",)),
    Mutant(
        "fed-after-the-lease", "daemon/enforce/watchdog_rules.c",
        "\tif (instant_reached(pet_limit(watchdog, watchdog->armed), now))\n", "\tif (true)\n",
        "the watchdog is fed only as far as a majority has confirmed",
        killers=("daemon/watchdog_rules",)),
    Mutant(
        "latest-role-decides", "daemon/enforce/watchdog_rules.c",
        "limit = instant_earlier(limit, watchdog->reset_by[i]);",
        "limit = limit.ns == INSTANT_NEVER.ns\n\t\t\t            ? watchdog->reset_by[i]\n"
        "\t\t\t            : instant_later(limit, watchdog->reset_by[i]);",
        "the role whose lease ends first decides when the watchdog resets the host",
        killers=("daemon/watchdog_rules",)),
    Mutant(
        "reset-too-late", "daemon/enforce/watchdog_rules.c",
        "instant_plus(lease_end, half(release))", "instant_plus(lease_end, span_times(release, 2))",
        "the watchdog resets the host before another node may start",
        killers=("daemon/watchdog_rules",)),
    Mutant(
        "no-time-after-a-freeze", "daemon/enforce/escalation.c",
        "instant_plus(escalation->since, span_divided(release, 2))", "escalation->since",
        "a host that was frozen has time to release before it is rebooted",
        killers=("daemon/escalation",)),
    Mutant(
        "guard-takes-it-for-gone", "daemon/enforce/lease_expiry.c",
        "network_present(network, &entry->address, &is_here, NULL) == CODE_OK && !is_here;",
        "is_here;",
        "the guard has released an address when no interface has it",
        killers=("daemon/enforce_again",)),
    Mutant(
        "renewed-lease-is-over", "daemon/enforce/lease_expiry.c",
        "    round->everything ||", "    true ||",
        "the guard releases nothing whose lease still runs",
        killers=("daemon/enforce",)),
    Mutant(
        "speaks-without-a-claim", "daemon/enforce/gatekeeper.c",
        "\t\t\tgate_disclaim(keeper->gate, r);", "\t\t\tgate_pass(keeper->gate, r);",
        "a host without a claim says nothing of a role's address",
        killers=("daemon/gatekeeper",)),
    Mutant(
        "starts-without-the-right", "daemon/resource/kinds/process.c",
        "if (!resource_may_act(resource))", "if (resource == NULL)",
        "the lease is looked at right before a process is started",
        killers=("daemon/run_tracking",)),
    Mutant(
        "script-starts-without-the-right", "daemon/resource/kinds/script.c",
        "if (code == CODE_OK && !resource_may_act(resource)) {", "if (resource == NULL) {",
        "the lease is looked at right before a script is started",
        killers=("daemon/script",)),
    Mutant(
        "stop-believed", "daemon/resource/kinds/script_stop.c", " && !dialect->is_stop_confirmed",
        "",
        "of an agent that says that it stopped, monitor must say so, too",
        killers=("daemon/ocf",)),
    Mutant(
        "not-installed-proves", "daemon/resource/kinds/script.c",
        "script->not_installed && says", "says",
        "what was up is not down because its program is gone", killers=("daemon/ocf",)),
    Mutant(
        "hung-worker-keeps-scripts", "daemon/enforce/lease_expiry.c",
        "has_script(memory, atomic_load(&role->id))", "false",
        "the guard replaces a hung worker when a stop command is due",
        ("netns/test_guard.py::test_a_hung_worker_is_replaced_as_soon_as_a_stop_command_is_due",)),
    Mutant(
        "late-probe-goes-on", "daemon/resource/probe/run.c",
        "\tif (is_late)\n\t\ttask_kill(run->task);\n", "",
        "a probe that takes too long is killed", killers=("daemon/probing",)),
]
