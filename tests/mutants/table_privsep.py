# SPDX-License-Identifier: Apache-2.0
"""Mutants of privilege separation. Their test runs only as root."""

from mutant import Mutant

STARTER = ("linux/starter",)

PRIVSEP = [
    Mutant(
        "permit-without-arguments", "daemon/privsep/permit.c",
        "options->command->words, options->command->length",
        "options->command->words, strlen(options->command->words)",
        "the worker chooses no argument", STARTER),
    Mutant(
        "permit-for-any-user", "daemon/privsep/permit.c",
        "user->name, strlen(user->name)", "user->name, 0",
        "a command runs only as its configured user", STARTER),
    Mutant(
        "permit-for-any-secret", "daemon/privsep/permit.c",
        "secrets != NULL ? secrets->length : 0", "0",
        "a command gets only its own secrets", STARTER),
    Mutant(
        "default-hides-a-variable", "daemon/privsep/permit.c",
        "is_repeated(words, i))", "(is_repeated(words, i) && 0))",
        "the worker overrides no configured variable", STARTER),
    Mutant(
        "claimed-user-believed", "daemon/privsep/privsep.c",
        "return platform_user(name, user, NULL) == CODE_OK;", "return true;",
        "only the name of a user comes from the worker", STARTER),
    Mutant(
        "agent-with-any-input", "daemon/fence/agent.c",
        "is_so = has_input(options, text, length);", "is_so = text != NULL;",
        "the worker chooses no option of a fence agent", STARTER),
    Mutant(
        "permits-never-expire", "daemon/privsep/privsep.c",
        "&config->start,\n\t             resource.ops == &follow_ops ?", "&config->start, true ?",
        "a dropped resource cannot be started", STARTER),
    Mutant(
        "permits-of-any-owner", "daemon/platform/linux/permits.c",
        "facts.st_uid == 0 &&", "",
        "the daemon's account cannot forge permits", STARTER),
    Mutant(
        "starter-signals-all", "daemon/platform/linux/starter.c",
        ".checks_signals = permits_are_protected()", ".checks_signals = false",
        "only what the daemon has started is signalled", STARTER),
    Mutant(
        "worker-keeps-capabilities", "daemon/platform/linux/confine.c",
        "(uint32_t)(kept >> 32 * i)", "(uint32_t)(kept | ~0U)",
        "the worker cannot become another user", STARTER),
    Mutant(
        "worker-may-kill", "daemon/platform/linux/confine.c",
        "{SYS_kill, 1, ~0U, 0}", "{SYS_kill, 1, 0, 0}",
        "the filter checks arguments", STARTER),
    Mutant(
        "permit-for-any-rights", "daemon/privsep/permit.c",
        "options->keeps_rights}", "false}",
        "the worker does not choose which command keeps the daemon's capabilities", STARTER),
    Mutant(
        "starter-kills-any-unit", "daemon/platform/linux/starter.c",
        "!permits_have_unit(starter->settings->permits, id->group)", "false",
        "the starter kills only units of the configuration", STARTER),
    Mutant(
        "worker-makes-namespaces", "daemon/platform/linux/confine.c",
        "{SYS_clone, 0, NAMESPACES, 0}", "{SYS_clone, 0, 0, 0}",
        "the worker can create no namespace", STARTER),
    Mutant(
        "store-at-any-place", "daemon/witness/helper.c", " || !is_configured(&place)", "",
        "the worker does not choose what the account of a store reads", STARTER),
]
