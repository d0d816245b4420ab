#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Guess: with log_slave_updates, a replica logs every GTID that it has applied, so a gap in its
# binary log shows that a transaction was skipped.
# Behaviour: a replica that logs rows applies a statement which changes no row, and logs nothing for
# it. Its binary log then lacks that GTID, although nothing was skipped.
# Seen 2027-01-04 with MariaDB 10.11.19 of Debian 12:
#   applied: 0-1-4
#   logged: 0-1-1 0-1-2 0-1-4
set -eu

work=$(mktemp -d)
trap 'kill $(cat "$work"/*/pid) 2>/dev/null; wait; rm -rf "$work"' EXIT
cd "$work"
version=1:10.11.19-0+deb12u1
apt-get -qq download "mariadb-server-core=$version" "mariadb-client-core=$version" 2>/dev/null
for package in *.deb; do dpkg-deb -x "$package" .; done
port=$((20000 + $$ % 10000))
sql() { usr/bin/mariadb --no-defaults -S "$work/$1/socket" -BNe "$2"; }
for id in 1 2; do
	mkdir $id $id/mysql
	usr/sbin/mariadbd --no-defaults --user="$(id -un)" --basedir="$work/usr" \
		--datadir="$work/$id" \
		--socket=socket --pid-file=pid --bind-address=127.0.0.1 --port=$((port + id)) \
		--skip-grant-tables --server-id=$id --log-bin=log --log-slave-updates 2>$id.log &
	until sql $id 'DO 0' 2>/dev/null; do kill -0 $! && sleep 0.2; done
done
table="CREATE TABLE mysql.gtid_slave_pos (domain_id int unsigned, sub_id bigint unsigned,
	server_id int unsigned NOT NULL, seq_no bigint unsigned NOT NULL,
	PRIMARY KEY (domain_id, sub_id)); RESET MASTER"
sql 1 "$table"
sql 2 "$table; CHANGE MASTER TO master_host = '127.0.0.1', master_port = $((port + 1)),
	master_user = 'root'"
sql 1 'CREATE DATABASE app; CREATE TABLE app.t (a int PRIMARY KEY)'
sql 1 'SET binlog_format = STATEMENT; DELETE FROM app.t WHERE a = 7; INSERT INTO app.t VALUES (1)'

sql 2 "SET GLOBAL binlog_format = ROW, GLOBAL gtid_strict_mode = 1; START SLAVE"
applied=$(sql 2 "DO MASTER_GTID_WAIT('0-1-4', 30); SELECT @@gtid_slave_pos")
logged=$(sql 2 'SHOW BINLOG EVENTS' | sed -n 's/.*GTID \(0-1-[0-9]*\).*/\1/p' | xargs)
echo "applied: $applied"
echo "logged: $logged"
[ "$applied, $logged" = "0-1-4, 0-1-1 0-1-2 0-1-4" ]
