#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Expected: on an SMB mount, a name that link(2) has made can be opened like any other.
# Actual: while the client has the file open under its first name, opening the second fails with
# EINVAL. With the mount option nolease it succeeds.
# Seen with Linux 6.1.196 and Samba 4.17.12 of Debian 12:
#   rw: cat: can't open 'second': Invalid argument
#   nolease: vote
# shellcheck source=tests/real/assumptions/common.sh
. "$(dirname "$0")/common.sh"
need qemu-system-x86_64 depmod cpio smbd

# The runner has unpacked the guest's kernel and busybox, because this namespace has no network.
ln -s "$GUEST_FILES" root
kernel=$(ls root/lib/modules)

mkdir -p guest/bin guest/mnt share state
cp root/bin/busybox guest/bin
depmod -b root/ "$kernel"
modprobe -d "$work/root" -S "$kernel" --show-depends -a virtio_pci virtio_net cifs nls_utf8 cmac \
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
smbd -D -s "$work/smb.conf"
timeout 180 qemu-system-x86_64 -nodefaults -display none -no-reboot -cpu qemu64,+rdrand -m 256 \
	-serial file:console -kernel "root/boot/vmlinuz-$kernel" -initrd initrd \
	-append 'console=ttyS0 quiet panic=-1' \
	-netdev user,id=n -device virtio-net-pci,netdev=n,romfile=

tr -d '\r' <console | grep -E '^(rw|nolease|mount):' | tee said
[ "$(tr '\n' ';' <said)" = "rw: cat: can't open 'second': Invalid argument;nolease: vote;" ]
