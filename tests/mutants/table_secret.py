# SPDX-License-Identifier: Apache-2.0
"""Mutants of the replication secret."""

from mutant import Mutant

EXCHANGE, PURE = "proto/replica/secret.c", ("proto/replication_secret",)

SECRET = [
    Mutant(
        "secret-is-constant",
        "daemon/replica/secret.c",
        ".random = randombytes_buf",
        ".random = sodium_memzero",
        "the secret follows from nothing that another host has",
        killers=(
            "daemon/test_secret_exchange.py::"
            "test_the_same_configuration_and_keys_give_another_secret",
        ),
    ),
    Mutant(
        "secret-for-any-member",
        EXCHANGE,
        "!is_node_of_role(exchange, sender)",
        "sender == NO_MEMBER",
        "only a node of the role gets the secret",
        PURE,
    ),
    Mutant(
        "secret-from-any-member",
        EXCHANGE,
        "sender != exchange->source.node",
        "sender == NO_MEMBER",
        "a secret is accepted only from the node that was asked",
        PURE,
    ),
    Mutant(
        "secret-asked-of-a-witness",
        EXCHANGE,
        "is_node_of_role(exchange, source.node)",
        "source.node != NO_MEMBER",
        "only a node of the role is asked for the secret",
        PURE,
    ),
    Mutant(
        "secret-from-a-replica",
        EXCHANGE,
        "exchange->source.node != exchange->settings.self",
        "false",
        "only the owner hands the secret out",
        PURE,
    ),
    Mutant(
        "secret-replayed",
        EXCHANGE,
        "memcmp(nonce, exchange->nonce, SECRET_NONCE_BYTES) != 0",
        "nonce == NULL",
        "a recorded reply brings no old secret back",
        PURE,
    ),
    Mutant(
        "secret-outlasts-removal",
        EXCHANGE,
        "if (has_other_holders(exchange))\n\t\t\tdraw",
        "if (false)\n\t\t\tdraw",
        "an owner draws a new secret when the nodes or their keys change",
        PURE,
    ),
    Mutant(
        "secret-label-believed",
        EXCHANGE,
        "secret->holders = (struct secret_holders){0};",
        "(void)secret;",
        "a node cannot prepare a secret that outlasts its removal",
        PURE,
    ),
]
