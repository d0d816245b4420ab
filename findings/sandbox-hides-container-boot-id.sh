#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Guess: all processes of one system read the same /proc/sys/kernel/random/boot_id, so a record that
# carries it tells any of them whether it is of this boot.
# Behaviour: systemd-nspawn mounts an id of its own over that file. A unit of the container with
# ProtectKernelTunables=yes gets a new /proc and reads the id of the host; other units read that of
# the container.
# Seen 2026-12-25 with systemd 252.39-1~deb12u2 of Debian 12.
set -eu

if [ "${1:-}" != inside ]; then
	command -v systemd-nspawn >/dev/null ||
		apt-get install -y -qq systemd-container=252.39-1~deb12u2 >/dev/null
	exec unshare --mount --cgroup "$0" inside
fi

mount -t tmpfs tmpfs /run
mount -t tmpfs tmpfs /sys/fs/cgroup
mount -t cgroup2 cgroup2 /sys/fs/cgroup
group=/sys/fs/cgroup/boot-id-$$
mkdir "$group"
trap 'find "$group" -depth -type d -exec rmdir {} +' EXIT
root=$(mktemp -d -p /run)
mkdir -p "$root/usr" "$root/etc/systemd/system"
mount --bind -o ro /usr "$root/usr"
ln -s usr/bin usr/sbin usr/lib usr/lib64 "$root"

unit() {
	printf '[Unit]\nDefaultDependencies=no\n%b\n[Service]\nType=oneshot\n%s\n%s\n%s\n' \
		"$2" "$3" "StandardOutput=file:/$1" \
		"ExecStart=/bin/cat /proc/sys/kernel/random/boot_id" \
		>"$root/etc/systemd/system/$1.service"
}
unit protected '' ProtectKernelTunables=yes
unit plain 'Wants=protected.service\nAfter=protected.service\nSuccessAction=exit-force' ''
(
	echo 0 >"$group/cgroup.procs"
	exec timeout 60 systemd-nspawn --quiet --register=no --keep-unit --private-network \
		--console=passive --directory="$root" --boot systemd.unit=plain.service >/dev/null
)

host=$(cat /proc/sys/kernel/random/boot_id)
whose() { [ "$(cat "$root/$1")" = "$host" ] && echo host || echo container; }
echo "whose id a unit reads: plain: $(whose plain); protected: $(whose protected)"
[ -s "$root/plain" ] && [ "$(whose plain) $(whose protected)" = "container host" ]
