#!/usr/bin/env bash
# new-glibc.tar: Python 3 and busybox from Debian 14 (testing), for the tests of real programs. Its glibc puts a guard
# page below each thread's stack with madvise(MADV_GUARD_INSTALL).
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/rootfs.sh"
. "$(dirname "${BASH_SOURCE[0]}")/../private-tools.sh"
current new-glibc && exit 0
suite=forky
# This replaces the function of rootfs.sh, which downloads from the machine's own suite.
download() {
  scratch=$work
  ask_suite "$suite" || { echo "Debian's suite $suite cannot be reached: $unreachable" >"$work/log"; return 1; }
  later_apt apt-get "$suite" -y --no-install-recommends --download-only install "$@" >"$work/log" 2>&1
}
begin new-glibc python3-minimal libpython3-stdlib
python=$(readlink "$unpacked/usr/bin/python3")
mkdir "$root/usr/lib"
cp -a "$unpacked/usr/lib/$python" "$root/usr/lib/"
cp -a "$unpacked"/usr/bin/{python3,"$python"} "$root/usr/bin/"
with_libraries "$root/usr/bin/$python" "$root/usr/lib/$python"/lib-dynload/*.so
# glibc loads this library only when a thread calls pthread_exit.
cp -L "$unpacked/usr/lib/x86_64-linux-gnu/libgcc_s.so.1" "$root/lib/x86_64-linux-gnu/"
chown -R 0:0 "$root"
finish new-glibc
