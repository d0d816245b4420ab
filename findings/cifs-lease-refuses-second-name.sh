#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Guess: on an SMB mount, a name that link(2) has made can be opened like any other.
# Behaviour: while the client has the file open under its first name, opening the second fails with
# EINVAL. With the mount option nolease it succeeds.
# Seen 2027-01-01 with Linux 6.1.196 and Samba 4.17.12 of Debian 12:
#   rw: cat: can't open 'second': Invalid argument
#   nolease: vote
# Needs root, QEMU, kmod, cpio and the libraries that Samba depends on.
set -eu

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
kernel=6.1.0-60-cloud-amd64 samba=2:4.17.12+dfsg-0+deb12u5
apt-get download -qq "linux-image-$kernel=6.1.196-1" busybox-static=1:1.35.0-4+deb12u1+b1 \
	"samba=$samba" "samba-libs=$samba" 2>/dev/null
for package in *.deb; do dpkg-deb -x "$package" root; done

mkdir -p guest/bin guest/mnt share state
cp root/bin/busybox guest/bin
depmod -b root $kernel
modprobe -d "$work/root" -S $kernel --show-depends -a virtio_pci virtio_net cifs nls_utf8 cmac \
	gcm ccm ctr ghash-generic sha512_generic |
	awk '/^insmod/ && !seen[$2]++ { print $2 }' >modules
xargs cp -t guest <modules
sed 's|.*/|insmod /|' modules >guest/load
cat >guest/init <<'EOF'
#!/bin/busybox sh
/bin/busybox --install -s /bin
sh /load
ip link set eth0 up
ip address add 10.0.2.15/24 dev eth0
for option in rw nolease; do
	mount -t cifs -o username=visitor,password=none,$option //10.0.2.2/share /mnt &&
		mkdir /mnt/$option && cd /mnt/$option && echo vote >first && ln first second &&
		echo "$option: $(cat second 3<first 2>&1)"
	cd / && umount /mnt
done
reboot -f
EOF
chmod +x guest/init
(cd guest && find . | cpio --quiet -o -H newc) >initrd

chmod 755 . && chmod 777 share
{
	printf '[global]\nmap to guest = bad user\ninterfaces = lo\nlog file = %s/log\n' "$work"
	for key in 'private dir' 'ncalrpc dir' 'lock directory' 'state directory' \
		'cache directory' 'pid directory'; do
		echo "$key = $work/state"
	done
	printf '[share]\npath = %s/share\nguest ok = yes\nread only = no\n' "$work"
} >smb.conf
libraries=$work/root/usr/lib/x86_64-linux-gnu
cat >run <<EOF
ip link set lo up
LD_LIBRARY_PATH=$libraries:$libraries/samba root/usr/sbin/smbd -D -s $work/smb.conf
timeout 180 qemu-system-x86_64 -nodefaults -display none -no-reboot -cpu qemu64,+rdrand -m 256 \
	-serial file:console -kernel root/boot/vmlinuz-$kernel -initrd initrd \
	-append 'console=ttyS0 quiet panic=-1' \
	-netdev user,id=n -device virtio-net-pci,netdev=n,romfile=
EOF
unshare --net --pid --kill-child sh -e run

tr -d '\r' <console | grep -E '^(rw|nolease|mount):' | tee said
[ "$(tr '\n' ';' <said)" = "rw: cat: can't open 'second': Invalid argument;nolease: vote;" ]
