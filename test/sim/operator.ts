/**
 * Simulates people at the command line. They send requests at any time, and repeat them when they get no
 * answer.
 */

import { GodwitError } from "../../shared/error.ts";
import { withRequest } from "../../scheduler/leader/requests/request.ts";
import type { Scheduler } from "../../scheduler/mod.ts";
import type { SimCluster } from "./cluster.ts";
import type { Random } from "./random.ts";
import { DRAWS, image, type Call, type Draw, type Promised } from "./requests.ts";
import { silent } from "./silent.ts";
import { MISSED_TOO_MUCH, type SimScheduler } from "./scheduler-process.ts";
import { SLEEP_DRAWS } from "./sleep/events.ts";
import { storageDrawsOf } from "./storage/requests.ts";
import { allDrawsOf } from "./everything/requests.ts";
import { hasEverything } from "./seed-kind.ts";

/** How often a request without an answer is repeated with the same id. */
const REPEATS = 4;
const ANSWER_LOST = 0.15;

/**
 * Returns true for errors that users expect: something is not allowed, or the scheduler was away for longer
 * than the log is kept.
 */
const isAnswer = (error: unknown): error is GodwitError =>
  error instanceof GodwitError &&
  error.code !== "internal" &&
  (error.code !== "corrupt" || MISSED_TOO_MUCH.test(error.message));

export class Operator {
  readonly cluster: SimCluster;
  readonly random: Random;
  readonly promised: Promised[] = [];
  readonly counts = new Map<string, number>();
  /** The answer to each request, by its id. */
  readonly #answers = new Map<string, string>();
  readonly #weights: readonly (readonly [name: string, weight: number, draw: Draw])[];
  readonly #everyMs: number;

  constructor(cluster: SimCluster) {
    this.cluster = cluster;
    this.random = cluster.world.random.fork("operator");
    this.#weights = Object.entries(
      hasEverything(cluster.world.seed)
        ? allDrawsOf(cluster.world.seed)
        : cluster.storage === undefined
          ? { ...DRAWS, ...(cluster.hasSleep && SLEEP_DRAWS) }
          : storageDrawsOf(cluster.world.seed),
    ).map(([name, [weight, draw]]) => [
      name,
      name === "run" || name === "sleep"
        ? weight
        : weight * (this.random.chance(0.25) ? 0 : this.random.between(0.2, 2)),
      draw,
    ]);
    const usual = cluster.storage === undefined ? [200, 600, 2_000] : [600, 2_000];
    // No host is emptied while operators drain others all the time.
    this.#everyMs = this.random.pick(cluster.power === undefined ? usual : [2_000, 4_000]);
  }

  /** Sends requests at random intervals until the given time. */
  begin(untilMs: number): void {
    const { world } = this.cluster;
    const next = (): void => {
      world.after(this.random.between(0, 2 * this.#everyMs), undefined, () => {
        if (world.nowMs > untilMs) return;
        this.ask(...this.#draw());
        next();
      });
    };
    next();
    this.#importImage();
  }

  #importImage(): void {
    const { world, referee } = this.cluster;
    if (referee.state.images["redis"] !== undefined) return;
    this.ask("image", () => silent((scheduler) => scheduler.images.add(image(world.seed))));
    world.after(1_000, undefined, () => this.#importImage());
  }

  #draw(): [string, Draw] {
    let at = this.random.next() * this.#weights.reduce((sum, [, weight]) => sum + weight, 0);
    for (const [name, weight, draw] of this.#weights) {
      at -= weight;
      if (weight > 0 && at <= 0) return [name, draw];
    }
    return ["nothing", () => undefined];
  }

  /** Sends a request to the leader, or to any scheduler, because people do not know who leads. */
  ask(name: string, draw: Draw): void {
    // Older clients send no request id.
    const requestId = this.random.chance(0.5) ? this.random.bytes(8).toString("hex") : undefined;
    this.#askOne(name, requestId, (scheduler) => draw(scheduler, this), REPEATS);
  }

  #askOne(
    name: string,
    requestId: string | undefined,
    callOf: (scheduler: Scheduler) => Call | undefined,
    repeats: number,
  ): void {
    const { cluster, random } = this;
    const { world } = cluster;
    const anybody = (): SimScheduler | undefined => random.maybe([...cluster.schedulers.values()]);
    const asked = random.chance(0.9) ? (cluster.leader ?? anybody()) : anybody();
    if (asked === undefined) return;
    world.after(0, asked.process, () => {
      const { running } = asked;
      const call = running === undefined ? undefined : callOf(running);
      if (running === undefined || call === undefined) return;
      void (async () => {
        try {
          const promised = await (requestId === undefined
            ? call(running)
            : withRequest(requestId, () => call(running)));
          world.trace(`operator: ${name} at ${asked.id}: ${promised?.identity ?? "done"}`);
          if (promised !== undefined) this.promised.push(promised);
          this.#count(name);
          if (requestId === undefined) return;
          this.#compare(name, requestId, promised);
          // Simulate that the answer was lost on its way to the client.
          if (repeats > 0 && random.chance(ANSWER_LOST))
            world.after(random.between(1, 3_000), undefined, () =>
              this.#askOne(name, requestId, () => call, 0),
            );
        } catch (error) {
          if (!isAnswer(error)) throw error;
          world.trace(`operator: ${name} at ${asked.id}: ${error.code}: ${error.message}`);
          this.#count(`${name} (${error.code})`);
          if (error.code !== "unavailable" || repeats === 0 || requestId === undefined) return;
          // It is not known whether the request took effect, so it is repeated, to whoever leads by then.
          world.after(random.between(100, 3_000), undefined, () =>
            this.#askOne(name, requestId, () => call, repeats - 1),
          );
        }
      })();
    });
  }

  /** Checks that a repeated request gets the same answer, whichever scheduler gives it. */
  #compare(name: string, requestId: string, promised: Promised | undefined): void {
    const before = this.#answers.get(requestId);
    if (promised !== undefined) this.#answers.set(requestId, promised.identity);
    if (before !== undefined && before !== promised?.identity)
      this.cluster.world.violated(
        `${name} was answered with ${before}, and when it was asked for again with ${promised?.identity ?? "nothing"}`,
      );
  }

  #count(what: string): void {
    this.counts.set(what, (this.counts.get(what) ?? 0) + 1);
  }

  /** Returns something that was answered to an operator but is not in the log. */
  broken(): string | undefined {
    const missing = this.promised.find(({ identity }) => !this.cluster.referee.isAccepted(identity));
    return missing === undefined
      ? undefined
      : `${missing.what} was answered, and ${missing.identity} is not in the log`;
  }
}
