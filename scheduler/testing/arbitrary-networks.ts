/** Random commands of networks, for property tests. Their ranges are small, so that addresses run out. */

import * as fc from "fast-check";
import { IngressSettings } from "../../proto/gen/godwit/v1/ingress.ts";
import { EncryptionStage, Network } from "../../proto/gen/godwit/v1/network.ts";
import { Networking } from "../../proto/gen/godwit/v1/spec.ts";
import { command } from "../state/command.ts";
import { idOf } from "./drive.ts";
import { digestOf, sampleSpec } from "./sample.ts";

const network = fc.constantFrom(
  Network.create({ name: "back", project: "default", range: "10.1.0.0/30" }),
  Network.create({ name: "lan", routed: true, range: "192.0.2.1-192.0.2.2" }),
);
const onLan = fc.record({ network: fc.constant("lan"), address: fc.constantFrom("", "192.0.2.1") });
const networking = fc.oneof(
  fc.constant(Networking.create({ networks: [{ network: "back" }] })),
  onLan.map((lan) => Networking.create({ lan })),
);

export const networkCommands = fc.oneof(
  { weight: 3, arbitrary: network.map((one) => command("networkCreated", { network: one })) },
  fc
    .tuple(network, fc.boolean())
    .map(([{ name }, ends]) => command("networkShared", { name, project: "guest", ends })),
  network.map(({ name }) => command("networkRemoved", { name })),
  fc
    .oneof(onLan, fc.constant({ network: "", address: "" }))
    .map((entry) => command("connectivitySet", { entry })),
  fc
    .record({ encryption: fc.boolean(), declines: fc.constantFrom(undefined, true) })
    .map((change) => command("connectivitySet", { ...change, entry: undefined })),
  fc
    .constantFrom(EncryptionStage.TRYING, EncryptionStage.SENDING, EncryptionStage.ON)
    .map((stage) => command("encryptionStaged", { stage })),
  fc
    .constantFrom(undefined, IngressSettings.create({ email: "a@example.org" }))
    .map((settings) => command("ingressSet", { settings })),
  fc.constantFrom("n1", "n2").map((node) => command("entryMoved", { node, id: node })),
  {
    weight: 3,
    arbitrary: fc.tuple(fc.integer({ min: 1, max: 7 }), networking).map(([number, given]) =>
      command("containerCreated", {
        id: idOf(number),
        ingress: number > 5 ? IngressSettings.create() : undefined,
        spec: sampleSpec(`net-${number}`, { imageDigest: digestOf("a"), networking: given }),
      }),
    ),
  },
);
