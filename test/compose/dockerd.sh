#!/bin/bash
# dockerd.sh FOLDER: runs Debian's Docker, from the disk of the virtual machines, with its socket in FOLDER. Start it in
# namespaces of its own for mounts, processes and the network. In an emulated machine, the scripts would take hours.
set -euo pipefail
folder=$1
mkdir "$folder/docker"
mount -t tmpfs docker "$folder/docker"
cd "$folder/docker"
mkdir disk upper work root
mount -o loop,ro,noload "${GODWIT_PREFIX:-/opt/godwit}/vm/trixie/root.img" disk
mount -t overlay -o lowerdir=disk,upperdir=upper,workdir=work overlay root
mkdir -p "root$folder" root/old root/var/lib/docker
mount --bind "$folder" "root$folder"
mount -t tmpfs docker root/var/lib/docker
mount -t proc proc root/proc
mount --rbind /dev root/dev
mount -t sysfs sysfs root/sys
mount --rbind /sys/fs/cgroup root/sys/fs/cgroup
ip link set lo up
pivot_root root root/old
cd /
umount -l /old
exec dockerd --host "unix://$folder/docker.sock" --cgroup-parent "/${folder##*/}" --exec-opt native.cgroupdriver=cgroupfs --ip6tables=false
