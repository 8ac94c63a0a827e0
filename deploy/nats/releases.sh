# Says which versions of nats-server keep their data, and which may take over that of which. Set-up, the package and `godwit upgrade` share this file.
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

# Prints how well a version keeps acknowledged messages through a power cut, with `sync_interval: always`:
#   3  it keeps all
#   2  it does not sync the folder of a new file, which ext4, XFS and btrfs do by themselves when the file is synced
#   1  it also replaces a compacted block without a sync, on any file system
#   0  it can lose other messages too
nats_durability() { # VERSION
  awk -v version="$1" 'BEGIN {
    split(version, part, "."); number = 1000000 * part[1] + 1000 * part[2] + part[3]
    print (number >= 2012003) + (number >= 2014006) + (number >= 2015004 || (number >= 2014011 && number < 2015000))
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
