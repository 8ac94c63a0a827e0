/**
 * Loads the product's code for a simulation. It replaces the parts that touch the kernel, uses the
 * simulation's time and random numbers, and blocks all access to the real machine. If a bug is planted, it
 * rewrites that bug's lines.
 */

import { registerHooks } from "node:module";
import { plant, type Planted } from "./plant.ts";

const here = (name: string): string => new URL(`./replaced/${name}.ts`, import.meta.url).href;

const REPLACED: Readonly<Record<string, string>> = {
  "agent/runtime/runtime.ts": here("runtime"),
  "agent/runtime/container/record-store.ts": here("record-store"),
  "agent/migration/source/source.ts": here("source"),
  "agent/migration/source/thaw.ts": here("thaw"),
  "agent/migration/postcopy/page-service.ts": here("page-service"),
  "agent/migration/postcopy/page-fetcher.ts": here("page-fetcher"),
  "agent/migration/target/target.ts": here("target"),
  "agent/migration/cold/cold-source.ts": here("cold-source"),
  "agent/migration/cold/cold-target.ts": here("cold-target"),
  "agent/checkpoints/restore.ts": here("restore"),
  "agent/checkpoints/take.ts": here("take"),
  "agent/sleep/save.ts": here("save"),
  "agent/sleep/wake.ts": here("wake"),
  "agent/criu/resumption.ts": here("resumption"),
  "agent/migration/rehearsal/expected-blackout.ts": here("expected-blackout"),
  "agent/migration/rehearsal/rehearse.ts": here("rehearse"),
  "agent/migration/sampling/subject-sampler.ts": here("subject-sampler"),
  "agent/migration/preflight/inspector.ts": here("inspector"),
  "agent/supervisor/node/host-info.ts": here("host-info"),
  "agent/native/clocks.ts": here("boot-clock"),
  "agent/supervisor/allocation/health-probe.ts": here("health-probe"),
  "agent/native/network-bytes.ts": here("network-bytes"),
  "agent/runtime/kept/hidden-copies.ts": here("hidden-copies"),
};
/** These are replaced only for the code of volumes, which is the only one that uses them in a simulation. */
const REPLACED_FOR_VOLUMES: Readonly<Record<string, string>> = {
  "agent/volumes/volume-files.ts": here("volume-files"),
  "agent/volumes/volume-folders.ts": here("volume-host"),
  "agent/volumes/extra-room.ts": here("volume-host"),
  "agent/volumes/image/outgoing-image.ts": here("volume-host"),
  "agent/volumes/image/incoming-image.ts": here("volume-host"),
  "agent/disks/quota-disk.ts": here("volume-host"),
  "shared/files/disk-room.ts": here("volume-host"),
  "shared/linux/mountinfo.ts": here("volume-host"),
  "agent/native/remove-tree.ts": here("volume-host"),
  "agent/volumes/volume-tar.ts": here("volume-tar"),
  "agent/stream/sender.ts": here("stream"),
  "agent/stream/receiver.ts": here("stream"),
};
const BUILTINS: Readonly<Record<string, string>> = {
  "node:timers/promises": here("timers"),
  "node:crypto": here("crypto"),
  // The real module is harmless here: it only follows calls through their promises, which settle in the order
  // of the simulation.
  "node:async_hooks": "node:async_hooks",
};

const root = new URL("../../", import.meta.url).href;
const isProduct = (url: string | undefined): boolean =>
  url !== undefined &&
  /^(agent|scheduler|proto|services|shared)\//.test(
    url.slice(url.startsWith(root) ? root.length : url.length),
  );

const ABSENT = "absent:";
/**
 * Returns a module whose exports can be imported but throw when used. It replaces those parts of Node that
 * give access to the real machine.
 */
const absent = (name: string): string =>
  Object.keys(process.getBuiltinModule(name) ?? {})
    .filter((key) => /^[A-Za-z_$][\w$]*$/.test(key) && key !== "default")
    .map(
      (key) =>
        `const of_${key} = function () { throw new Error("a simulation has no ${name} to give (${key})"); };\nexport { of_${key} as ${key} };`,
    )
    .join("\n");

/** @param bug Rewrites lines of the product, each of which must occur exactly once. */
export const registerSimulation = (bug?: Planted): void => {
  registerHooks({
    resolve: (specifier, given, next) => {
      if (isProduct(given.parentURL) && specifier.startsWith("node:")) {
        const instead = BUILTINS[specifier];
        if (instead === undefined)
          return { url: `${ABSENT}${specifier}`, format: "module", shortCircuit: true };
        return { url: instead, shortCircuit: true };
      }
      // A simulation compresses nothing, and must also run where set-up has not compiled this addon.
      if (specifier === "zstd-napi/binding.js")
        return { url: "data:text/javascript,export default {}", shortCircuit: true };
      const resolved = next(specifier, given);
      const file = resolved.url.startsWith(root) ? resolved.url.slice(root.length) : "";
      const isOfVolumes = given.parentURL?.startsWith(`${root}agent/volumes/`) === true;
      const instead = REPLACED[file] ?? (isOfVolumes ? REPLACED_FOR_VOLUMES[file] : undefined);
      return instead === undefined ? resolved : { ...resolved, url: instead };
    },
    load: (url, given, next) => {
      if (url.startsWith(ABSENT))
        return { format: "module", source: absent(url.slice(ABSENT.length)), shortCircuit: true };
      const loaded = next(url, given);
      const file = url.startsWith(root) ? url.slice(root.length) : "";
      if (bug === undefined || !bug.rewrites.some((one) => one.file === file)) return loaded;
      const source = plant(bug, file, Buffer.from(loaded.source as Uint8Array).toString());
      return { ...loaded, source };
    },
  });
};
