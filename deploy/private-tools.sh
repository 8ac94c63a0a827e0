# Keeps private copies of tools that are too old in the distribution: CRIU, nats-server and runc. setup.sh sources this
# file. It sets $prefix, $tools, $scratch and $suites, and defines say, die, need and these functions:
#
#   suits NAME VERSION      whether that version of a package is good enough
#   works NAME PROGRAM      whether a program is good enough and starts on this machine
#   may_renew NAME VERSION  whether that version may replace an older one that works
#
# The copies come from a later suite of the machine's own Debian archive, or on Ubuntu of Debian's. Each has the
# libraries that it was built against, so no library of the system is touched:
#
#   tools/versions/criu-4.2.1-1/   one version: the program, and its libraries in lib/
#   tools/criu                     a link to the present version
#   tools/bin/criu                 what agents and units start
#
# Running programs keep the version with which they were started, because an agent follows the links only once. So a
# replaced version stays until the machine has been rebooted.

is_ubuntu() { grep -Eqs '^ID(_LIKE)?=.*\bubuntu\b' "${1:-/etc}/os-release"; } # [FOLDER OF SETTINGS]

# Prints the address of the archive in this machine's apt sources whose address ends in the given name, if
# there is one.
archive_uri() { # debian|debian-security [APT'S FOLDER]
  local apt=${2:-/etc/apt} uri
  # Ubuntu's own archive has none of Debian's suites, and a source there that ends in /debian is some vendor's.
  if is_ubuntu "${apt%/*}"; then echo "http://deb.debian.org/$1"; return; fi
  { sed -n 's/^URIs: *\([^ ]*\).*/\1/p' "$apt"/sources.list.d/*.sources 2>/dev/null
    sed -n 's/^deb \(\[[^]]*\] \)\?\([^ ]*\) .*/\2/p' "$apt/sources.list" "$apt"/sources.list.d/*.list 2>/dev/null; } |
    while read -r uri; do
      # Debian's cloud images name a file with a list of mirrors.
      if [[ $uri == mirror+file:* ]]; then awk '!/^#/ {print $1}' "${uri#mirror+file:}"; else echo "$uri"; fi
    done | grep -m1 "/$1/*\$" || true
}

# Prints a suite as lines for apt, from $GODWIT_ARCHIVE or else from the archives that this machine uses.
archive_sources() {
  local suite=$1 key uri security
  if [ -n "${GODWIT_ARCHIVE:-}" ]; then echo "deb $GODWIT_ARCHIVE $suite main"; return; fi
  key=$(ls /usr/share/keyrings/debian-archive-keyring.* 2>/dev/null | head -n 1 || true)
  uri=$(archive_uri debian) security=$(archive_uri debian-security)
  [ -z "$uri" ] || echo "deb ${key:+[signed-by=$key] }$uri $suite main"
  # Unstable has no security updates of its own.
  [ -z "$uri" ] || [ -z "$security" ] || [ "$suite" = sid ] || echo "deb ${key:+[signed-by=$key] }$security $suite-security main"
}

# Runs apt with a single later suite and without the packages that are installed here.
later_apt() { # COMMAND SUITE ARGUMENT...
  local command=$1 known=$prefix/cache/apt/$2
  timeout 300 "$command" -o "Dir::Etc::sourcelist=$known/sources.list" -o Dir::Etc::sourceparts=- \
    -o "Dir::State::lists=$known/lists" -o "Dir::State::status=$scratch/status" -o "Dir::Cache=$scratch/cache" \
    -o APT::Architecture=amd64 -o APT::Architectures=amd64 -o Acquire::Check-Valid-Until=false -o APT::Sandbox::User=root \
    -o Acquire::GzipIndexes=true -o Acquire::Retries=1 -o Acquire::Retries::Delay=false -o Acquire::http::Timeout=15 -o Acquire::https::Timeout=15 "${@:3}"
}

unreachable= # why the archive could not be asked for newer versions
declare -A asked
# Fetches what has changed in a suite since the last time. Fails if no package lists are available afterwards.
ask_suite() {
  local suite=$1 known=$prefix/cache/apt/$1
  [ -z "${asked[$suite]:-}" ] || return "${asked[$suite]}"
  asked[$suite]=1
  mkdir -p "$known/lists/partial" "$scratch/cache/archives/partial"
  : >"$scratch/status"
  # Lists from the last hour are new enough: test runs follow each other closely.
  if [ -z "$(find "$known/asked" -mmin -60 2>/dev/null)" ]; then
    archive_sources "$suite" >"$known/sources.list"
    [ -s "$known/sources.list" ] || { unreachable="this machine's apt sources name no Debian archive"; return 1; }
    if later_apt apt-get "$suite" -o APT::Update::Error-Mode=any update >"$scratch/apt.log" 2>&1; then
      rm -rf "$known/candidates"
      touch "$known/asked"
    else unreachable=$(grep -m1 -E '^(E|W):' "$scratch/apt.log" || tail -n 1 "$scratch/apt.log"); fi
  fi
  [ -z "$(find "$known/lists" -maxdepth 1 -name '*_Packages*' -print -quit)" ] || asked[$suite]=0
  return "${asked[$suite]}"
}

# Prints the version of PACKAGE that a suite offers, if any. The answer is cached, since apt takes a second to
# search a suite.
candidate() { # SUITE PACKAGE
  local answer=$prefix/cache/apt/$1/candidates/$2
  if [ ! -e "$answer" ]; then
    mkdir -p "${answer%/*}"
    later_apt apt-cache "$1" policy "$2" 2>/dev/null | awk '/Candidate:/ && $2 != "(none)" {print $2}' >"$scratch/candidate"
    mv "$scratch/candidate" "$answer"
  fi
  cat "$answer"
}

later= later_version=
# Sets later and later_version to the first suite with a PACKAGE that `suits`, and to the version there.
find_later() {
  local package=$1 suite have
  for suite in $suites; do
    ask_suite "$suite" || continue
    have=$(candidate "$suite" "$package")
    if [ -n "$have" ] && suits "$package" "${have#*:}"; then later=$suite later_version=$have; return 0; fi
  done
  return 1
}

# Unpacks the package and everything it depends on into $scratch/root.
fetch_later() {
  local deb
  rm -f "$scratch"/cache/archives/*.deb
  later_apt apt-get "$later" -y --no-install-recommends --download-only install "$1" >"$scratch/apt.log" 2>&1 || return 1
  rm -rf --one-file-system "$scratch/root"; mkdir "$scratch/root"
  for deb in "$scratch"/cache/archives/*.deb; do dpkg-deb -x "$deb" "$scratch/root" || return 1; done
}

# Makes a program use the loader and the libraries that it was built against, whatever the environment says.
bind_libraries() { # PROGRAM FOLDER (where the program will be)
  local program=$1 folder=$2 root=$scratch/root loader lib
  # A statically linked program (nats-server) has no interpreter and needs none of this.
  patchelf --print-interpreter "$program" >/dev/null 2>&1 || return 0
  mkdir -p "$folder/lib"
  loader=$(find "$root" -name 'ld-linux-x86-64.so.2' \( -type f -o -type l \) | head -n 1)
  "$loader" --list --library-path "$root/usr/lib/x86_64-linux-gnu:$root/lib/x86_64-linux-gnu:$root/usr/lib/x86_64-linux-gnu/systemd" "$program" |
    awk '/=> \//{print $3}' | while read -r lib; do cp -L --remove-destination "$lib" "$folder/lib/"; done
  cp -L --remove-destination "$loader" "$folder/lib/ld-linux-x86-64.so.2"
  patchelf --set-interpreter "$folder/lib/ld-linux-x86-64.so.2" --force-rpath --set-rpath "$folder/lib" "$program"
}

# Puts the unpacked program NAME into a folder for its version. If it `works`, makes the links point there.
install_private() { # NAME VERSION
  local name=$1 folder=$tools/versions/$1-${2//[^A-Za-z0-9.+~-]/_} program before
  before=$([ ! -e "$tools/$name" ] || readlink -f "$tools/$name")
  program=$(find "$scratch/root" -name "$name" -type f -perm -u+x | head -n 1)
  [ -n "$program" ] || return 1
  # An interrupted setup may have left this folder incomplete. No link points to it yet.
  [ "$before" = "$folder" ] || rm -rf --one-file-system "$folder"
  mkdir -p "$folder"
  cp "$program" "$folder/$name.new"
  bind_libraries "$folder/$name.new" "$folder"
  mv "$folder/$name.new" "$folder/$name"
  printf '%s' "$2" >"$folder/version"
  works "$name" "$folder/$name" || { [ "$before" = "$folder" ] || rm -rf --one-file-system "$folder"; return 1; }
  point_to "$name" "$folder"
}

point_to() { # NAME FOLDER
  local name=$1 folder=$2 before=$tools/versions/$1-before
  mkdir -p "$tools/bin"
  ln -sfn "versions/${folder##*/}" "$scratch/$name.link"
  if [ -d "$tools/$name" ] && [ ! -L "$tools/$name" ]; then
    # Earlier versions of setup made a folder here. Exchange it with the link in one step, so that a move
    # always finds one.
    rm -rf --one-file-system "$before"
    mv "$scratch/$name.link" "$before"
    # renameat2(AT_FDCWD, …, AT_FDCWD, …, RENAME_EXCHANGE)
    perl -e 'syscall(316, -100, $ARGV[0], -100, $ARGV[1], 2) == 0 or die "$!\n"' "$before" "$tools/$name"
  else
    mv -T "$scratch/$name.link" "$tools/$name"
  fi
  ln -sfn "../$name/$name" "$scratch/$name.link"
  mv -T "$scratch/$name.link" "$tools/bin/$name"
}

