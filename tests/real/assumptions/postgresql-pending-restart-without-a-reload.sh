#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Expected: pg_settings.pending_restart changes only with a reload, and reading pg_file_settings
# changes nothing, so a monitor can read both on one lasting connection.
# Actual: reading pg_file_settings sets pending_restart in that session for a line that was never
# loaded. The flag stays after the line is removed and the view is read again.
# Seen with PostgreSQL 18.6 of conda-forge:
#   after the edit: f
#   after reading the view: t
#   after taking the edit back: t
# shellcheck source=tests/real/assumptions/common.sh
. "$(dirname "$0")/common.sh"
need_postgresql 15 99

as_owner initdb --no-sync -A trust -D data >/dev/null
as_owner pg_ctl -sD data -l log -o "-k $work -h ''" start

flag="pending_restart FROM pg_settings WHERE name = 'max_wal_senders'"
as_owner psql -XAtq -F ': ' -h "$work" postgres >seen <<SQL
\\! echo max_wal_senders = 11 >>data/postgresql.conf
SELECT 'after the edit', $flag;
SELECT count(*) FROM pg_file_settings \\gset
SELECT 'after reading the view', $flag;
\\! sed -i /^max_wal_senders/d data/postgresql.conf
SELECT count(*) FROM pg_file_settings \\gset
SELECT 'after taking the edit back', $flag;
SQL
cat seen
[ "$(sed 's/.* //' seen | xargs)" = "f t t" ]
