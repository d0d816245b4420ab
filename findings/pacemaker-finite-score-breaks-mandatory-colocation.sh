#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Guess: a colocation with the score INFINITY always holds, whatever finite scores say.
# Behaviour: if the other resource also has a finite negative colocation with the dependent one, the
# scheduler starts the two on different nodes. It neither stops one nor refuses the configuration.
# Seen 2027-01-04 with pacemaker 2.1.5-1+deb12u1 of Debian 12.
set -eu

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
if ! command -v crm_simulate >/dev/null; then
	# The packages are only unpacked, because an installation would start Corosync.
	(cd "$work" &&
		apt-get install -s --no-install-recommends pacemaker-cli-utils=2.1.5-1+deb12u1 |
		awk '$1 == "Inst" { print $2 }' | xargs apt-get download -qq 2>/dev/null)
	for file in "$work"/*.deb; do dpkg-deb -x "$file" "$work"; done
	PATH=$work/usr/sbin:$PATH
	LD_LIBRARY_PATH=$(echo "$work"/usr/lib/*-linux-* "$work"/lib/*-linux-* | tr ' ' :)
	export LD_LIBRARY_PATH PCMK_schema_directory="$work/usr/share/pacemaker"
fi

agent='class="ocf" provider="heartbeat" type="Dummy"'
up='in_ccm="true" crmd="online" join="member" expected="member"'
CIB_shadow_dir=$work crm_simulate --xml-pipe --simulate >"$work/said" <<XML
<cib validate-with="pacemaker-3.0" admin_epoch="0" epoch="1" num_updates="0" have-quorum="1">
<configuration>
<crm_config><cluster_property_set id="options">
<nvpair id="fencing" name="stonith-enabled" value="false"/>
</cluster_property_set></crm_config>
<nodes><node id="1" uname="n1"/><node id="2" uname="n2"/></nodes>
<resources><primitive id="address" $agent/><primitive id="server" $agent/></resources>
<constraints>
<rsc_location id="a" rsc="address" node="n1" score="100"/>
<rsc_location id="b" rsc="server" node="n2" score="50"/>
<rsc_colocation id="c" rsc="server" with-rsc="address" score="INFINITY"/>
<rsc_colocation id="d" rsc="address" with-rsc="server" score="-500"/>
</constraints>
</configuration>
<status><node_state id="1" uname="n1" $up/><node_state id="2" uname="n2" $up/></status>
</cib>
XML
sed '1,/Revised/d' "$work/said" | tee "$work/end"
[ "$(grep -o 'Started n.' "$work/end" | sort -u | wc -l)" -eq 2 ]
