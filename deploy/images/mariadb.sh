#!/usr/bin/env bash
# mariadb.tar: MariaDB's server and client, and busybox, for the tests of real programs.
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/rootfs.sh"
current mariadb && exit 0
begin mariadb mariadb-server-core mariadb-client-core
mkdir -p "$root"/usr/{sbin,share} "$root/run/mysqld" "$root/var/lib/mysql"
cp -L "$unpacked/usr/sbin/mariadbd" "$root/usr/sbin/"
cp -L "$unpacked"/usr/bin/{mariadb,my_print_defaults} "$root/usr/bin/"
with_libraries "$root/usr/sbin/mariadbd" "$root"/usr/bin/*
cp -L "$unpacked/usr/bin/mariadb-install-db" "$root/usr/bin/"
# Debian 13 has renamed this folder.
for folder in "$unpacked"/usr/share/{mysql,mariadb}; do
  [ ! -d "$folder" ] || cp -a "$folder" "$root/usr/share/"
done
echo 'mysql:x:997:997::/var/lib/mysql:/bin/false' >>"$root/etc/passwd"
echo 'mysql:x:997:' >>"$root/etc/group"
chown -R 0:0 "$root"; chown 997:997 "$root/var/lib/mysql" "$root/run/mysqld"
finish mariadb
