# SPDX-License-Identifier: Apache-2.0
"""The driver for a directory.

On each node an agent works in the directory, and knows whether the copy is the primary. A replica's
agent asks the primary's for a position, copies with rsync, and confirms that position. The position
counts the milliseconds for which the data has had a primary, so a replica that has confirmed one
has every change from before that moment, and its lag is the age of what a failure would lose.

Paths are relative to the directory: a process that works in it cannot be led into an empty one
that takes its place.
"""
