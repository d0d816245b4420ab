#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# A fence agent for tests that behaves like fence_scsi: a node is "on" while the directory `place`
# has its key, and "off" succeeds for one that never had any. The file PLUG.fails makes `on` fail,
# and `on` waits while PLUG.hangs exists.
set -u

while IFS='=' read -r name value; do
	case $name in
	place) place=$value ;;
	plug) plug=$value ;;
	action) action=$value ;;
	esac
done
if [ "$action" = metadata ]; then
	echo '<resource-agent><actions><action name="on" on_target="1" automatic="1"/>'
	echo '<action name="off" /></actions></resource-agent>'
	exit 0
fi
echo "$action $plug" >>"$place/journal"
case $action in
on)
	echo $$ >"$place/$plug.pid"
	while [ -e "$place/$plug.hangs" ]; do sleep 0.05; done
	if [ -e "$place/$plug.fails" ]; then
		echo "cannot open the disk" >&2
		exit 1
	fi
	: >"$place/$plug.key"
	;;
off) rm -f "$place/$plug.key" ;;
status) [ -e "$place/$plug.key" ] || exit 2 ;;
*) exit 1 ;;
esac
