#!/usr/bin/env bash
# setup.sh [SUITE...]: makes the files from which virtual machines start, only from Debian's packages. It can be repeated.
#
#   $GODWIT_PREFIX/vm/SUITE/root.img        the installed system (never written to)
#   $GODWIT_PREFIX/vm/SUITE/vmlinuz, initrd its kernel
#
# The system is what Debian's installer leaves when only "SSH server" is chosen, with the files of guest/ and the
# packages named below. No setting of the kernel, of udev or of AppArmor is changed: those are what the tests are for.
set -euo pipefail
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
vm=${GODWIT_PREFIX:-/opt/godwit}/vm
[ $# -gt 0 ] || set -- bookworm trixie
export DEBIAN_FRONTEND=noninteractive LC_ALL=C PATH="$PATH:/usr/sbin:/sbin"

of_installer=linux-image-amd64,initramfs-tools,busybox,zstd,apparmor,dbus,libpam-systemd,openssh-server
of_godwit=$(sed -n 's/^\(Depends\|Recommends\): //p' "$here/../../deploy/package/debian/control" | sed 's/ ([^)]*)//g; s/ //g' | paste -sd,)
# Docker and firewalld are disabled. Tests that are about them start them.
of_tests=python3,gcc,libc6-dev,docker.io,firewalld

say() { printf 'godwit vm setup: %s\n' "$*"; }
die() { printf 'godwit vm setup: cannot continue: %s\n' "$*" >&2; exit 1; }
mkdir -p "$vm"
exec 9>"$vm/.lock"
flock 9
scratch=$(mktemp -d "$vm/.setup.XXXXXX")
trap 'rm -rf --one-file-system "$scratch"' EXIT

updated=
# need COMMAND PACKAGE WHY
need() {
  command -v "$1" >/dev/null && return 0
  [ -n "$updated" ] || apt-get update >"$scratch/apt.log" 2>&1 || true
  updated=1
  say "installing $2: $3"
  apt-get install -y --no-install-recommends "$2" >"$scratch/apt.log" 2>&1 || die "apt-get could not install $2 ($(tail -n 1 "$scratch/apt.log"))"
}
need faketime faketime "slows their clocks down"
need mmdebstrap mmdebstrap "makes their root file system"
need mke2fs e2fsprogs "makes disks of folders without mounting anything"
need ssh openssh-client "gives the machines their commands"
need patchelf patchelf "binds tools to their own libraries, or lets them go"
need openssl openssl "makes the certificates of the machines"
# shellcheck source=test/vm/qemu.sh
. "$here/qemu.sh"

install_system() { # SUITE ROOT
  local suite=$1 root=$2 uri
  uri=$(. "$here/../../deploy/private-tools.sh" && archive_uri debian)
  [ -n "$uri" ] || die "this machine's apt sources name no Debian archive"
  # In a mount namespace of its own, an interrupted mmdebstrap leaves nothing mounted below the root.
  unshare --mount mmdebstrap --mode=root --variant=important --architectures=amd64 --include="$of_installer,$of_godwit,$of_tests" \
    --dpkgopt=force-unsafe-io --dpkgopt='path-exclude=/usr/share/'{doc,man,locale}'/*' \
    --essential-hook="cp -r '$here/guest/.' \"\$1\"" \
    "$suite" "$root" "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] $uri $suite main" >"$scratch/mmdebstrap.log" 2>&1 ||
    die "mmdebstrap failed: $(grep -m1 -E '^E:' "$scratch/mmdebstrap.log" || tail -n 1 "$scratch/mmdebstrap.log")"
  # mmdebstrap has copied this machine's name and name servers.
  rm -f "$root/etc/hostname"
  : >"$root/etc/resolv.conf"
  : >"$root/etc/machine-id"
  # The daily timers would be due at each boot.
  rm -f "$root"/etc/systemd/system/{*.wants/{docker,containerd,firewalld}.*,dbus-org.fedoraproject.*,timers.target.wants/*}
  mkdir "$root/opt/godwit"
}

recipe=$({ cat "$here/setup.sh" - <<<"$of_godwit"; find "$here/guest" -type f | sort | xargs -d '\n' cat; } | sha256sum | cut -d' ' -f1)
for suite; do
  [ "$(cat "$vm/$suite/recipe" 2>/dev/null)" != "$recipe" ] || continue
  say "installing Debian $suite, which takes a few minutes"
  root=$scratch/root-$suite made=$scratch/$suite
  install_system "$suite" "$root"
  mkdir "$made"
  cp "$root"/boot/vmlinuz-* "$made/vmlinuz"
  cp "$root"/boot/initrd.img-* "$made/initrd"
  mke2fs -q -t ext4 -E assume_storage_prezeroed=1 -L godwit-root -d "$root" "$made/root.img" 64G >"$scratch/mke2fs.log" 2>&1 ||
    die "mke2fs failed: $(tail -n 1 "$scratch/mke2fs.log")"
  echo "$recipe" >"$made/recipe"
  [ ! -e "$vm/$suite" ] || mv "$vm/$suite" "$scratch/old-$suite"
  mv "$made" "$vm/$suite"
done
say "ready"
