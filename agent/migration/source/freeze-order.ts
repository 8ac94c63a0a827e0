/**
 * Orders the work of the parts in a freeze. They all work at once, beside CRIU, and take turns on the stream. No part
 * is given CRIU's moments, except that private memory serves CRIU's socket and passes `seized` on to its last round.
 */

import type { PartName, Parts } from "../parts/all.ts";
import type { Described, Frozen } from "../parts/part.ts";
import type { Freeze } from "../copy/freeze.ts";

/** Returns the work of each part. It is started, and later awaited, in the order of PARTS. */
export function freezeOrder(
  parts: Parts,
  frozen: Frozen,
  freeze: Freeze,
): Record<PartName, () => Promise<Described>> {
  const {
    files,
    output,
    "private memory": memory,
    processes,
    "shared memory": shared,
    sockets,
    volumes,
  } = parts;
  const { begun, seized, dumped } = freeze;
  return {
    "private memory": () =>
      memory.sendLast(frozen, seized, (inode) => shared.segments?.leavesOut(inode) ?? false),

    "shared memory": async () => {
      if (shared.segments === undefined) return {};
      await seized;
      shared.lastPages = await shared.segments.copyFrozen(frozen.inTurn);
      // Only the complete dump tells which segments CRIU has left out.
      await dumped;
      return { segments: shared.segments.describe() };
    },

    volumes: async () => {
      freeze.holdCriuFor(begun.then(() => volumes.nameRemovedFiles(frozen)));
      await begun;
      await volumes.refuseLocks(frozen);
      await volumes.sendLast(frozen);
      await dumped;
      await volumes.complete(frozen);
      return {};
    },

    files: async () => {
      await seized;
      await files.sendLast(frozen);
      await dumped;
      await files.sendChangesOfCriu(frozen);
      return {};
    },

    output: () => output.sendLast(frozen),

    sockets: async () => {
      // CRIU changes some settings of sockets while it reads them.
      if (sockets.settings !== undefined) freeze.holdCriuFor(sockets.settings.save());
      if (!sockets.keepsConnections) return {};
      await seized;
      await sockets.tellUnplugged(frozen);
      const noted = sockets.saveOwnerless();
      await dumped;
      sockets.saveFlows();
      return { ...noted, ...sockets.saveOwned(frozen) };
    },

    processes: async () => {
      const [rememberedFiles] = await Promise.all([
        seized.then(() => processes.findRemembered()),
        begun.then(() => processes.saveSettings(frozen)),
      ]);
      const notes = processes.saveKernelState(frozen);
      await dumped;
      await processes.crowd?.complete();
      return { ...processes.describe(notes), rememberedFiles };
    },
  };
}
