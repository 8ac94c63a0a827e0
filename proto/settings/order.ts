/**
 * Keeps flags, keys and rows in the order in which they were released. New ones need no entry here: an unlisted item
 * follows its predecessor in the table of settings.
 */

const ORDERS = {
  /** The flags in the help of `run`, and in that of `update`. */
  run: `health-cmd, restart-delay, node, memory, cpus, pids, disk, env, label, restart, checkpoint-every, failover,
    migration, workdir, no-cures, dry-run, constraint`,
  update: `outbound, disallow, unset-address, memory, env, label, publish, network, address, no-outbound, allow, route,
    workdir, health-cmd, migration, stop-grace, priority, failover, backup-every, verify-moves, unset-env, unset-label,
    unpublish, unroute, unset-verify-moves, isolated, restart-policy`,
  /** The keys of a service's containers in `service inspect -o json`. */
  file: `image, health, restart, migration, constraints, failover, cures, memory, cpus, pids, disk`,
  /** The JSON of `inspect`, with the keys of `limits` at the end. */
  json: `name, image, limits, restart, autoRemove, migration, failover, backupEverySeconds, blackoutBudgetMs, labels, node,
    cures, hostname, networking, volumes, health, backoff, constraints, routes, strategy,
    memoryBytes, cpus, pids, diskBytes, ioWeight, ioReadRate, ioWriteRate, readIops, writeIops, netRate`,
  /** The rows of `inspect`, which also show the container's state. */
  rows: `Name, Image, Restarts, Cpus, Pids, Rates, I/O weight, Restart, Migration, Failover, Labels, Project, Created,
    Removed, Health, Sandbox, Killed, Constraints, Routes, Aliases, Allowed, Outbound, Zone`,
  /** The names of changed settings in events and refusals. */
  changes: `name, limits, ports, routing, networking, restart, migration, stopGraceSeconds, priority, failover,
    backupEverySeconds, command, env, health, networks, isolated, openFiles, logBytes, diskEnforced, image, hostname,
    noCures, autoRemove, keepEntrypoint, node, volumes, project, constraints, strategy`,
};
const places: Partial<Record<keyof typeof ORDERS, string[]>> = {};

export function inOrder<T>(
  order: keyof typeof ORDERS,
  items: readonly T[],
  nameOf: (item: T) => string,
): T[] {
  const names = (places[order] ??= ORDERS[order].split(/,\s+/));
  let place = -1;
  return items
    .map((item) => {
      const known = names.indexOf(nameOf(item));
      if (known >= 0) place = known;
      return { item, place };
    })
    .toSorted((a, b) => a.place - b.place)
    .map(({ item }) => item);
}
