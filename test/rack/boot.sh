#!/usr/bin/env bash
# boot.sh ROOT NAME [BOOT_ID]: becomes the systemd of a machine. It runs as process 1 of new namespaces, in cgroups of its own.
set -euo pipefail
root=$1
hostname "$2"
mount --bind "$root" "$root"
mount -t proc proc "$root/proc"
# systemd would raise these, and they belong to the kernel that all share.
for setting in fs/nr_open fs/file-max; do mount --bind -o ro "$root/proc/sys/$setting" "$root/proc/sys/$setting"; done
mount -t sysfs sysfs "$root/sys"
[ -e /sys/fs/cgroup/cgroup.controllers ] || mount -t tmpfs -o mode=755 tmpfs "$root/sys/fs/cgroup"
grep ' /sys/fs/cgroup[^ ]* cgroup' /proc/self/mounts | while read -r _ path type options _; do
  mkdir -p "$root$path"
  [[ $options != *name=* ]] || options=none,$options
  mount -t "$type" -o "$options" "$type" "$root$path"
done
mount -t tmpfs -o mode=755 tmpfs "$root/dev"
for device in null zero full random urandom tty fuse userfaultfd loop-control btrfs-control; do [ ! -e "/dev/$device" ] || cp -a "/dev/$device" "$root/dev/"; done
mkdir "$root/dev/net"
cp -a /dev/net/tun "$root/dev/net/"
# Volumes are mounted through loop devices, and no udev makes their nodes here.
for number in $(seq 0 63); do mknod "$root/dev/loop$number" b 7 "$number"; done
cp -a /dev/null "$root/dev/console"
if [ -n "${3:-}" ]; then
  echo "$3" >"$root/dev/.boot_id"
  mount --bind -o ro "$root/dev/.boot_id" "$root/proc/sys/kernel/random/boot_id"
fi
mkdir "$root/dev/pts"
mount -t devpts -o newinstance,ptmxmode=666 devpts "$root/dev/pts"
ln -s pts/ptmx "$root/dev/ptmx"
# These units would change the shared kernel too, or wait for a console.
for unit in systemd-{sysctl,binfmt,modules-load,pstore,random-seed,remount-fs}.service {proc-sys-fs-binfmt_misc.automount,getty.target}; do
  ln -sf /dev/null "$root/etc/systemd/system/$unit"
done
rm -f "$root/etc/hostname"
cd "$root"
pivot_root . mnt
umount --lazy /mnt
# On a real machine, systemd does this itself. The credentials of units depend on it.
mount --make-rshared /
# Debian 13's systemd starts on cgroup v1 only if it is told to.
[ -e /sys/fs/cgroup/cgroup.controllers ] || legacy=(systemd.unified_cgroup_hierarchy=0 SYSTEMD_CGROUP_ENABLE_LEGACY_FORCE=1)
exec env -i container=other /sbin/init "${legacy[@]}"
