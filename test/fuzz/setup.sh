#!/usr/bin/env bash
# The native part of jazzer.js needs a newer C library than Debian 12 has. If it does not load, this script
# takes the libraries from Debian 13, for the fuzzer alone, into $GODWIT_PREFIX/fuzz/lib. It can be repeated.
set -euo pipefail
repo=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
fuzz=${GODWIT_PREFIX:-/opt/godwit}/fuzz
suite=trixie packages="libc6 libstdc++6 libgcc-s1 libatomic1"
export DEBIAN_FRONTEND=noninteractive LC_ALL=C

die() { printf 'godwit fuzz setup: cannot continue: %s\n' "$*" >&2; exit 1; }
node=$repo/node_modules/.bin/node
loads() { (cd "$repo" && "$@" -e 'require("@jazzer.js/core")') >/dev/null 2>&1; }
there() { loads "$fuzz/lib/ld-linux-x86-64.so.2" --library-path "$fuzz/lib" "$node"; }

if loads "$node" || there; then exit 0; fi
[ -d "$repo/node_modules/@jazzer.js/core" ] || die "jazzer.js is missing: run 'npm install'"
uri=$(. "$repo/deploy/private-tools.sh" && archive_uri debian)
[ -n "$uri" ] || die "jazzer.js needs a newer C library, and this machine's apt sources have no Debian archive to take it from"
mkdir -p "$fuzz"
scratch=$(mktemp -d "$fuzz/.setup.XXXXXX")
trap 'rm -rf --one-file-system "$scratch"' EXIT
mkdir -p "$scratch"/{lists,cache/archives}/partial "$scratch/root"; : >"$scratch/status"
echo "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] $uri $suite main" >"$scratch/list"
suite_apt() { apt-get -o "Dir::Etc::sourcelist=$scratch/list" -o Dir::Etc::sourceparts=- -o "Dir::State::lists=$scratch/lists" \
  -o "Dir::State::status=$scratch/status" -o "Dir::Cache=$scratch/cache" -o APT::Architecture=amd64 -o APT::Architectures=amd64 \
  -o APT::Sandbox::User=root "$@" >"$scratch/apt.log" 2>&1 || die "apt-get: $(tail -n 1 "$scratch/apt.log")"; }
suite_apt update
# shellcheck disable=SC2086 # they are several words
(cd "$scratch" && suite_apt download $packages)
for deb in "$scratch"/*.deb; do dpkg-deb -x "$deb" "$scratch/root"; done
rm -rf --one-file-system "$fuzz/lib"
mv "$scratch/root/usr/lib/x86_64-linux-gnu" "$fuzz/lib"
there || die "jazzer.js does not load with the C library of $suite either"
