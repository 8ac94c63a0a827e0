#!/bin/sh
# npm runs this in its clone when Godwit is installed from git.
#
# To give the clone its compiler, npm first runs a second "npm install" there. With --global, that one inherits the flag
# and installs the clone itself instead: it replaces the package's folder with a link to the clone, and deletes what the
# first npm has unpacked there. So package.json bundles all dependencies, which leaves nothing to unpack at that time,
# and this script puts the folder back.
set -e
cd "$(dirname "$0")/../.."
if [ "${npm_config_global:-}" = true ]; then
  # The first npm runs this script again when the second has ended.
  [ -z "${_PACOTE_NO_PREPARE_:-}" ] || exit 0
  place=${npm_config_global_prefix:-}/lib/node_modules/godwit
  # A link to a real checkout is what "npm install -g ." asks for.
  case $(pwd -P) in */_cacache/tmp/*) [ ! "$place" -ef . ] || { rm "$place" && mkdir "$place"; } ;; esac
fi
[ -x node_modules/.bin/tsc ] || npm install --global=false --prefix . --include=dev --ignore-scripts --no-save --no-audit --no-fund >&2
exec node_modules/.bin/node deploy/package/compile.ts
