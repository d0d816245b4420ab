# SPDX-License-Identifier: Apache-2.0
"""The driver for Redis and Valkey.

A Redis replica replaces its data with that of whatever answers at its primary's address, even a
server that has just restarted empty. So replicas log in as a user that exists only in the memory of
a promoted server, under a name that is new with each promotion: the ticket. A replica gets the
ticket from `follow`, which first checks that the replica has nothing that this primary lacks.

The driver keeps a running server's state in the server's setting `masteruser`, which needs no disk
space, and disappears with the process.
"""
