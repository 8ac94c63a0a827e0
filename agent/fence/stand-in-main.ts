/**
 * Renews the host's lease between two agents, because an upgrade or a start on a busy host can take longer than a short
 * lease. It idles until its standard input ends, which is when the agent that has started it is gone.
 */

import { on } from "node:events";
import { connect } from "node:net";
import { json } from "node:stream/consumers";
import { setTimeout as delay } from "node:timers/promises";

import { LeaderClock } from "../../proto/contract/leader-clock.ts";
import { recordedProcess } from "../../shared/linux/process.ts";
import { IMPATIENT } from "../../shared/net/nats-patience.ts";
import { connectToNats } from "../nats/connection.ts";
import { bootTimeNs } from "../native/clocks.ts";
import { beatEveryMs, sendBeat } from "./beat.ts";
import { LeaseFile } from "./lease-file.ts";
import { NS_PER_MS } from "./messages.ts";
import type { StandInOrder } from "./stand-in.ts";
import { decodeAnswers, encodeOrder, Order, type OrderWord } from "./wire.ts";

/** A host whose agent does not come back is lost after this time and one more lease. */
const USUAL_MS = 30_000;
/** An agent that gets a few percent of a core needs minutes to start. */
const AT_MOST_MS = 300_000;

const { incarnation, nats, stateDir } = (await json(process.stdin)) as StandInOrder;

/** Standard error is that of the agent, so the line has the form of its log. */
function giveUp(why: string): never {
  const line = { level: 40, time: Date.now(), node: nats.node, why, msg: "the lease is no longer renewed" };
  process.stderr.write(`${JSON.stringify(line)}\n`);
  process.exit();
}

setInterval(() => recordedProcess(`${stateDir}/agent.json`) ?? giveUp("no agent has come back"), USUAL_MS);
setTimeout(() => giveUp("the next agent has not taken over"), AT_MOST_MS);
const { leaderEpoch = 0, leaseMs = 0 } = new LeaseFile(stateDir).read()?.memory ?? {};

// Without a fence, nothing would freeze the containers at the end of a lease, so the host must not ask for one.
const fence = connect(`${stateDir}/fence.sock`)
  .on("error", ({ message }) => giveUp(message))
  .on("close", () => giveUp("the fence has ended"));
const answers = on(fence, "data");

/** Returns the fence's deadline; undefined if it has closed. */
async function tell(what: OrderWord, untilNs = 0n): Promise<bigint | undefined> {
  fence.write(encodeOrder(what, untilNs));
  const [answer] = decodeAnswers((await answers.next()).value?.[0] as Buffer).answers;
  return answer?.state === "open" ? answer.untilNs : undefined;
}

let deadlineNs = await tell(Order.query);
const connection = await connectToNats(
  nats,
  "stand-in",
  { info: () => undefined, warn: () => undefined },
  IMPATIENT,
);
const clock = new LeaderClock();
while (deadlineNs !== undefined) {
  const sentNs = bootTimeNs();
  const { reply } = (await sendBeat(connection, nats.node, { incarnation, known: undefined }, clock)) ?? {};
  // Another deadline shows that the next agent has taken over.
  if ((await tell(Order.query)) !== deadlineNs || reply?.fencing === false || leaseMs === 0) break;
  if (reply !== undefined && reply.leaderEpoch >= leaderEpoch)
    deadlineNs = await tell(Order.extend, sentNs + BigInt(Math.min(leaseMs, reply.leaseMs) * NS_PER_MS));
  await delay(beatEveryMs(leaseMs));
}
if (deadlineNs === undefined) giveUp("the fence has closed");
process.exit();