# Removes versions to which no link points, once the machine has been rebooted since that was noticed: nothing
# can be running from them any more.
remove_replaced() {
  local folder link boot
  boot=$(cat /proc/sys/kernel/random/boot_id)
  for folder in "$tools"/versions/*; do
    [ -d "$folder" ] || continue
    for link in "$tools"/*; do
      if [ -L "$link" ] && [ "$(readlink -f "$link")" = "$folder" ]; then rm -f "$folder/replaced"; continue 2; fi
    done
    if [ ! -e "$folder/replaced" ]; then printf '%s' "$boot" >"$folder/replaced"
    elif [ "$(cat "$folder/replaced")" != "$boot" ]; then rm -rf --one-file-system "$folder"; fi
  done
}

# Makes sure that the private copy of PACKAGE is the newest that the archive offers. Fails if no copy works in
# the end; an older one that works is kept.
keep_private() { # PACKAGE WHY
  local name=$1 had
  had=$(cat "$tools/$name/version" 2>/dev/null || true)
  if ! find_later "$name"; then
    works "$name" "$tools/bin/$name" && return
    say "no suitable $name found in the suites ($suites) of this machine's apt archive${unreachable:+ ($unreachable)}"
    return 1
  fi
  if works "$name" "$tools/bin/$name"; then
    [ -z "$had" ] || dpkg --compare-versions "$later_version" gt "$had" || return 0
    may_renew "$name" "$later_version" || return 0
  fi
  need patchelf patchelf "binds programs to their own libraries"
  say "installing $name $later_version from $later in $tools: $2"
  if fetch_later "$name" && install_private "$name" "$later_version"; then return; fi
  works "$name" "$tools/bin/$name" || return 1
  say "keeping the installed $name: the new one could not be fetched, or does not work here"
}

say_unreachable() {
  [ -z "$unreachable" ] ||
    say "keeping the installed tools: could not look for newer ones in the archive ($unreachable)"
}
