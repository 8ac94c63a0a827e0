import * as fc from "fast-check";
import { expect, test } from "vitest";

import { Feature } from "../../proto/contract/sandbox.ts";
import { Report } from "../../proto/gen/godwit/v1/agent.ts";
import { Event } from "../../proto/gen/godwit/v1/api.ts";
import { EncryptionStage, type EncryptionTrial } from "../../proto/gen/godwit/v1/network.ts";
import { eventsOf } from "../operations/events.ts";
import { Drive, idOf } from "../testing/drive.ts";
import { digestOf, sampleImage, sampleNode, sampleSpec } from "../testing/sample.ts";
import { command } from "../state/command.ts";
import { encryptionWarnings, planEncryption } from "./encryption.ts";
import { NodePicture } from "./node-seen.ts";
import { commandDuringUpgrade } from "../state/upgrade.ts";

const NAMES = ["n1", "n2", "n3"];
const OFF = command("connectivitySet", { encryption: false, declines: true, entry: undefined });

class World {
  readonly drive = new Drive();
  readonly nodes = new Map<string, NodePicture>();
  history: Event[] | undefined = [];

  constructor() {
    for (const name of NAMES) {
      const info = sampleNode(name, { features: [Feature.encryption] });
      this.drive.must(command("nodeJoined", { info, incarnation: "a" }));
    }
  }

  get state() {
    const { encryption = false, stage = EncryptionStage.UNSPECIFIED } =
      this.drive.cluster.state.connectivity ?? {};
    return { encryption, stage };
  }

  report(name: string, encryptionTrial: EncryptionTrial | undefined): void {
    const picture = new NodePicture();
    picture.take(Report.fromPartial({ encryptionTrial }), true);
    this.nodes.set(name, picture);
  }

  follow(name: string, unheard: string[] = []): void {
    this.report(name, { stage: this.state.stage, heard: NAMES.length - 1 - unheard.length, unheard });
  }

  plan(): void {
    for (const one of planEncryption(this.drive.cluster, this, () => this.history)) this.drive.must(one);
  }

  settle(): World["state"] {
    for (let round = 0; round < 3; round += 1) {
      for (const name of NAMES) this.follow(name);
      this.plan();
    }
    return this.state;
  }
}

test("no host refuses the clear tunnel while another sends it, in any order of reports and rounds", () => {
  const step = fc.tuple(fc.constantFrom(...NAMES), fc.constantFrom("hears", "hears", "hears", "deaf", "old"));
  fc.assert(
    fc.property(fc.array(step, { maxLength: 80, size: "max" }), (steps) => {
      const world = new World();
      for (const [name, what] of steps) {
        if (what === "old") world.report(name, undefined);
        else world.follow(name, what === "deaf" ? ["other"] : []);
        const before = world.state;
        world.plan();
        const { encryption, stage } = world.state;
        const trials = NAMES.map((one) => world.nodes.get(one)?.report.encryptionTrial);
        const all = (at: EncryptionStage) => NAMES.map(() => ({ stage: at, heard: 2, unheard: [] }));
        if (encryption && !before.encryption) expect(trials).toEqual(all(EncryptionStage.SENDING));
        if (stage === EncryptionStage.SENDING && before.stage !== stage)
          expect(trials).toEqual(all(EncryptionStage.TRYING));
        if (what === "deaf") expect(stage).not.toBe(EncryptionStage.SENDING);
      }
      expect(world.settle().encryption).toBe(true);
    }),
  );
});

test("an operator's off lasts, also against a stage that was planned before it", () => {
  const world = new World();
  world.drive.must(OFF);
  world.drive.must(command("connectivitySet", { isolation: true, entry: undefined }));
  expect(world.drive.try(command("encryptionStaged", { stage: EncryptionStage.ON }))).toBeDefined();
  expect(world.settle()).toEqual({ encryption: false, stage: EncryptionStage.DECLINED });
  expect(encryptionWarnings(world.drive.cluster, world)).toEqual([]);
});

test("an off from before the upgrade is found among the events, once they are loaded", () => {
  const world = new World();
  world.drive.cluster.state.lastSequence = 1;
  const old = commandDuringUpgrade(OFF);
  const events = eventsOf(world.drive.cluster, old).map((one) => Event.fromPartial(one));
  world.drive.must(old);
  world.history = undefined;
  expect(world.settle()).toEqual({ encryption: false, stage: EncryptionStage.UNSPECIFIED });
  world.history = events;
  expect(world.settle()).toEqual({ encryption: false, stage: EncryptionStage.DECLINED });
});

test("WireGuard takes no port that a container publishes", () => {
  const world = new World();
  world.drive.must(command("imageAdded", { image: sampleImage() }));
  const ports = [{ hostPort: 4224, containerPort: 1, protocol: "udp" }];
  const spec = sampleSpec("game", { imageDigest: digestOf("a"), ports });
  world.drive.must(command("containerCreated", { id: idOf(1), spec }));
  expect(world.settle()).toEqual({ encryption: false, stage: EncryptionStage.UNSPECIFIED });
  expect(encryptionWarnings(world.drive.cluster, world).join()).toContain("publishes UDP port 4224");
});
