# shellcheck shell=bash
# Builds Godwit's C code into $tools. deploy/setup.sh includes this file.
#
# With GODWIT_SANITIZE=1, it builds a second copy instead, which tests use with GODWIT_PREFIX=$prefix/sanitized. That copy traps
# on undefined behaviour, and its programs also on invalid memory accesses. The address sanitizer cannot be loaded into
# CRIU, Node or a static program, and the fence could not lock its memory with it.

c=$repo/agent/c
warnings=(-Wall -Wextra -Werror)

if [ "${GODWIT_SANITIZE:-}" = 1 ] && ! $is_dry; then
  mkdir -p "$prefix/sanitized/tools/bin"
  for shared in cache images tools/bin/{criu,nats-server,runc}; do
    [[ $shared = tools/* && ! -e $prefix/$shared ]] || ln -sfn "$prefix/$shared" "$prefix/sanitized/$shared"
  done
  tools=$prefix/sanitized/tools
fi

# Compiles the code that runs inside containers' tasks into plain bytes, which crowd/lending.c includes.
build_inside() { # SOURCE
  gcc -Os "${warnings[@]}" -ffreestanding -nostdlib -static -fpie -mgeneral-regs-only -fno-jump-tables -fno-stack-protector \
    -fcf-protection=none -fno-asynchronous-unwind-tables -Wl,--oformat=binary,--build-id=none,-e0 -T "${1%.c}.ld" \
    -o "$scratch/inside.bin" "$1" >"$scratch/gcc.log" 2>&1 || die "$1 does not compile: $(tail -n 2 "$scratch/gcc.log")"
}

# Compiles a program (bin/…) or a library (lib/….so), unless it is up to date.
build() { # NAME OUTPUT WHY SOURCE_OR_FLAG...
  local name=$1 stamp=$tools/lib/$1.recipe output=$2 why=$3 built=$scratch/${2##*/} recipe source flags=()
  shift 3
  set -- "$@" "${warnings[@]}"
  if [ "${GODWIT_SANITIZE:-}" = 1 ]; then
    set -- "$@" -g -fsanitize=undefined -fsanitize-undefined-trap-on-error
    [[ $output = *.so || $name = fence || " $* " = *" -static "* ]] || set -- "$@" -fsanitize=address "$c/sanitizer-options.c"
  fi
  recipe=$(for source; do if [[ $source = -* ]]; then printf '%s\n' "$source"; else cat "$source"; fi; done | sha256sum | cut -d' ' -f1)
  [ "$(cat "$stamp" 2>/dev/null)" != "$recipe" ] || [ ! -e "$tools/$output" ] || return 0
  need gcc g++ "compiles Godwit's C code"
  if would "build $tools/$output: $why"; then return; fi
  say "building ${output##*/}: $why"
  [[ $output != *.so ]] || flags=(-shared -fPIC)
  for source; do
    case $source in
    *.h | *.ld) ;;
    */inside.c) build_inside "$source" && flags+=("-Wa,-I$scratch") ;;
    *) flags+=("$source") ;;
    esac
  done
  gcc -O2 -o "$built" "${flags[@]}" >"$scratch/gcc.log" 2>&1 ||
    die "$name does not compile: $(grep -m1 error "$scratch/gcc.log" || tail -n 1 "$scratch/gcc.log")"
  [ "$name" != criu ] ||
    PATH=$tools/bin:$PATH timeout 20 env LD_PRELOAD="$built" criu --version >/dev/null ||
    die "CRIU does not start with $name"
  mkdir -p "$tools/lib"
  # Replace the file instead of writing into it: a running program keeps the old one.
  mv "$built" "$tools/$output"
  printf '%s' "$recipe" >"$stamp"
}

tasks=("$c"/tasks/* "$c"/kernel/* "$c/bytes.h")
crowd=("$c"/crowd/{lending,registers,tcp,workers}.c "$c"/crowd/*.h "$c"/crowd/inside/* "${tasks[@]}" -pthread)
build criu lib/libgodwit-criu.so "corrects CRIU, and makes it faster" "$c"/criu/{,corrections/,shortcuts/}*.[ch] "${crowd[@]}" \
  "$c"/criu/crowd/{,restore/}*.c "$c"/criu/crowd/*.h "$c/report-file.h" "$c"/sockets/terminal-queues.[ch] \
  -fvisibility=hidden -Wl,--no-undefined
build crowd bin/godwit-crowd "dumps many threads, processes and connections beside CRIU" "${crowd[@]}" "$c"/crowd/dump/* \
  "$c/report-file.h"
build holder bin/godwit-holder "provokes the faults that Godwit corrects in CRIU" "$c"/holder/* -pthread -static -s
build fence bin/godwit-fence "freezes the containers of a host that has lost the cluster" "$c/fence/fence.c"
build sockets bin/godwit-sockets "keeps what CRIU loses of sockets and other open files" "$c"/sockets/* "$c/crowd/hidden.h" \
  "$c/tasks/clocks.h" "$c/bytes.h"
build segments bin/godwit-segments "copies shared memory while its container runs" "$c"/segments/*.[ch]
build trees bin/godwit-trees "takes and sends snapshots of volumes with XFS" "$c"/trees/*.[ch]
build bulk lib/libgodwit-bulk.so "hashes, compresses and encrypts for the agent" "$c"/bulk/*.[ch] "$c"/kernel/* -pthread \
  -Wl,--no-as-needed -l:libxxhash.so.0 -l:libzstd.so.1
build warm bin/godwit-warm "brings the page cache of files along in a move" "$c"/warm/*.[ch]
build xsave bin/godwit-xsave "tells which CPUs a running container can move to" "$c/platform/xsave.c"
build bind bin/godwit-bind "gives each container its own boot id" "$c/platform/bind.c"
build confine bin/godwit-confine "gives isolated containers their list of system calls" "$c/platform/confine.c"
build unshare bin/godwit-unshare "makes the user namespaces of containers" "$c/platform/unshare.c"
build relay bin/godwit-relay "connects a container's command with 'godwit run'" "$c/relay/relay.c" -static -s
build trial bin/godwit-trial "the program that 'godwit doctor --try' moves" "$c/trial/trial.c" -pthread -static -s
