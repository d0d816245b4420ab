# SPDX-License-Identifier: Apache-2.0
"""Mutants of what members answer to each other's questions."""

from mutant import Mutant

QUESTIONS = [
    Mutant(
        "question-answered-again",
        "daemon/peers/remote.c",
        "if (!stamp_newer(question->stamp, waiting->newest))",
        "if (false)",
        "a question that is played again costs a counter",
        killers=("daemon/remote",),
    ),
    Mutant(
        "question-to-an-earlier-life",
        "daemon/peers/remote.c",
        "if (question.receiver != peer_of(remote, self).incarnation ||",
        "if (self > MEMBERS_MAX ||",
        "a question to an earlier life of the daemon is not answered",
        killers=("daemon/remote",),
    ),
    Mutant(
        "answers-without-pause",
        "daemon/peers/remote.c",
        "instant_since(instant_later(answers->next_at, now), now)",
        "span_ms(0)",
        "what leaves in a second is limited, whatever is asked",
        killers=("daemon/remote",),
    ),
    Mutant(
        "piece-behind-the-end",
        "proto/wire/query.c",
        "(piece->size > 0 || (piece->length == 0 && piece->number == 0))",
        "true",
        "a piece has a number that its document has",
        killers=("proto/query",),
    ),
    Mutant(
        "secret-is-shown",
        "config/print.c",
        "redacted != NULL ? redacted : value",
        "value",
        "no other member reads a password of a command",
        killers=("config/redact",),
    ),
    Mutant(
        "twins-without-key",
        "config/digest.c",
        "if (twin != NULL)",
        "if (twin != NULL && r > 0)",
        "voters recognize a command in another role, with or without a digest_key",
        killers=(
            "daemon/test_private.py::test_roles_need_a_key_if_only_private_values_tell_them_apart",
        ),
    ),
    Mutant(
        "digest-without-key",
        "config/digest.c",
        "digest_keyed(config, digest_identity(resource))",
        "digest_identity(resource)",
        "no other member can test guesses at a password of a command",
        killers=("config/redact",),
    ),
    Mutant(
        "guest-chooses-its-key-late",
        "proto/wire/join.c",
        "return sodium_memcmp(promised, hello + HASH_AT, sizeof promised) == 0 &&\n\t       make",
        "return make",
        "somebody between two hosts who join finds a key that gives both the same words",
        ("proto/join",),
    ),
    Mutant(
        "joining-messages-count-twice",
        "proto/wire/join.c",
        "memcmp(message, expected, sizeof expected) != 0 ||",
        "",
        "a recorded message of a host that joins counts again, or out of order",
        ("proto/join",),
    ),
]
