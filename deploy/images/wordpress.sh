#!/usr/bin/env bash
# wordpress.tar: PHP, and WordPress in /usr/src/wordpress as in Docker Hub's image, for the tests of real programs.
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/rootfs.sh"
current wordpress && exit 0
begin wordpress wordpress php-cli php-mysql tzdata
mkdir -p "$root"/usr/{src,share} "$root/var/www/html"
cp -L "$unpacked"/usr/bin/php[0-9].[0-9] "$root/usr/bin/php"
(cd "$unpacked" && cp --parents usr/lib/php/*/{mysqlnd,mysqli,ctype}.so "$root")
with_libraries "$root/usr/bin/php" "$root"/usr/lib/php/*/*.so
printf 'extension=%s\n' mysqlnd mysqli ctype >"$root/etc/php.ini"
cp -a "$unpacked/usr/share/zoneinfo" "$root/usr/share/"
cp -a "$unpacked/usr/share/wordpress" "$root/usr/src/"
# Debian's settings and links lead to other parts of a Debian system.
find "$root/usr/src/wordpress" \( -type l -o -name wp-config.php \) -delete
echo 'www-data:x:33:33::/var/www:/bin/sh' >>"$root/etc/passwd"
echo 'www-data:x:33:' >>"$root/etc/group"
chown -R 0:0 "$root"
finish wordpress
