/** Says what the commands and flags of Docker that Godwit lacks are called here, or what takes their place. Pure. */

/** These commands do the same as Godwit's, which is run in their place. The longest match counts. */
export const SPELLINGS: Readonly<Record<string, string>> = {
  container: "",
  "container ls": "ps",
  "container list": "ps",
  "container ps": "ps",
  "container remove": "rm",
  images: "image ls",
  pull: "image pull",
  rmi: "image rm",
  info: "status",
  "system info": "status",
  "system events": "events",
  ...Object.fromEntries(
    ["image", "volume", "network", "service", "secret", "config", "node", "context"].flatMap((noun) => [
      [`${noun} list`, `${noun} ls`],
      [`${noun} remove`, `${noun} rm`],
    ]),
  ),
};

const BUILD =
  "'godwit image build NAME FOLDER' builds an image, and 'godwit apply' builds those of a compose file";
const STACK =
  "'godwit apply compose.yaml' brings an application up, 'godwit diff' shows what would change, and 'godwit down' takes it down";
const FROM_FILE = "services are described in a file, which 'godwit apply FILE' creates or updates";
const CONNECT = "'godwit update NAME --network NETWORK --restart' changes a container's networks";
const REMOVE_ENDED =
  "'godwit rm $(godwit ps -q --filter status=exited)' removes the containers that have ended";

const forImages = {
  push: "Godwit pushes no images: 'godwit image export NAME FILE' writes an archive, which skopeo can copy to a registry",
  tag: "an image gets its name when it is imported: 'godwit image import NAME FILE', or 'godwit image pull REFERENCE --name NAME'",
  save: "'godwit image export NAME FILE' writes an image's archive",
  load: "'godwit image import NAME FILE' reads the archives of 'docker save'",
  history:
    "'godwit image ls -o json' describes images, and 'godwit service history NAME' lists a service's revisions",
};

export const COMMAND_HINTS: Readonly<Record<string, string>> = {
  ...forImages,
  ...Object.fromEntries(Object.entries(forImages).map(([verb, hint]) => [`image ${verb}`, hint])),
  build: BUILD,
  buildx: BUILD,
  builder: BUILD,
  compose: STACK,
  stack: STACK,
  up: STACK,
  create:
    "'godwit run -d' creates a container and starts it; 'godwit run --dry-run' only says where it would run",
  top: "'godwit stats' shows the resource use of containers, and 'godwit exec NAME -- ps' lists the processes of one",
  port: "'godwit inspect NAME' shows a container's published ports, which are the same on every node",
  export:
    "'godwit commit NAME IMAGE' makes an image of a container's files, and 'godwit image export' writes it",
  import: "'godwit image import NAME FILE' reads an image, or a tar of a root file system",
  search: "Godwit searches no registries; 'skopeo list-tags docker://IMAGE' lists an image's tags",
  swarm: "'godwit init' makes a cluster, and 'godwit join' adds a machine to it",
  prune: REMOVE_ENDED,
  system: `'godwit status' describes the cluster, 'godwit image prune -y' removes unused images, and ${REMOVE_ENDED}`,
  ls: "'godwit ps' lists containers",
  list: "'godwit ps' lists containers",
  scale: "'godwit service scale' changes the number of a service's replicas",
  "image inspect": "'godwit image ls -o json' describes images",
  "volume prune":
    "volumes are only removed by name: 'godwit volume ls' shows which are unused, 'godwit volume rm' removes one",
  "network prune": "'godwit network rm NAME' removes a network",
  "network connect": CONNECT,
  "network disconnect": CONNECT,
  "service create": FROM_FILE,
  "service update": FROM_FILE,
  "secret create": "'godwit secret set' stores a secret",
  "config create": "'godwit config set' stores a config",
  "node inspect": "'godwit node ls -o json' describes nodes",
};

const GRACE =
  "the time before SIGKILL belongs to the container: 'godwit update NAME --stop-grace 30s'; 'godwit kill' does not wait";
const VOLUME = "use -v NAME:/PATH for a volume, --tmpfs for files in memory, or --config for a file";
const LOGS = "'godwit logs' reads a container's output, and --log-size says how much of it is kept";
const ATTACH = "start it, then 'godwit attach NAME' or 'godwit logs -f NAME'";

/** The keys are a command and a flag. */
export const FLAG_HINTS: Readonly<Record<string, string>> = {
  "run -a": "use --attach",
  "run --net": "use --network",
  "run --mount": VOLUME,
  "run --volumes-from": VOLUME,
  "run --privileged":
    "no container gets the host's privileges; --cap-add adds single ones, and --system runs a whole server",
  "run --link": "containers of one project reach each other by their names",
  "run --expose": "containers of one project reach all ports of each other; -p publishes a port",
  "run --platform": "a container runs on nodes of its image's architecture",
  "run --gpus": "containers get no devices of a host, because they could not move with them",
  "run --pid": "containers share no namespaces",
  "run --ipc": "containers share no namespaces",
  "run --shm-size": "/dev/shm holds up to half of the memory limit; see --memory",
  "run --stop-timeout": "use --stop-grace, such as 30s",
  "run --pids-limit": "use --pids",
  "run --cpu-shares": "use --cpu-weight",
  "run --cpuset-cpus": "use --cpuset",
  "run --memory-swap": "--swap limits the swap that comes on top of --memory",
  "run --ip": "use --network NAME:ADDRESS",
  "run --log-driver": LOGS,
  "run --log-opt": LOGS,
  ...Object.fromEntries(
    ["stop", "restart"].flatMap((verb) =>
      ["-t", "--time", "--timeout"].map((flag) => [`${verb} ${flag}`, GRACE]),
    ),
  ),
  ...Object.fromEntries(["-a", "-i", "-ai", "-ia", "--attach"].map((flag) => [`start ${flag}`, ATTACH])),
  "rm -v": "volumes are only removed by name, with 'godwit volume rm'",
  "exec -d":
    "a command ends with its session, unless it leaves it: exec NAME -- sh -c 'setsid COMMAND >/dev/null 2>&1 &'",
  "ps --no-trunc": "nothing is cut short; -o wide shows more columns",
  "ps -s": "-o wide shows more columns, and 'godwit stats' what containers use",
  "stats --no-stream": "use --once",
  "image prune -f": "use --yes",
  "image ls -q": "use -o json",
};
