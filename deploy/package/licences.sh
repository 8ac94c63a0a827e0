#!/usr/bin/env bash
# licences.sh FOLDER TOOL…: copies the licences of these private tools and of their libraries into FOLDER, one file for each
# Debian package. It prints the name and the version of each of those packages.
set -euo pipefail
folder=$1; shift
prefix=/opt/godwit tools=/opt/godwit/tools suites=${GODWIT_SUITES:-"trixie forky sid"}
scratch=$(mktemp -d)
trap 'rm -rf --one-file-system "$scratch"' EXIT
# shellcheck source=deploy/private-tools.sh
. "$(dirname "${BASH_SOURCE[0]}")/../private-tools.sh"
suits() { version=$(cat "$tools/$1/version") && [ "$2" = "${version#*:}" ]; }
fetch_licences() { # TOOL FOLDER
  local tool=$1 folder=$2 deb name
  find_later "$tool" && fetch_later "$tool" ||
    { echo "licences.sh: the archive no longer has the installed version of $tool" >&2; exit 1; }
  for deb in "$scratch"/cache/archives/*.deb; do
    name=$(dpkg-deb --field "$deb" Package)
    if [ "$name" != "$tool" ]; then
      [ -d "$tools/$tool/lib" ] && [[ $name == lib* || $name == zlib* ]] || continue
      dpkg-deb --fsys-tarfile "$deb" | tar -t | sed 's,.*/,,' >"$scratch/files"
      ls "$tools/$tool/lib" | grep -qxFf - "$scratch/files" || continue
    fi
    cp -L "$scratch/root/usr/share/doc/$name/copyright" "$folder/$name"
    dpkg-deb --showformat '${Package} ${Version}\n' --show "$deb"
  done
}

mkdir -p "$folder"
for tool; do
  known=$prefix/cache/licences/$(basename "$(readlink "$tools/$tool")")
  if [ ! -e "$known.list" ]; then
    mkdir -p "$known"
    fetch_licences "$tool" "$known" >"$known.new"
    mv "$known.new" "$known.list"
  fi
  cp "$known"/* "$folder/"
  cat "$known.list"
done
