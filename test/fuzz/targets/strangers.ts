/**
 * Fuzzes what anybody can send who reaches a host's ports or its NATS subjects, before the sender is
 * authenticated.
 */

import { PairSeal, senderOf } from "../../../agent/fence/packet.ts";
import { Handshake } from "../../../agent/stream/handshake.ts";
import { Opener, readSealed, SealedKind, Sealer } from "../../../agent/stream/sealing.ts";
import { pairOfEnds } from "../../../agent/stream/testing/ends.ts";
import { holds, type Target } from "../target.ts";

const ends = pairOfEnds("0123456789abcdef");
const [source, destination] = [new Handshake(ends.source), new Handshake(ends.target)];
const opener = new Opener(Buffer.alloc(32, 1));
const seal = new PairSeal(ends.target.identity, ends.source.identity.publicKey);

export const target: Target = {
  check: (input) => {
    holds(destination.hear(input) === undefined, "only the peer says hello");
    const sealed = readSealed(input);
    if (sealed !== undefined)
      holds(
        opener.open({ ...sealed, bytes: Buffer.from(input) }) === undefined,
        "only the peer's words open",
      );
    senderOf(input);
    holds(seal.open(input) === undefined, "only the other host asks and answers");
  },
  seeds: () => {
    const message = new Sealer(Buffer.alloc(32, 2)).seal(SealedKind.control, 3, Buffer.from("text"));
    const question = new PairSeal(ends.target.identity, ends.source.identity.publicKey).seal({
      kind: "question",
      number: "00".repeat(16),
      clearedBy: { epoch: 1, version: 2 },
    });
    return [source.hello(false), message, question];
  },
};
