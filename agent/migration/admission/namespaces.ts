/** Checks in which namespaces the processes of a dump are. Pure. */

import { IMAGE_VERSION } from "../../criu/dump-files/parent-image.ts";
import type { Inventory, KernelIds } from "./criu-messages.ts";
import type { HostRules } from "./host-rules.ts";
import type { Image } from "./image.ts";
import { refuse } from "../refusal.ts";

const INIT = 1;
/** Namespaces that are made for the container. */
const OWN = ["pid", "net", "ipc", "uts", "mnt"] as const;
/**
 * Namespaces that all processes share. One with a different namespace would be outside the container, or in
 * another one inside it.
 */
const ALL = [...OWN, "user", "cgroup", "time"] as const;

/** CRIU's setting that leaves firewalls alone during a restore. */
const LOCKS_NOTHING = 2;

/**
 * Returns the namespaces of the container.
 *
 * @param alive processes that have not ended
 * @param networkKey name by which CRIU is given the container's network namespace
 */
export function checkNamespaces(
  image: Image,
  alive: ReadonlySet<number>,
  networkKey: string,
  { hasUserNamespace, mayMount }: HostRules,
): KernelIds {
  const first = image.pstree.get("")?.[0];
  if (first?.pid !== INIT || first.parent !== 0 || !alive.has(INIT))
    refuse("its first process does not have pid 1 or has ended");
  const idsOf = (pid: number): KernelIds =>
    image.ids.get(String(pid))?.[0] ?? refuse(`the namespaces of process ${pid} are missing`);
  const own = idsOf(INIT);
  const host = hostIds(image.inventory);
  for (const name of hasUserNamespace ? ([...OWN, "user"] as const) : OWN)
    if ((own[name] ?? 0) === 0 || own[name] === host[name])
      refuse(`it would share the host's ${name} namespace`);
  // The container may have its own cgroup and time namespaces: these would only hide or shift something. A
  // user namespace is refused unless this host has prepared one, because the dump would choose its users.
  if (!hasUserNamespace && own.user !== host.user) refuse("it has a user namespace of its own");
  for (const pid of alive) {
    const ids = idsOf(pid);
    const hasOwnMounts = mayMount && ids.mnt !== host.mnt && image.mountpoints.has(String(ids.mnt));
    const other = ALL.find((name) => ids[name] !== own[name] && !(name === "mnt" && hasOwnMounts));
    if (other !== undefined) refuse(`process ${pid} is not in the ${other} namespace of the container`);
  }
  const networks = [...image.netns];
  if (
    networks.length !== 1 ||
    networks[0]?.[0] !== String(own.net) ||
    networks[0]?.[1][0]?.externalKey !== networkKey
  )
    refuse("its network namespace is not the one that this host has created for it");
  return own;
}

/**
 * Checks the inventory, because CRIU follows some of its fields rather than its options. Returns the source
 * host's namespaces.
 */
function hostIds(inventory: Inventory): KernelIds {
  const { allowsProbes, closesTcp, compression = 0, hostIds, networkLock, plugins, version } = inventory;
  if (version !== IMAGE_VERSION) refuse("its format is not the current one of CRIU");
  if (networkLock !== LOCKS_NOTHING) refuse("it would change the host's firewall");
  if ((plugins?.names.length ?? 0) > 0) refuse("it needs CRIU plugins");
  if ((allowsProbes ?? 0) !== 0 || (closesTcp ?? 0) !== 0 || compression !== 0)
    refuse("it was made with CRIU options that Godwit does not use");
  return hostIds ?? refuse("the namespaces of its source host are missing");
}
