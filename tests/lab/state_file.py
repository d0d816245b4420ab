# SPDX-License-Identifier: Apache-2.0
"""What tests know of the layout of the state file."""

SLOT_BYTES = 16384


def damage_slots(path, *slots):
    """Flips a bit in each of these slots."""
    data = bytearray(path.read_bytes())
    for slot in slots:
        data[slot * SLOT_BYTES + 90] ^= 1
    path.write_bytes(data)
