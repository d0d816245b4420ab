#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Expected: without the optional parameter catalina_pid, the OCF agent tomcat finds what it started.
# Actual: only `start` gets the default path. `monitor` exits 7, "not running", while the server
# answers. The same happens with tomcat10 in place of the small server below.
# Seen with resource-agents 4.12.0 of Debian 12.
# shellcheck source=tests/real/assumptions/common.sh
. "$(dirname "$0")/common.sh"

agent=/usr/lib/ocf/resource.d/heartbeat/tomcat
need "$agent" wget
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
