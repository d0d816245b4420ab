#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Expected: a replica's SQL thread is exempt from the global tx_read_only, as it is from read_only.
# Actual: the thread inherits the setting like any session, and stops at the first change. It
# applies again if init_slave turns the setting off.
# Seen with MariaDB 10.11.19 of Debian 12:
#   with tx_read_only: error 1792
#   with init_slave: 1 row
# shellcheck source=tests/real/assumptions/common.sh
. "$(dirname "$0")/common.sh"
need mariadb mariadbd

port=20000
sql() { mariadb --no-defaults -S "$work/$1/socket" -BNe "$2"; }
answers() { sql "$1" 'DO 0' 2>/dev/null; }
for id in 1 2; do
	mkdir $id $id/mysql
	mariadbd --no-defaults --user="$(id -un)" --datadir="$work/$id" \
		--socket=socket --pid-file=pid --bind-address=127.0.0.1 --port=$((port + id)) \
		--skip-grant-tables --server-id=$id --log-bin=log --log-slave-updates 2>$id.log &
	wait_for answers $id
done
table="CREATE TABLE mysql.gtid_slave_pos (domain_id int unsigned, sub_id bigint unsigned,
	server_id int unsigned NOT NULL, seq_no bigint unsigned NOT NULL,
	PRIMARY KEY (domain_id, sub_id)); RESET MASTER"
sql 1 "$table"
sql 2 "$table; CHANGE MASTER TO master_host = '127.0.0.1', master_port = $((port + 1)),
	master_user = 'root'"
sql 1 'CREATE DATABASE app; CREATE TABLE app.t (a int PRIMARY KEY)'
sql 1 'INSERT INTO app.t VALUES (1)'

sql 2 "SET GLOBAL tx_read_only = 1; START SLAVE; DO MASTER_GTID_WAIT('0-1-3', 5)"
error=$(sql 2 'SHOW SLAVE STATUS' | cut -f 19)
sql 2 "STOP SLAVE; SET GLOBAL init_slave = 'SET tx_read_only = 0'; START SLAVE"
rows=$(sql 2 "DO MASTER_GTID_WAIT('0-1-3', 30); SELECT COUNT(*) FROM app.t")
echo "with tx_read_only: error $error"
echo "with init_slave: $rows row"
[ "$error $rows" = "1792 1" ]
