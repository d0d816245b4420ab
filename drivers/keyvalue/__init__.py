# SPDX-License-Identifier: Apache-2.0
"""The driver for Redis and Valkey.

A Redis replica throws its data away for that of whatever answers at its primary's address, even a
server that has just restarted empty. So replicas log in as a user that exists only in the memory of
a promoted server, under a name that is new with each promotion: the ticket. A replica gets the
ticket from `follow`, which first checks that it has nothing that this primary lacks.

What a running server is doing is kept in its setting `masteruser`: that needs no room on the disk,
and ends with the process.
"""
