#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Guess: the OCF agent smb-share has smbd reload its configuration after `stop`, as after `start`.
# Behaviour: `stop` closes the sessions, removes the share from the files and exits 0 without a
# reload. The share ends only when smbd notices the changed file by itself. With Samba 4.17.12 it
# was still served two minutes after a stop that came within a second of the start.
# Seen 2026-12-29 with resource-agents 4.12.0 of Debian 12; here smbcontrol is a stand-in.
set -eu

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
apt-get download -qq resource-agents=1:4.12.0-2 2>/dev/null
dpkg-deb -x resource-agents_*.deb root
mkdir bin
printf '#!/bin/sh\necho "  smbcontrol $*" >>%s/said\n' "$work" >bin/smbcontrol
chmod +x bin/smbcontrol

ocf=$work/root/usr/lib/ocf
for action in start stop; do
	echo "$action:" >>said
	env -i PATH="$work/bin:$PATH" OCF_ROOT="$ocf" OCF_RESOURCE_INSTANCE=test \
		OCF_RESKEY_share=it OCF_RESKEY_path="$work" OCF_RESKEY_confd="$work" \
		OCF_RESKEY_outfile="$work/it.conf" OCF_RESKEY_includesfile="$work/all.conf" \
		"$ocf/resource.d/heartbeat/smb-share" "$action"
done
cat said
[ "$(tr '\n' ';' <said)" = \
	"start:;  smbcontrol smbd reload-config;stop:;  smbcontrol smbd close-share it;" ]
