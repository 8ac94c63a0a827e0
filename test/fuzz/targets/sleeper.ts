/** Fuzzes the frames that reach a sleeper, which its host reads and may answer. */

import { ipPacketOf, segmentOf } from "../../../agent/model/frames.ts";
import { tcpFrame } from "../../../agent/model/testing/tcp-frame.ts";
import { verdictOn } from "../../../agent/model/wake-rule.ts";
import { holds, sameText, type Target } from "../target.ts";

const CONNECTION = { peer: "", peerPort: 0, port: 0, nextSequence: 1, window: 512, isSending: false };

export const target: Target = {
  check: (frame) => {
    holds(verdictOn(frame, () => undefined).kind !== "answer", "only known connections are answered");
    const verdict = verdictOn(frame, () => CONNECTION);
    if (verdict.kind !== "answer") return;
    const [asked, answer] = [ipPacketOf(frame), ipPacketOf(verdict.frame)];
    holds(answer !== undefined && segmentOf(answer)?.dataBytes === 0, "an answer is a bare segment");
    sameText([answer.from, answer.to], [asked?.to, asked?.from], "an answer goes back to the sender");
  },
  seeds: () => [tcpFrame({}), tcpFrame({ dataBytes: 20, sequence: 1 }), tcpFrame({ flags: 2 })],
};
