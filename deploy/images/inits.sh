#!/usr/bin/env bash
# init-NAME.tar: small Debian 12 servers with each of Debian's inits, for `npm run test:long -- programs guest`.
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/rootfs.sh"
. "$(dirname "${BASH_SOURCE[0]}")/../private-tools.sh"
[ "$(cat "$images/inits.recipe" 2>/dev/null)" = "$(recipe_of inits)" ] && exit 0
command -v mmdebstrap >/dev/null || { apt-get update && apt-get install -y --no-install-recommends mmdebstrap; } >/dev/null 2>&1 ||
  { echo "mmdebstrap is needed for the images 'inits'" >&2; exit 1; }
mkdir -p "$images"
work=$(mktemp -d "$images/.build.XXXXXX")
trap 'rm -rf --one-file-system "$work"' EXIT
for init in systemd:systemd-sysv,dbus sysvinit:sysvinit-core openrc:sysvinit-core,openrc runit:runit-init; do
  name=init-${init%%:*}
  echo "godwit setup: building the $name image from Debian's packages"
  archive_sources bookworm | mmdebstrap --variant=essential --include="${init#*:},cron,redis-server,procps,iputils-ping" \
    --dpkgopt='path-exclude=/usr/share/doc/*' --dpkgopt='path-exclude=/usr/share/locale/*' \
    bookworm "$work/$name.tar" - >"$work/log" 2>&1 || { tail -n 5 "$work/log" >&2; exit 1; }
  mv "$work/$name.tar" "$images/"
done
recipe_of inits >"$images/inits.recipe"
