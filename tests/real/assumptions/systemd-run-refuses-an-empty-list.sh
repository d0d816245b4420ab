#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Expected: what a line of a unit file may say, `systemd-run --property=` may say, too. An empty
# value takes back what earlier lines have added, so `BindPaths=` alone changes nothing.
# Actual: the file may have that line, and systemd-run refuses it: "Source path is not absolute". It
# takes an empty `ReadWritePaths=`. A program that copies the lines of a unit, to run something in
# the same sandbox, has to work out such lists by itself.
# Seen with systemd 252.39-1~deb12u2 of Debian 12.
# shellcheck source=tests/real/assumptions/common.sh
. "$(dirname "$0")/common.sh"
need /usr/lib/systemd/systemd systemd-run

# systemd takes over the control group in which it starts, so it gets one of its own.
if [ $# = 0 ]; then
	mount -t tmpfs tmpfs /sys/fs/cgroup
	mount -t cgroup2 cgroup2 /sys/fs/cgroup
	group=$(mktemp -d /sys/fs/cgroup/assumption-XXXXXX)
	trap 'find "$group" -depth -type d -exec rmdir {} +' EXIT
	unshare --pid --fork --mount-proc sh "$0" "$group"
	exit
fi

echo 0 >"$1/cgroup.procs"
mount -t tmpfs tmpfs /run
mkdir -p /run/systemd/system /run/user /run/home/systemd/user
export XDG_RUNTIME_DIR=/run/user XDG_CONFIG_HOME=/run/home HOME=/run/home
printf '[Service]\nType=oneshot\nBindPaths=\nExecStart=/bin/true\n' \
	>/run/home/systemd/user/file.service

/usr/lib/systemd/systemd --user 2>/run/log &
answers() { systemctl --user list-units >/dev/null 2>&1; }
wait_for answers

try() {
	what=$1
	shift
	if said=$("$@" 2>&1); then said=accepted; fi
	echo "$what: $said"
}
file=$(try "BindPaths= in a file" systemctl --user start file)
paths=$(try "ReadWritePaths= by systemd-run" \
	systemd-run --user --quiet --wait --property=ReadWritePaths= /bin/true)
bind=$(try "BindPaths= by systemd-run" \
	systemd-run --user --quiet --wait --property=BindPaths= /bin/true)
printf '%s\n' "$file" "$paths" "$bind"
[ "$file" = "BindPaths= in a file: accepted" ]
[ "$paths" = "ReadWritePaths= by systemd-run: accepted" ]
case $bind in *"is not absolute"*) ;; *) exit 1 ;; esac
