#!/usr/bin/env -S unshare --mount bash
# app-disk.sh DISK PUBLIC_KEY [--checkout] [FILE...]: makes the second disk of the virtual machines of one run, which becomes their
# /opt/godwit. It contains what deploy/setup.sh leaves on a host: the checkout with its packages, the tools and the
# images. If files are given, it has those instead; --checkout adds the checkout and the tools to them.
#
# The disk is filled through a mount, which ends with this script's namespace. 'mke2fs -d' would leave large folders
# without an index, and take half a minute for them.
set -euo pipefail
disk=$1 public_key=$2 top=$1.mounted
shift 2
repo=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
prefix=${GODWIT_PREFIX:-/opt/godwit}
export LC_ALL=C PATH="$PATH:/usr/sbin:/sbin"
die() { printf 'godwit vm: %s\n' "$*" >&2; exit 1; }

mke2fs -q -t ext4 -O ^has_journal -E assume_storage_prezeroed=1 -L godwit-app "$disk" 32G
mkdir "$top"
mount -o loop,nobarrier "$disk" "$top"
trap 'umount "$top"' EXIT
install -m 644 "$public_key" "$top/authorized_keys"
if [ "${1:-}" = --checkout ]; then shift; elif [ $# -gt 0 ]; then cp -r "$@" "$top/"; exit; fi

for tool in criu nats-server; do
  [ -x "$prefix/tools/$tool/$tool" ] || die "$prefix/tools has no $tool of its own for Debian 12: this machine's is good enough for itself"
done
[[ $(patchelf --print-interpreter "$prefix/tools/criu/criu") == /opt/godwit/* ]] ||
  die "the tools in $prefix know that folder only; run this without GODWIT_PREFIX"
mkdir "$top"/{app,cache,images}
(cd "$repo" && git ls-files -z --cached --others --exclude-standard |
  tar --ignore-failed-read --exclude='*.d.ts' --exclude='*.map' --null -cf - -T - node_modules VERSION) | tar -xf - -C "$top/app"
cp -a "$prefix/tools" "$top/"
if [ $# -gt 0 ]; then cp -r "$@" "$top/"; exit; fi
cp -a "$prefix"/images/* "$top/images/"
# Node's compiled code is of use where the checkout is mounted at the path that it has on this machine.
# Files with a dot in their names are still being written.
(cd "$prefix" && find cache/node -type f ! -name '*.*' -print0 | xargs -0 cp --parents -t "$top")
