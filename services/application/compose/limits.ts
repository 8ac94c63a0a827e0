/** Reads a service's limits, for many of which Compose has two keys. Pure. */

import { Resources } from "../../../proto/gen/godwit/v1/spec.ts";
import { formatBytes, parseCpuMillis } from "../../../shared/text/quantity.ts";
import type { Section, Value } from "./section.ts";

/** Docker's default weights, which correspond to Godwit's weight of 100. */
const USUAL = {
  cpuShares: 1_024,
  blockWeight: 500,
  cpuPeriod: 100_000,
  logFiles: { "json-file": 1, local: 5 },
};
const LOG_BYTES = { least: 256 * 2 ** 10, most: 2 ** 30 };
const RATES = {
  device_read_bps: "ioReadRate",
  device_write_bps: "ioWriteRate",
  device_read_iops: "readIops",
  device_write_iops: "writeIops",
};

const between = (least: number, value: number, most: number): number =>
  Math.min(Math.max(least, Math.round(value)), most);
const isUnlimited = ({ tree }: Value): boolean => tree?.kind === "text" && tree.text === "-1";

function either(first: Value, second: Value, read: (value: Value) => number | undefined): number | undefined {
  const [one, other] = [read(first), read(second)];
  if (one && other && one !== other) second.mistake(`${first.key} says something else`);
  return one || other;
}

function cpuOf(service: Section, limits: Section): Partial<Resources> {
  const cpus = either(service.get("cpus"), limits.get("cpus"), (value) => value.parsed(parseCpuMillis));
  const quota = isUnlimited(service.get("cpu_quota")) ? 0 : (service.get("cpu_quota").count() ?? 0);
  const period = service.get("cpu_period").count() || USUAL.cpuPeriod;
  const shares = service.get("cpu_shares").count();
  return {
    cpuMillis: cpus || between(0, (quota * 1_000) / period, 2 ** 31),
    cpuWeight: shares ? between(1, (shares * 100) / USUAL.cpuShares, 10_000) : undefined,
    cpuset: service.get("cpuset").text() || undefined,
  };
}

function memoryOf(service: Section, limits: Section): Partial<Resources> {
  const memoryBytes = either(service.get("mem_limit"), limits.get("memory"), (value) => value.bytes()) ?? 0;
  const total = service.get("memswap_limit");
  const totalBytes = isUnlimited(total) ? undefined : total.bytes();
  if (totalBytes && (memoryBytes === 0 || totalBytes < memoryBytes))
    total.mistake("it needs a memory limit that is not larger");
  // This is the size that hosts give /dev/shm.
  const shmBytes = memoryBytes > 0 ? Math.max(64 * 2 ** 20, memoryBytes / 2) : 2 ** 30;
  if ((service.get("shm_size").bytes() ?? 0) > shmBytes)
    service
      .get("shm_size")
      .lose(
        "/dev/shm has half of the memory limit, so set a mem_limit of twice this size",
        `it may have only ${formatBytes(shmBytes)}`,
      );
  return { memoryBytes, swapBytes: totalBytes ? Math.max(0, totalBytes - memoryBytes) : undefined };
}

function blockOf(block: Section): Partial<Resources> {
  block.refuse(["weight_device"], "a container has one weight, for the host's data disk");
  const weight = block.get("weight").count();
  const rates = Object.entries(RATES).map(([key, field]) => {
    const [first, ...others] = block.get(key).items();
    for (const other of others) other.lose("only the host's data disk is limited");
    first?.remark(
      `the limit holds for the host's data disk, and not for ${first.section().get("path").text()}`,
    );
    return [field, first?.section().get("rate").bytes() || undefined] as const;
  });
  return {
    ioWeight: weight ? between(1, (weight * 100) / USUAL.blockWeight, 1_000) : undefined,
    ...Object.fromEntries(rates),
  };
}

function logBytesOf(logging: Section): number | undefined {
  const driver = logging.get("driver").text() || "json-file";
  const options = new Map(logging.get("options").entries());
  if (driver === "none") return logging.get("driver").remark("the output is kept all the same");
  if (driver !== "json-file" && driver !== "local")
    return logging.get("driver").lose("the output goes only to 'godwit logs'");
  const size = options.get("max-size");
  const bytes = size && !isUnlimited(size) ? size.bytes() : undefined;
  const files = options.get("max-file")?.count() || USUAL.logFiles[driver];
  return bytes ? between(LOG_BYTES.least, bytes * files, LOG_BYTES.most) : undefined;
}

export function limitsOf(service: Section): Resources {
  const resources = service.within("deploy").within("resources");
  const [limits, reserved] = [resources.within("limits"), resources.within("reservations")];
  reserved.refuse(
    ["devices", "generic_resources"],
    "a container that moves cannot have a device of its host",
  );
  for (const value of [service.get("mem_reservation"), reserved.get("memory"), reserved.get("cpus")])
    if (value.isGiven) value.remark("Godwit reserves a container's limits instead");
  const pids = either(service.get("pids_limit"), limits.get("pids"), (value) =>
    isUnlimited(value) ? -1 : value.count(),
  );
  return Resources.fromPartial({
    ...cpuOf(service, limits),
    ...memoryOf(service, limits),
    ...blockOf(service.within("blkio_config")),
    ...(pids === -1 ? { pidsUnlimited: true } : { pids: pids ?? 0 }),
    diskBytes: service.within("storage_opt").get("size").bytes() ?? 0,
    logBytes: logBytesOf(service.within("logging")),
  });
}
