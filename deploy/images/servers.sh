#!/usr/bin/env bash
# servers.tar: Debian as its packages install it, with the programs of `npm run test:long -- programs`, which see there how a
# program behaves in a move when nobody has changed its settings. About 1.5 GB.
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/rootfs.sh"
current servers && exit 0
command -v mmdebstrap >/dev/null || { apt-get update && apt-get install -y --no-install-recommends mmdebstrap; } >/dev/null 2>&1 ||
  { echo "mmdebstrap is needed for the image 'servers'" >&2; exit 1; }
packages=(
  # servers
  apache2 beanstalkd bind9 caddy cron dbus docker-registry dovecot-imapd etcd-server haproxy lighttpd mariadb-server
  mosquitto nginx openssh-server php-fpm postfix postgresql prometheus puma rabbitmq-server redis-server rsyslog runit
  samba slapd squid starman tmux tomcat10 unbound vsftpd webhook default-jdk-headless
  # what their clients need
  bind9-dnsutils busybox-static curl etcd-client ldap-utils libfcgi-bin mosquitto-clients netcat-openbsd openssh-client
  procps python3 python3-pika python3-pymysql python3-psycopg2 smbclient
)
mkdir -p "$images"
work=$(mktemp -d "$images/.build.XXXXXX")
trap 'rm -rf --one-file-system "$work"' EXIT
sources=()
for file in /etc/apt/sources.list /etc/apt/sources.list.d/*.{list,sources}; do
  grep -qE '^(deb|Types:)' "$file" 2>/dev/null && sources+=("$file")
done
suite=$(. /etc/os-release && echo "$VERSION_CODENAME")
echo "godwit setup: building the servers image from Debian's packages"
mmdebstrap --variant=apt --include="$(IFS=,; echo "${packages[*]}")" --aptopt='Acquire::Languages "none"' \
  --dpkgopt='path-exclude=/usr/share/doc/*' --dpkgopt='path-exclude=/usr/share/man/*' --dpkgopt='path-exclude=/usr/share/locale/*' \
  "$suite" "$work/root" "${sources[@]}" >"$work/log" 2>&1 || { tail -n 5 "$work/log" >&2; exit 1; }
tar --numeric-owner --one-file-system --xattrs --xattrs-include='security.capability' --exclude='./dev/*' \
  --exclude='./var/lib/apt/lists/*' --exclude='./var/cache/apt/*' -C "$work/root" -cf "$work/servers.tar" .
mv "$work/servers.tar" "$images/servers.tar"
recipe_of servers >"$images/servers.tar.recipe"
