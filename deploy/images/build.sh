#!/usr/bin/env bash
# Builds the named images if they are missing or were made by an older recipe. Without a name, builds those of
# the demo and of `npm test`. The others are for `npm run test:programs`.
# A recipe is a script of this folder. Images are rebuilt when its text changes, even a comment.
set -euo pipefail
here=$(dirname "${BASH_SOURCE[0]}")
[ $# -gt 0 ] || set -- redis python memcached nginx inodes
for image in "$@"; do bash "$here/$image.sh"; done
