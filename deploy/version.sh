#!/bin/sh
# Prints the version of this checkout, such as 0.5.1534+3f2a9c1: the release in package.json, the number of commits
# and the last one. It rises with each commit, for dpkg and for npm. Without git's history, the version stays as it is.
cd "$(dirname "$0")/.." || exit
release=$(sed -n 's/^  "version": "\(.*\)",$/\1/p' package.json)
if [ -e .git ] && commits=$(git rev-list --count HEAD 2>/dev/null); then
  echo "${release%.*}.$commits+$(git rev-parse --short=7 HEAD)"
else
  cat VERSION 2>/dev/null || echo "$release"
fi
