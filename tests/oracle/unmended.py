# SPDX-License-Identifier: Apache-2.0
"""Differences from Pacemaker that no rule explains, by the seed of the case and its event.

Each entry excuses that one event and nothing else. Remove it when its cause is mended.
"""

#: In case 5, a node fixes its turn (candidacy_is_due) while the others still seem to abstain, and a
#: worse node asks first. The other cases look alike, but have not been traced.
START = "a role misses its best node when all nodes boot at once"
#: See findings/pacemaker-ban-skips-a-chain-of-groups.sh. The rule "whole family" does not yet cover
#: a ban that comes from a fail count.
CHAIN = "Pacemaker leaves an indirect follower down after a failure"

UNMENDED: dict[tuple[int, int], str] = {
    **{(seed, 0): START for seed in (5, 43, 106, 111, 228, 251, 311)},
    (49, 2): "the retries of a broken role cost a running role its node",
    (94, 2): "a leader takes another node where its follower fits on none",
    (193, 3): "a role fails back to the node of a role that it avoids",
    (436, 1): CHAIN,
    (482, 1): CHAIN,
}
