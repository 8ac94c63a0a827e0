#!/usr/bin/env bash
# Makes the root file systems of the machines of test/rack: Debian with systemd, and what the package depends on. They have
# no Node, no compiler and nothing of Godwit.
set -euo pipefail
repo=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
rack=${GODWIT_PREFIX:-/opt/godwit}/rack
# The machines share this kernel, which may have no WireGuard.
needed=systemd-sysv,wireguard-go,$(sed -n 's/^Depends: //p' "$repo/deploy/package/debian/control" | sed 's/ ([^)]*)//g; s/ //g')

make_root() { # NAME SUITE PACKAGES
  local name=$1 suite=$2 packages=$3 uri
  [ "$(cat "$rack/$name.recipe" 2>/dev/null)" != "$packages" ] || return 0
  command -v mmdebstrap >/dev/null || DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends mmdebstrap
  uri=$(. "$repo/deploy/private-tools.sh" && archive_uri debian)
  echo "godwit rack setup: making a root file system of $suite"
  mkdir -p "$rack"
  mmdebstrap --quiet --mode=root --variant=apt --include="$packages" --aptopt='APT::Install-Recommends "false"' \
    "$suite" "$rack/$name.tar" "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] $uri $suite main"
  echo "$packages" >"$rack/$name.recipe"
}

make_root bookworm bookworm "$needed"
make_root firewalld trixie "$needed,dbus,firewalld,busybox-static"
