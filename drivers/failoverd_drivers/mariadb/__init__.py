# SPDX-License-Identifier: Apache-2.0
"""The driver for MariaDB.

    layout     where the files are, and the settings
    client     connections, through PyMySQL
    server     the server process
    listening  where the server can be reached
    guard      the library with which the server refuses what would lose commits
    commits    releases commits whose acknowledgement was lost
    recovery   how far a start has come
    writes     ends the writes that hold up a move
    tables     the users' tables
    keys       the tables without a usable key
    drift      differences from the primary
    tls        how a node authenticates the other
    access     the accounts, and connections to the other node
    gtid       positions, and whether one history contains another
    binlog     the transactions in a binary log or relay log
    retention  hard links that keep relay logs which an operator has deleted
    xa         XA transactions after a crash
    canary     servers that were started without the driver
    relay      what a replica has received but not applied
    events     scheduled events
    preflight  what the driver refuses to run
    places     which files make up the data
    donor, listener, backup, transfer: how the primary sends a physical copy
    maintenance  Debian's account on a new copy
    upkeep     periodic checks that produce warnings
    status, create, replica, primary, copying: the verbs

Four invariants hold for data that has an id:

- Each start gives a read-only server that follows no primary and runs no events.
- Each start gives the server a new random server_id. The binary log only grows while a server runs,
  so two transactions never get the same GTID, and a GTID identifies all the history before it.
- Relay logs are deleted only after their last whole transaction is applied, since the replica has
  acknowledged them.
- The replication password depends on the id, so a copy cannot replicate from unrelated data.
"""
