#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Guess: the OCF agent portblock, which keeps clients from a port while a service moves, opens the
# port again when it is stopped: `stop` exits 0, and `monitor` says then that it is down.
# Behaviour: the rule stays, and the port is blocked until somebody removes it. The agent removes
# only what it finds in the list of iptables, and looks for the word `tcp`, where iptables 1.8.9
# writes the number 6.
# Seen 2026-12-20 with resource-agents 4.12.0 and iptables 1.8.9 of Debian 12.
set -eu

agent=/usr/lib/ocf/resource.d/heartbeat/portblock
{ [ -x "$agent" ] && command -v iptables; } >/dev/null ||
	apt-get install -y -qq --no-install-recommends resource-agents=1:4.12.0-2 iptables=1.8.9-2 \
		>/dev/null

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cat >"$work/try" <<'TXT'
ask() {
	code=0
	env -i PATH="$PATH" OCF_ROOT=/usr/lib/ocf HA_RSCTMP="$work" OCF_RESOURCE_INSTANCE=test \
		OCF_RESKEY_protocol=tcp OCF_RESKEY_portno=99 OCF_RESKEY_action=block \
		OCF_RESKEY_ip=10.0.0.1 "$agent" "$1" >/dev/null 2>&1 || code=$?
	echo "$1: exit code $code, rules: $(iptables -S | grep -c 'dports 99' || true)"
}
ask start
ask monitor
ask stop
ask monitor
TXT
# In a network of its own, so that no port of this host is blocked.
env agent="$agent" work="$work" unshare -n sh "$work/try" | tee "$work/said"
[ "$(tr '\n' ';' <"$work/said")" = "start: exit code 0, rules: 1;monitor: exit code 0, rules: 1;\
stop: exit code 0, rules: 1;monitor: exit code 7, rules: 1;" ]
