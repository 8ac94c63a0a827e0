# shellcheck shell=bash
# Installs Debian's packages for setup.sh, and notes each one that was not there before, so that it can be removed again.

noted=$prefix/installed-packages
installed() { dpkg-query -W -f '${db:Status-Status} ${Package}\n' | awk '$1 == "installed" {print $2}' | sort -u; }

updated= announced=
need() { # COMMAND PACKAGE WHY
  local before status=0
  command -v "$1" >/dev/null && return 0
  if $is_dry; then
    [[ $announced = *" $2 "* ]] || would "install $2: $3"
    announced+=" $2 "
    return
  fi
  command -v apt-get >/dev/null || die "apt-get is missing: install '$2' by hand, then run this again"
  [ -n "$updated" ] || apt-get update >"$scratch/apt.log" 2>&1 || true # one dead source must not stop the others
  updated=1
  say "installing $2: $3"
  before=$(installed)
  apt-get install -y --no-install-recommends "$2" >"$scratch/apt.log" 2>&1 || status=$?
  installed | comm -13 <(echo "$before") - >>"$noted"
  [ "$status" = 0 ] || die "apt-get could not install $2 ($(tail -n 1 "$scratch/apt.log"))"
}

# Succeeds if apt can remove these packages without touching one that set-up has not installed.
go_alone() {
  local plan
  plan=$(apt-get --simulate remove "$@" 2>/dev/null) &&
    [ -z "$(awk '/^(Remv|Inst) / {print $2}' <<<"$plan" | grep -vxFf "$noted")" ]
}

remove_noted_packages() {
  local all free=() package output
  [ -s "$noted" ] || return 0
  mapfile -t all < <(installed | grep -xFf "$noted")
  if go_alone "${all[@]}"; then free=("${all[@]}"); else
    for package in "${all[@]}"; do
      if go_alone "${free[@]}" "$package"; then free+=("$package"); else say "keeping $package: another package needs it"; fi
    done
  fi
  if [ ${#free[@]} = 0 ] || would "remove the packages ${free[*]}"; then return; fi
  say "removing the packages ${free[*]}"
  output=$(apt-get remove -y "${free[@]}" 2>&1) || die "apt-get could not remove them ($(tail -n 1 <<<"$output"))"
}
