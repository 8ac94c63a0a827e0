# Says which version of nats-server may take over the data of which. Set-up, the package and `godwit upgrade` share this file.
#
# nats-server changes its files and its Raft protocol from one release (2.14) to the next (2.15), and its upgrade
# guides cover only that step. Versions within a release are interchangeable.

# Prints why the step is not possible, or nothing.
nats_step_fault() { # FROM TO
  awk -v from="$1" -v to="$2" 'BEGIN {
    split(from, old, "."); split(to, new, ".")
    # There is no release 2.13.
    following = old[1] == 2 && old[2] == 12 ? 14 : old[2] + 1
    if (new[1] + 0 < old[1] + 0 || (new[1] + 0 == old[1] + 0 && new[2] + 0 < old[2] + 0))
      print "nats-server cannot go back from " from " to " to ", which may misread its data"
    else if (new[1] + 0 == old[1] + 0 ? new[2] + 0 > following : new[1] + 0 > old[1] + 1 || new[2] + 0 > 0)
      print "nats-server cannot skip from " from " to " to ": install each release in between first"
  }'
}

# Prints the version of a nats-server, or nothing if there is no such program.
nats_version() { # PROGRAM
  "$1" --version 2>/dev/null | sed -n 's/^nats-server: v//p' || true
}

# Succeeds if a nats-server has data on this machine, in the place that the units give it.
has_nats_data() {
  [ -n "$(ls -A "${DPKG_ROOT:-}/var/lib/godwit-nats" 2>/dev/null)" ]
}
