#!/usr/bin/env bash
# Makes the root file system of the machines of test/rack: Debian with systemd, and what the package depends on. It has
# no Node, no compiler and nothing of Godwit.
set -euo pipefail
repo=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
rack=${GODWIT_PREFIX:-/opt/godwit}/rack suite=bookworm
packages=systemd-sysv,$(sed -n 's/^Depends: //p' "$repo/deploy/package/debian/control" | sed 's/ ([^)]*)//g; s/ //g')
[ "$(cat "$rack/$suite.recipe" 2>/dev/null)" != "$packages" ] || exit 0
command -v mmdebstrap >/dev/null || DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends mmdebstrap
uri=$(. "$repo/deploy/private-tools.sh" && archive_uri debian)
echo "godwit rack setup: making a root file system of $suite"
mkdir -p "$rack"
mmdebstrap --quiet --mode=root --variant=apt --include="$packages" --aptopt='APT::Install-Recommends "false"' \
  "$suite" "$rack/$suite.tar" "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] $uri $suite main"
echo "$packages" >"$rack/$suite.recipe"
