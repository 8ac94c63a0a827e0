#!/bin/sh
# npm runs this in its clone when Godwit is installed from git.
set -e
cd "$(dirname "$0")/../.."
# With --global, npm has not installed the compiler here.
[ -x node_modules/.bin/tsc ] || npm install --global=false --prefix . --include=dev --ignore-scripts --no-save --no-audit --no-fund >&2
exec node_modules/.bin/node deploy/package/compile.ts
