#!/usr/bin/env bash
# by-name.sh LIST [NAME|all [ARGUMENT...]]: runs an entry of a list after set-up. Without a name, prints the names.
#
# An entry is a line with its name and what it does, and an indented line with its command, which gets the arguments.
set -uo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
list=$1 name=${2:-}
export PATH=$PWD/node_modules/.bin:$PATH

mapfile -t names < <(awk '/^[a-z]/ {print $1}' "$list")
if [[ $name != all && " ${names[*]} " != *" $name "* ]]; then
  grep '^[a-z]' "$list"
  printf '%-16s%s\n' all "each of these, one after the other"
  [ -n "$name" ] && [ "$name" != --help ] || exit 0
  echo "there is no '$name'; use one of the names above" >&2
  exit 2
fi
command_of() { awk -v name="$1" '/^[a-z]/ && $1 == name {getline; print $0, "\"$@\""}' "$list"; }

deploy/setup.sh || exit
[ "$name" = all ] || exec bash -c "$(command_of "$name")" "$name" "${@:3}"
mapfile -t names < <(awk '/^[a-z]/ && !/not part of all/ {print $1}' "$list")
failed=()
for name in "${names[@]}"; do
  echo "=== $name"
  bash -c "$(command_of "$name")" || failed+=("$name")
done
[ ${#failed[@]} = 0 ] || echo "failed: ${failed[*]}"
echo "$((${#names[@]} - ${#failed[@]})) passed, ${#failed[@]} failed"
[ ${#failed[@]} = 0 ]
