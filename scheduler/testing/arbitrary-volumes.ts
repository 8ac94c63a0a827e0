/** Random commands about volumes, snapshots and backups, for property tests. */

import * as fc from "fast-check";
import { DEFAULT_PROJECT } from "../../proto/contract/rights.ts";
import { BackupSeries } from "../../proto/gen/godwit/v1/backup.ts";
import type { Command } from "../../proto/gen/godwit/v1/log.ts";
import { VolumeMount } from "../../proto/gen/godwit/v1/spec.ts";
import { Volume } from "../../proto/gen/godwit/v1/volume.ts";
import { command } from "../state/command.ts";
import { idOf } from "./drive.ts";
import { digestOf, MIB, sampleSpec } from "./sample.ts";

const node = fc.constantFrom("n1", "n2", "n3");
const name = fc.constantFrom("v", "w");
const containerId = fc.integer({ min: 1, max: 7 }).map(idOf);
const volumeId = fc.integer({ min: 301, max: 309 }).map(idOf);
const epoch = fc.integer({ min: 1, max: 4 });
const moveId = fc.constantFrom(401, 402).map(idOf);
const sizeBytes = fc.constantFrom(64 * MIB, 128 * MIB);
const copies = fc.constantFrom(1, 2);

export const volumeCommands: fc.Arbitrary<Command>[] = [
  fc
    .record({ id: volumeId, name, node, sizeBytes, copies })
    .map((volume) => command("volumeCreated", { volume: Volume.fromPartial(volume) })),
  fc
    .record({ name, sizeBytes, copies, imported: fc.constant(false), rewound: fc.boolean() })
    .map((value) => command("volumeChanged", value)),
  fc.record({ name }).map((value) => command("volumeRemoved", value)),
  fc.record({ name, node }).map((value) => command("volumeReplicaSet", value)),
  fc.record({ name, node, id: moveId }).map((value) => command("volumeMoveBegun", value)),
  fc
    .record({ name, id: moveId, error: fc.constantFrom("", "full") })
    .map((value) => command("volumeMoveEnded", value)),
  fc
    .record({
      volume: fc
        .record({ id: volumeId, name, node, sizeBytes, copies })
        .map((volume) => Volume.fromPartial({ ...volume, project: DEFAULT_PROJECT, keptCopy: "k" })),
      replaces: fc.oneof(fc.constant(""), volumeId),
      epoch,
    })
    .map((value) => command("volumeRestored", value)),
  fc
    .record({ name, epoch, generation: fc.constantFrom(0, 1), replicaAtMs: fc.constant(1) })
    .map((value) => command("volumeTakenOver", value)),
  fc.tuple(containerId, fc.record({ name, sizeBytes, copies })).map(([id, mount]) => {
    const volumes = [VolumeMount.fromPartial({ ...mount, path: "/data" })];
    return command("containerCreated", {
      id,
      spec: sampleSpec(mount.name, { imageDigest: digestOf("a"), volumes }),
    });
  }),
  fc.tuple(containerId, fc.subarray(["v", "w"], { minLength: 1 }), copies).map(([id, names, count]) => {
    const settings = { sizeBytes: 64 * MIB, copies: count, shared: true };
    const volumes = names.map((one) => VolumeMount.fromPartial({ ...settings, name: one, path: `/${one}` }));
    return command("containerCreated", {
      id,
      spec: sampleSpec(`s${id.at(-1)}`, { imageDigest: digestOf("a"), volumes }),
    });
  }),
  fc
    .record({ containerId, image: fc.constantFrom("redis", "web"), epoch })
    .map((value) => command("containerReverted", value)),
  fc
    .record({ containerId, backupId: fc.constant("b"), error: fc.constantFrom("", "full") })
    .map((value) => command("backupEnded", { ...value, series: BackupSeries.create() })),
  fc
    .record({ name, volumeId, backupId: fc.constant("b"), error: fc.constantFrom("", "full") })
    .map((value) => command("volumeBackupEnded", value)),
  fc
    .record(
      { verifyEverySeconds: fc.constantFrom(0, 60), cleanUpError: fc.constantFrom("", "locked") },
      { requiredKeys: [] },
    )
    .map((value) => command("backupHealthNoted", value)),
  fc
    .record({
      series: fc.constantFrom("s", "t"),
      error: fc.constantFrom("", "full"),
      takenOver: fc.subarray(["u"]),
    })
    .map((value) => command("definitionsNoted", value)),
];
