#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Guess: a notify_stop script of keepalived runs to its end, as keepalived does not wait for it.
# Behaviour: the script gets SIGTERM when keepalived exits, so a script that needs a few seconds,
# for example to stop a service, does not finish. A script that ignores SIGTERM finishes.
# Seen 2027-01-05 with keepalived 2.2.7 of Debian 12:
#   SIGTERM default: began
#   SIGTERM ignored: began finished
set -eu

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
# The libraries follow the installed C library, so only keepalived is pinned.
apt-get download -qq keepalived=1:2.2.7-1+b2 libnl-3-200 libnl-genl-3-200 libsnmp40 libsensors5 \
	libwrap0 libpci3 libnftnl11 libmnl0 2>/dev/null
for package in *.deb; do dpkg-deb -x "$package" root; done
cat >stop <<TXT
#!/bin/sh
[ "\$1" = default ] || trap '' TERM
echo began >>$work/\$1
sleep 5
echo finished >>$work/\$1
TXT
chmod +x stop
cat >try <<'TXT'
ip link add one type veth peer name two
ip address add 192.0.2.1/24 dev one
ip link set one up
ip link set two up
export LD_LIBRARY_PATH="$(echo "$PWD"/root/usr/lib/*-gnu "$PWD"/root/lib/*-gnu | tr ' ' :)"
for signal in default ignored; do
	cat >conf <<END
global_defs {
    script_user root
}
vrrp_instance test {
    interface one
    virtual_router_id 1
    virtual_ipaddress {
        192.0.2.100/24
    }
    notify_stop "$PWD/stop $signal"
}
END
	root/usr/sbin/keepalived -n -l -P -f "$PWD/conf" -p "$PWD/pid" -r "$PWD/vrrp" >log 2>&1 &
	timeout 30 sh -c 'until grep -qs "Entering MASTER" log; do sleep 0.1; done'
	kill $!
	wait $!
	sleep 7
	rm log
	echo "SIGTERM $signal:" $(cat "$signal")
done
TXT
unshare -n sh try | tee said
[ "$(tr '\n' ';' <said)" = "SIGTERM default: began;SIGTERM ignored: began finished;" ]
