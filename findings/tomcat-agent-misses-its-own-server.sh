#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Guess: without the optional parameter catalina_pid, the OCF agent tomcat finds what it started.
# Behaviour: only `start` gets the default path. `monitor` exits 7, "not running", while the server
# answers. The same happens with tomcat10 in place of the small server below.
# Seen 2026-12-25 with resource-agents 4.12.0 of Debian 12.
set -eu

agent=/usr/lib/ocf/resource.d/heartbeat/tomcat
{ [ -x "$agent" ] && command -v wget python3; } >/dev/null ||
	apt-get install -y -qq --no-install-recommends resource-agents=1:4.12.0-2 wget python3
work=$(mktemp -d)
trap 'kill "$(cat "$work"/*/catalina.pid)"; rm -rf "$work"' EXIT
cd "$work"
mkdir bin conf
echo '<Connector port="8098"/>' >conf/server.xml
cat >bin/catalina.sh <<'TXT'
#!/bin/sh
python3 -m http.server --bind 127.0.0.1 8098 &
echo $! >"$CATALINA_PID"
TXT
chmod +x bin/catalina.sh
ln -s /bin/true bin/java

ask() {
	env -i PATH="$PATH" OCF_ROOT=/usr/lib/ocf HA_RSCTMP="$work" OCF_RESOURCE_INSTANCE=test \
		OCF_RESKEY_java_home="$work" OCF_RESKEY_catalina_home="$work" \
		OCF_RESKEY_catalina_base="$work" OCF_RESKEY_script_log="$work/log" \
		OCF_RESKEY_statusurl=http://127.0.0.1:8098 timeout 60 "$agent" "$1"
}
ask start
code=0
ask monitor || code=$?
wget -q --no-proxy -O /dev/null http://127.0.0.1:8098
echo "the server answers; monitor: exit code $code"
[ "$code" = 7 ]
