#!/usr/bin/env bash
# setup.sh [browser]: installs Debian's Chromium, shells and Prometheus for the tests of this folder, or only Chromium.
# It can be repeated.
set -euo pipefail
export DEBIAN_FRONTEND=noninteractive
unpacked=${GODWIT_PREFIX:-/opt/godwit}/prometheus
if [ "${1:-}" = browser ]; then
  command -v chromium >/dev/null || { apt-get update -qq && apt-get install -y -qq --no-install-recommends chromium fonts-dejavu-core; }
  exit
fi
missing=()
for program in chromium zsh fish; do command -v "$program" >/dev/null || missing+=("$program"); done
[ ${#missing[@]} -eq 0 ] && [ -x "$unpacked/usr/bin/prometheus" ] && exit 0

apt-get update -qq
apt-get install -y -qq --no-install-recommends "${missing[@]}" fonts-dejavu-core
# Prometheus is only unpacked, because its package would start a server on this machine.
mkdir -p "$unpacked"
cd "$unpacked"
for package in prometheus promtool; do
  # Debian 12 has promtool in the package of the server.
  apt-cache show "$package" >/dev/null 2>&1 || continue
  apt-get download -qq "$package"
  dpkg-deb --extract "$package"_*.deb .
  rm "$package"_*.deb
done
