#!/bin/sh
# npm runs this in its clone when Godwit is installed from git.
set -e
cd "$(dirname "$0")/../.."
# Without this flag, npm links its temporary clone into the place of the package that it is installing, and fails obscurely.
if [ "${npm_config_global:-}" = true ] && [ -n "${_PACOTE_NO_PREPARE_:-}" ] && [ "${npm_config_install_links:-}" != true ]; then
  echo "godwit: from git, use 'npm install -g --install-links URL'" >&2
  exit 1
fi
# With --global, npm has not installed the compiler here.
[ -x node_modules/.bin/tsc ] || npm install --global=false --prefix . --include=dev --ignore-scripts --no-save --no-audit --no-fund >&2
exec node_modules/.bin/node deploy/package/compile.ts
