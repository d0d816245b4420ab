# SPDX-License-Identifier: Apache-2.0
"""The driver for PostgreSQL.

    layout     where the files are, and the settings
    client     connections, through libpq
    tls        how a replica authenticates the primary
    access     who may log in to replicate
    mistakes   errors in the configuration that block reloads
    preflight  errors that would prevent the next start
    server     its processes
    shim       the library that protects commits and opens addresses
    logfile    why a start has failed
    wal        positions of a server that cannot be asked
    timelines  the history of the local copy
    slots      the slots of the other nodes
    upstream   the primary, and whether this copy can follow it
    archive, fetch, restore: the WAL archive, and backups
    configuration, drift: the same settings on all nodes
    successor  safeguards that an upgrade must not drop
    contents   user data
    unlogged   unlogged tables
    logical, slotfile, consumers: logical slots
    pooler     PgBouncer
    storage    mount points and tablespaces
    cache      results that last until the configuration changes
    serving    why a server that answers does not serve its clients
    upkeep     the checks that no takeover waits for
    status, replica, primary, copying, reload: the verbs

Four things hold for data that has an id:

- It has standby.signal, even while it is the primary. So any start gives a replica, and if
  the file is missing, another program has made the server writable.
- A replica names a synchronous standby that does not exist. So commits wait from the first moment
  after any promotion.
- Each promotion has a random tag, which is part of the names of its slots. So a replica receives
  only from the promotion that `follow` has compared it with.
- The server has no restore_command. So it gets WAL only from a primary of the role.
"""
