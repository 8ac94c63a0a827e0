import { readFileSync } from "node:fs";

import { expect, test } from "vitest";

import { imageEntries } from "../../criu/dump-files/image-entries.ts";
import { adaptCovers } from "./covers.ts";
import { MountEntry } from "./criu-messages.ts";
import { hostRules } from "./host-rules.ts";
import { readMessage } from "./strict-message.ts";

const FILE = readFileSync(`${import.meta.dirname}/fixture/redis/mountpoints-13.img`);
const rules = hostRules(
  {
    process: { capabilities: { bounding: [] }, noNewPrivileges: true },
    root: { readonly: false },
    mounts: [{ destination: "/proc", type: "proc", source: "proc" }],
    linux: {
      namespaces: [],
      maskedPaths: ["/proc/keys", "/proc/timer_list", "/proc/latency_stats"],
      readonlyPaths: ["/proc/acpi", "/proc/bus", "/proc/fs", "/proc/irq", "/proc/scsi", "/proc/sys"],
    },
  },
  { ioUring: false, isGuest: false, isIsolated: false, label: undefined, limits: { nice: 0, realtime: 0 } },
);
const HERE = [
  "/proc/acpi",
  "/proc/bus",
  "/proc/fs",
  "/proc/irq",
  "/proc/sys",
  "/proc/keys",
  "/proc/timer_list",
];
const adapt = (here: readonly string[]): MountEntry[] | undefined => {
  const file = adaptCovers(FILE, rules, (path) => here.includes(path));
  return file === undefined
    ? undefined
    : Array.from(imageEntries(file, 0x5556_3928), (message) => readMessage(MountEntry, message));
};

test("mounts over /proc stay unchanged on a host with the same kernel", () => {
  expect(adapt(HERE)).toBeUndefined();
});

test("mounts over /proc are added for folders and files that only this host has", () => {
  const mounts = adapt([...HERE, "/proc/scsi", "/proc/latency_stats"]) ?? [];
  const at = (path: string): MountEntry | undefined => mounts.find((mount) => mount.path === path);
  expect(at("/proc/scsi")).toEqual({ ...at("/proc/sys"), id: 461, path: "/proc/scsi", root: "/scsi" });
  expect(at("/proc/latency_stats")).toEqual({
    ...at("/proc/keys"),
    id: 462,
    path: "/proc/latency_stats",
    externalKey: "/proc/latency_stats",
  });
  expect(new Set(mounts.map(({ id }) => id)).size).toBe(16);
});

test("mounts over /proc are removed for paths that this host lacks", () => {
  const paths = adapt(HERE.filter((path) => !["/proc/acpi", "/proc/keys"].includes(path)))?.map(
    ({ path }) => path,
  );
  expect(paths).toHaveLength(12);
  expect(paths).not.toContain("/proc/acpi");
  expect(paths).not.toContain("/proc/keys");
});
