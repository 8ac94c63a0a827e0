#!/usr/bin/env bash
# c.sh check|format: formats all C, or checks its format and analyses that of the product.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
# Releases of clang-format differ in their output. Debian 12 and 13 both have this one.
formatter=clang-format-19
if ! type "$formatter" cppcheck >/dev/null 2>&1; then
  install() { apt-get -o DPkg::Lock::Timeout=600 install -y -qq --no-install-recommends "$formatter" cppcheck >/dev/null; }
  install || { apt-get update -qq && install; }
fi
mapfile -t files < <(find agent test -name '*.[ch]')
if [ "$1" = format ]; then exec "$formatter" -i "${files[@]}"; fi
"$formatter" --dry-run --Werror "${files[@]}"
# Programs abort when realloc fails, and the holder puts words into its conditions.
cppcheck --suppress=memleakOnRealloc --suppress=incorrectStringBooleanError \
  --quiet --error-exitcode=1 --enable=warning --inline-suppr --platform=unix64 --max-configs=1 --template=gcc agent/c
