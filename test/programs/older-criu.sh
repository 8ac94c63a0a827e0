#!/usr/bin/env bash
# Fetches the CRIU of Debian 13, which is one release behind Godwit's own, for criu-releases.test.ts.
set -euo pipefail
repo=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
prefix=${GODWIT_PREFIX:-/opt/godwit}/older-criu suites=trixie
tools=$prefix/tools
mkdir -p "$tools/bin"
scratch=$(mktemp -d "$prefix/.setup.XXXXXX")
trap 'rm -rf --one-file-system "$scratch"' EXIT
say() { echo "godwit tests: $*"; }
need() { command -v "$1" >/dev/null || apt-get install -y --no-install-recommends "$2"; }
suits() { :; }
may_renew() { :; }
works() { timeout 20 "$2" check >/dev/null 2>&1; }
# shellcheck source=deploy/private-tools.sh
. "$repo/deploy/private-tools.sh"
keep_private criu "containers move from it to a newer one"
gcc -shared -fPIC -O2 -Wall -Werror -o "$tools/criu/lib/libgodwit-older.so" "$repo/test/programs/older-criu.c"
grep -q libgodwit-older "$tools/criu/criu" || patchelf --add-needed libgodwit-older.so "$tools/criu/criu"
