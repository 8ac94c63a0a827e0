# shellcheck shell=sh
# Each launcher of the godwit command sources this file, and ends with: launch NODE SCRIPT ARGUMENT…
# The prefix keeps Node from acting on arguments such as --env-file; see shared/programs/node-arguments.ts.
launch() {
  godwit_node=$1 godwit_script=$2
  shift 2
  for godwit_word do set -- "$@" "+$godwit_word"; shift; done
  exec "$godwit_node" --disable-warning=ExperimentalWarning "$godwit_script" "$@"
}
