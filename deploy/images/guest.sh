#!/usr/bin/env bash
# guest.tar: a whole Debian 13 server with systemd, exactly as mmdebstrap writes it, for `npm run test:long -- programs guest`.
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/rootfs.sh"
. "$(dirname "${BASH_SOURCE[0]}")/../private-tools.sh"
current guest && exit 0
command -v mmdebstrap >/dev/null || { apt-get update && apt-get install -y --no-install-recommends mmdebstrap; } >/dev/null 2>&1 ||
  { echo "mmdebstrap is needed for the image 'guest'" >&2; exit 1; }
packages=systemd-sysv,libpam-systemd,dbus,openssh-server,cron,sudo,postfix,mariadb-server,php-fpm,nginx,procps,iproute2,iputils-ping,curl
mkdir -p "$images"
work=$(mktemp -d "$images/.build.XXXXXX")
trap 'rm -rf --one-file-system "$work"' EXIT
echo "godwit setup: building the guest image from Debian's packages"
archive_sources trixie | mmdebstrap --variant=apt --include="$packages" \
  --dpkgopt='path-exclude=/usr/share/doc/*' --dpkgopt='path-exclude=/usr/share/man/*' --dpkgopt='path-exclude=/usr/share/locale/*' \
  trixie "$work/guest.tar" - >"$work/log" 2>&1 || { tail -n 5 "$work/log" >&2; exit 1; }
mv "$work/guest.tar" "$images/guest.tar"
recipe_of guest >"$images/guest.tar.recipe"
