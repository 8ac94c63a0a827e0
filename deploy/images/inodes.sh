#!/usr/bin/env bash
# inodes.tar: SQLite, runit and GNU tail, which recognize their files by inode numbers.
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/rootfs.sh"
current inodes && exit 0
begin inodes sqlite3 runit coreutils
cp -L "$unpacked"/usr/bin/{sqlite3,runsvdir,runsv,tail} "$root/usr/bin/"
with_libraries "$root"/usr/bin/*
finish inodes
