#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Guess: `stop` of the OCF agent aws-vpc-move-ip removes the address from the interface, wherever
# the route of the VPC points.
# Behaviour: with monapi=true, and the route already at another instance, as after a takeover,
# `stop` exits 0 and leaves the address. Without monapi it removes it.
# Seen 2026-12-29 with resource-agents 4.12.0 of Debian 12:
#   monapi=false: exit code 0, addresses: 0
#   monapi=true: exit code 0, addresses: 1
set -eu

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
apt-get download -qq resource-agents=1:4.12.0-2 2>/dev/null
dpkg-deb -x resource-agents_*.deb root
# The metadata service and the API: this is one instance, and the route leads to another.
mkdir bin
printf '#!/bin/sh\necho i-this\n' >bin/curl
printf '#!/bin/sh\necho i-other\n' >bin/aws
chmod +x bin/*
cat >try <<'TXT'
ip link set lo up
for monapi in false true; do
	ip address replace 192.0.2.100/32 dev lo
	code=0
	env -i PATH="$PWD/bin:$PATH" OCF_ROOT="$PWD/root/usr/lib/ocf" HA_RSCTMP="$PWD" \
		OCF_RESOURCE_INSTANCE=test OCF_RESKEY_awscli="$PWD/bin/aws" \
		OCF_RESKEY_ip=192.0.2.100 OCF_RESKEY_interface=lo \
		OCF_RESKEY_routing_table=rtb-1 OCF_RESKEY_monapi=$monapi \
		root/usr/lib/ocf/resource.d/heartbeat/aws-vpc-move-ip stop >log 2>&1 || code=$?
	count=$(ip -o address show to 192.0.2.100 | wc -l)
	echo "monapi=$monapi: exit code $code, addresses: $count"
done
TXT
unshare -n sh try | tee said
[ "$(tr '\n' ';' <said)" = "monapi=false: exit code 0, addresses: 0;\
monapi=true: exit code 0, addresses: 1;" ]
