/** These rare exceptions and limits end a command's `--help`, and so its section of the reference. */

import type { Command } from "commander";

export const HELP_NOTES: Readonly<Record<string, readonly string[]>> = {
  apply: [
    "A compose file has up to 4 MiB, 32 levels, and 4,096 entries in a list or mapping. With anchors, variables and further files, it may expand to 16 MiB. There are up to 200 services, 100 further files, 32 levels of 'extends', and 16 of variables.",
    "An application has up to 256 files in UTF-8 or UTF-16, with 4 MiB in all, or 8 MiB with aliases written out. It has up to 200 things of each kind, and 4 MiB with its configs and secrets. A list or mapping has up to 4,096 entries, nested in up to 32 levels.",
  ],
  audit: [
    "--verify exits with 1 if a record was changed, or the chain was computed anew; if a record between the first and the last is missing, unless retention has dropped it; or if the cluster can no longer confirm the records at the end, or before a gap.",
  ],
  "backup create": [
    "The leading API takes one backup, restore or verification at a time, and all data passes through it. Others wait for up to an hour, and then fail with exit code 3; a scheduled one is tried again.",
    "Each backup reads everything, although only changes are stored.",
  ],
  "backup get": ["'backup get' finds regular files that the container has written, not those of its image."],
  "backup restore": [
    "In a repository that two clusters share, a name stands for the newest backup of either.",
    "If the API dies during a restore, the image and volumes that it has made stay. Remove the volumes before trying again.",
  ],
  "backup verify": [
    "If a file in the repository's snapshots/ is damaged, so is its backup; others can be restored. 'ls', 'verify' and 'restore --all' name the file and exit with 1, and nothing expires. Replace the file with a copy, or delete it.",
    "For a damaged file in index/, Godwit runs 'restic rebuild-index'. Run that on the server if the repository is append-only.",
    "A damaged file in data/ damages the backups that have its data, and maybe later ones. Each new backup of that data is verified before older ones expire. 'restic check --read-data' names the file. Replace it with a copy, or move it away, run 'restic rebuild-index' and take a new backup.",
  ],
  "certificate renew": [
    "In a cluster that was set up by hand, repeat a certificate's deploy/certificates.sh instead, and replace the .crt and the .key on its machine. Then run 'systemctl reload nats-server', or restart godwit-api or godwit-agent, one machine at a time.",
    "To extend the authority of such a cluster, run 'openssl x509 -in tls/ca.crt -key tls/ca.key -days 3650 -out new-ca.crt'. It keeps its key, so all certificates stay valid. Copy the result over ca.crt everywhere, and reload and restart as above.",
  ],
  "drain-on-shutdown": [
    "Saving begins early enough to write memory at 100 MB/s, and for the grace periods of what cannot be saved. But moves get at least half of the deadline; grace periods shorten that only if all containers have '--migration never'. Without a leader, saving begins after 12 s.",
    "Replicas get the last writes. The host gives up on one that fails for 10 s, and 'node leaving' says so.",
    "A job that gets its stop signal has failed, whatever its exit code.",
    "A voter is replaced first, so even one of two hosts can reboot.",
    "A node that you have cordoned stays cordoned until 'godwit node return'.",
    "A host that crashed, or ran containers until the end, waits after the boot until its old lease has ended: it could be a copy of a machine that still runs.",
  ],
  "image build": [
    "A build needs room for the context and twice the images in 'TMPDIR'. With buildah, 'RUN' uses the machine's network, and here-documents need version 1.33. Its cache is ~/.cache/godwit/buildah, which grows until you delete it; without root, use 'buildah unshare rm -r'. In Docker, the images are called 'localhost/godwit/…'.",
  ],
  "image import": [
    "Device nodes and the attributes user.overlay.* are left out. A hard link to an earlier layer becomes a copy. A squashfs must be a file, and needs squashfs-tools-ng on your machine.",
  ],
  "image pull": [
    "A status of 5xx is retried three times. The library reports a failed pull as 'not-found', 'exhausted' (a full disk) or 'unavailable'.",
  ],
  "ingress on": [
    "After a change of the authority, a host takes no new connections until it has its certificate from there.",
    "The leader imports the proxy's image from /opt/godwit/images/ingress.tar on its own machine, which set-up and the package bring.",
  ],
  inspect: [
    "Templates have fields, 'range', 'if', 'with', pipes, and the functions 'json', 'index', 'len', 'join', 'split', 'slice', 'lower', 'upper', 'print', 'println', 'printf', 'eq', 'ne', 'not', 'and' and 'or', in up to 4,096 characters. One that repeats '{{json .}}' hundreds of times, or does as much work, can be refused.",
  ],
  move: [
    "Containers that share volumes move as a group. It needs --mode cold if two are connected through a unix socket, or have the same named pipe or removed file open, or removed hard links in one folder. Other unix sockets are kept.",
    "A group does not move by post-copy, with more than 64 containers, or to make room for a higher priority.",
    "A container that is starting, restarting or has the policy 'never' holds up its group. 'drain --force' stops one that fails to start.",
    "A volume's move is aborted if the target's disk has less than 256 MiB left.",
    "A move back sends everything after a day, or if the volume has moved as a disk image, or been over 90% full, or over half full with under 4 GiB free.",
    "An XFS volume without a replica moves as a disk image if it has 2,000 files or more, of less than 128 KiB on average. That is faster, but writers wait briefly before each round. It needs BPF on the source, and an mkfs.xfs on the target that is no older than the volume; otherwise the volume goes file by file.",
    "In a move to the replica's node, the replica pauses if it is far behind, or until a post-copy has ended.",
    "If the target's agent dies right after a group's switch, the group is restored again. A container that has run already restarts instead. So does one that cannot be restored while others can, and its own files become kept files of the source.",
  ],
  network: [
    "When the agent repairs a host's network, it leaves alone what others have added, such as a routing rule with a higher priority. It repairs nothing before its first orders, or while the fence is closed.",
    "The link groups 4781 to 4784 are Godwit's. If a LAN has --range6, agents turn on IPv6 forwarding, and accept_ra=2 so that the host keeps its default route. If a port names 127.0.0.1, they set route_localnet on the bridge; containers still cannot reach the host's loopback.",
    "If one of a node's own programs listens on a published port, it keeps that port there unless the container is on that node.",
    "A project that is named like a top-level domain hides outside names: api.dev would be its container.",
    "A node's TCP ports 22, 4222, 6222 and 7443 to 7446, and its ports 4223 and 4753, never lead to a container on another node. No rule opens its TCP port 4223 to containers.",
    "Every host keeps a list of all containers, and gets it anew from each new leader.",
    "A service spreads containers' UDP by the client's address. A replica that calls its own service reaches itself.",
  ],
  "network create": [
    "With --routed, a container's host has a route with the protocol number 77, for your routing daemon to announce. In BIRD: protocol kernel { learn; ipv4 { import where krt_source = 77; }; }",
    "On a LAN, --range6 2001:db8:1::/64 adds an IPv6 address that ends with the IPv4 address (2001:db8:1::c000:23c).",
    "A container with an address of an --external LAN runs only on hosts that had an IPv4 address on that interface when their agent started.",
  ],
  "network set": [
    "With encryption, UDP port 4224 of the nodes is WireGuard's, even if a container publishes it. A host replaces its key weekly, which may cost a few packets. The key is tied to the node's pinned key, and stops working when the node is removed.",
    "When the entry address has left a lost node, connections continue with the client's next packet, except those to a service whose replicas have changed.",
  ],
  "network share": [
    "An admin can also apply that project's file with the network as 'external'. Members find each other by short names and by aliases without dots; a project's own names come first.",
  ],
  "node drain": [
    "A drain stops several containers of a service for a cold move only within its disruption budget, or with --force at the deadline.",
    "The remaining rules are for isolated containers, and those that share a volume with them. For them, a deadline below 30 s counts as 30 s.",
    "A turn is a minute, or a quarter of the deadline if that is less. A move that has lasted a turn holds up only the isolated containers of its own project. A project whose moves have taken a turn in all goes after those that have taken less, also in a shutdown.",
    "In the last quarter of the time for moves (15 s to 5 minutes), what cannot move live moves cold, with --force also against a disruption budget. A live move is aborted for that if only a cold one is expected to end in time. When half of that quarter is left, the grace period in a cold move ends, once it has lasted 10 s.",
    "With --force, moves are aborted 10 s before the deadline. What still runs gets its stop signal then, and is killed at the deadline. Its files stay on the node.",
    "No move begins after the deadline. The drain fails 10 s later, and names what is left; moves under way go on.",
  ],
  "project set": [
    "--images also counts commits, snapshots, and the images of clones and restored backups. --volumes and --volume-size also count unused volumes, but no replicas.",
    "--image-size counts each layer once, uncompressed, except those of shared images. A replaced image counts while something needs it. The imports and commits in progress fail once their total exceeds it, even if they repeat shared layers.",
    "For --call-rate, a call counts once more for each 4 ms of the API's processor time, 250 entries of a list, 50 replicas or 1,000 events.",
    "From three quarters of its share of connections, an isolated container loses some new ones; if that keeps happening, all for 200 ms. Closed TCP connections do not count, and are forgotten two seconds after their last packet. Those that the entry address takes to another node no longer count.",
    "The isolated containers of one project can delay the others of a host by 10 s with copies, sleeps and wakes, of which a host does eight at once; by 5 s with a turn to freeze; and by a twentieth of the deadline with saves in a shutdown.",
    "Their blackouts cost others at most 10 s of slower copying, and the host's periodic work 2 s. One whose tasks do not freeze within 10 s fails its own move.",
    "They get three of the four commits and exports that a host does at once. Their forecasts take no turns from others: they get eight at once, of up to 15 s each, and after five minutes of them a quarter of the time.",
    "A check for obstacles to a move ends after about 5 s with what it has found, and containers take turns. While containers keep starting or stopping, the host rehearses only one container every two minutes.",
    "An isolated container cannot set the sysctls net.ipv4.neigh.*, net.ipv6.neigh.* and net.ipv4.tcp_max_tw_buckets.",
  ],
  route: [
    "A host is one name, without wildcards. International names become punycode. A path has up to 255 letters, digits and . _ ~ @ : + -",
    "A container with several ports must choose one. A new port counts at once, also for replicas that an update has yet to replace.",
    "A clone, or a backup that is restored under another name, has no routes.",
    "A secret's certificate is served only for the hosts whose routes name it, whatever other names it has. If it cannot be used, these hosts are not served. The secret belongs to the route's project, and cannot be removed while a route names it.",
    "If the application refuses the connection, the proxy retries for five seconds before it answers with 502; if it is silent, for thirty. Of requests that were sent, only a GET is repeated.",
    "A change of routes also closes a new connection whose first request has not arrived yet.",
  ],
  "route ls": [
    "HEALTH is that of the best replica: healthy, running (it has no health check, and may not listen), asleep, starting, unhealthy or down. With 'not served', PROBLEM has the reason.",
    "Certificate details may be half a minute old.",
  ],
  sleep: [
    "'ps --filter status=running' and 'inspect --format' count a sleeper as running. 'volume snapshot restore' and 'volume convert' are refused for its volumes.",
    "'sleep' and 'wake' take the right 'run'. In the API they are actions of SetDesired.",
    "In JSON, a sleeper's move has the mode 'checkpoint', and 'asleep' is true.",
    "A sleeper with shared volumes moves asleep with its group, also in a cold move of the others. A verified wake leaves out the volumes that others may write to.",
    "'apply' may wake a sleeper to edit a mounted folder, and gives up if that takes more than a minute.",
    "If saving fails, as on a full disk, --sleep-after retries after a minute, backing off to an hour.",
    "While the agent is down, a sleeper's packets are lost; TCP's retransmission wakes it later. If the host crashes, a container that was falling asleep or waking is restarted.",
    "A gateway forgets a translated connection after five days without a packet or keepalive probe (net.netfilter.nf_conntrack_tcp_timeout_established). A client of a published port can still continue, but an outbound connection is lost.",
  ],
  stop: [
    "A container hangs if it has been frozen or waking for 30 s plus a second for each 20 MB of memory, or for its blackout budget if that is longer. 'status' also warns after two minutes of starting, or of waiting for a turn to wake.",
    "'stop' and 'restart' abort a hanging dump, start or wake after 30 s plus that time for memory; 'kill' and 'rm --force' do so after 5 s. A container that is still frozen or waking 5 s later is killed without its stop signal.",
  ],
  upgrade: [
    "--evacuate takes the hosts with the oldest CRIU first, after the control machines. It changes nothing if a host's containers would have nowhere to go or could not return, as with a package that has an older CRIU.",
    "An upgrade first names the checkpoints that it would make useless.",
  ],
  "volume convert": [
    "The host needs room for a second copy, with all snapshots. If it fails or the host crashes, the volume is as before. The replica converts itself; if it cannot, it keeps its file system, and only its agent's log says so. Backups and kept files remember the file system.",
  ],
  "volume copies": [
    "If a lost host returns without the volume's files, the container waits, and the replica stays as it is. 'status' says how to continue with it.",
    "The replica's host fetches the image beforehand, and keeps room for the containers of any one other host. Others get that room only if no other node fits, or in a rescue by the balancer. A failover first moves them away, unless their priority is higher.",
    "Where the replica of a shared volume needs a freeze, the whole group of containers is frozen. So the replica waits while one of them starts or stops.",
    "When such a group fails over, containers that would not be restarted arrive stopped, with exit code 137 if they were running.",
  ],
  "volume create": [
    "The log of XFS takes 64 MiB of the host beside the size. A snapshot takes half a KiB for each file, so a full volume may need resizing first.",
    "On XFS, a freeze scans all files after a change to a file with hard links, after more than 20,000 changes at once, or if the kernel has dropped a changed file's name from its cache.",
    "On XFS, a symbolic link has at most 1,023 bytes, and a volume with a path of more than 4,095 bytes cannot be copied.",
  ],
  "volume export": [
    "A volume that a container has at / keeps the files in the folder 'layer', or 'system-layer' for a system container. That shows in a tar, and if it is mounted at another path.",
  ],
  "volume move": [
    "The volume cannot be used meanwhile, and its replica is made anew. The old node keeps its copy for as long as other kept files.",
  ],
  "volume resize": [
    "Only btrfs shrinks. On XFS a filler takes the difference, which 'df' shows as used; XFS volumes below 500 MiB have one too.",
    "While a volume is being copied or has a replica, it gets up to 512 MiB in advance, so that a full one can be overwritten. A fast writer can briefly exceed the size that way. It then gets ENOSPC, also for overwriting, until the files fit again.",
    "A deleted file's room may take a second or two to return, or longer with very many files.",
    "The extra room for copying is at most twice the size plus the advance, and is not reserved on the host. If it runs out and the volume is nearly full, the copy is aborted.",
  ],
  wake: [
    "These packets are dropped without a wake: ICMP errors, what the network's rules forbid, and bare ACKs unless the container has more to send.",
    "These are read before the container runs: tmpfs mounts, System V segments, memfds, and memory that its processes share since a fork if there is much of it. With verified moves, everything is.",
    "A wake waits until a commit, snapshot or backup has copied the container's files.",
    "If a wake coincides with a placement and overcommits a node, 'status' warns. Containers that are idle or have slept there are then put to sleep early or moved away.",
    "The host keeps trying a wake that lacks memory, disk, network or a volume.",
    "If CRIU or the check of its dump refuses it, as after a change of CPU, the container is restarted after five attempts in about 15 s. Damaged sealed files or a failed verification restart it too; 'ps' says why.",
    "If the pager fails or later finds a damaged page, the container is killed, and its restart policy applies. It never reads a wrong byte.",
  ],
};

const WIDTH = 76;

export const pathOf = (command: Command): string[] =>
  command.parent === null ? [] : [...pathOf(command.parent), command.name()];

export function notesOf(command: Command): string {
  const item = (note: string): string =>
    `  - ${command.createHelp().boxWrap(note, WIDTH).replaceAll("\n", "\n    ")}`;
  const notes = HELP_NOTES[pathOf(command).join(" ")];
  return notes === undefined ? "" : ["", "Notes:", ...notes.map(item)].join("\n");
}
