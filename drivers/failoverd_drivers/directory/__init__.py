# SPDX-License-Identifier: Apache-2.0
"""The driver for a directory.

On each node an agent runs in the directory, and knows whether the copy is the primary. A replica's
agent asks the primary's agent for a position, copies with rsync, and confirms that position. The
position counts the milliseconds for which the data has had a primary. So a replica that has
confirmed a position has every change from before that moment, and its lag is the age of what a
failure would lose.

Paths are relative to the directory, so that a process working there cannot be led into an empty
directory that takes its place.
"""
