#!/usr/bin/env bash
# needs.sh PROGRAM...: installs Debian's package of the same name for each program that is missing.
set -euo pipefail
for program; do
  command -v "$program" >/dev/null || DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends "$program"
done
