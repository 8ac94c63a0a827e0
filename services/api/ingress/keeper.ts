/**
 * Keeps the proxy's configuration equal to the routes, and learns of its certificates. The leader does that through short
 * sessions of exec, so Caddy's admin API needs no port. It stores nothing: a new leader asks the proxy.
 */

import { hash } from "node:crypto";
import { Readable } from "node:stream";
import { setTimeout as delay } from "node:timers/promises";
import { isDeepStrictEqual } from "node:util";

import type { NatsConnection } from "@nats-io/transport-node";
import type { Logger } from "pino";

import { messageOf } from "../../../shared/error.ts";
import { LONGEST_WORDS, shorten } from "../../../shared/text/shorten.ts";
import { INGRESS_NAME } from "../../../proto/contract/ingress.ts";
import { type ExecRequest, ExecStart } from "../../../proto/gen/godwit/v1/api.ts";
import { IngressSettings } from "../../../proto/gen/godwit/v1/ingress.ts";
import type { Scheduler } from "../../../scheduler/mod.ts";
import { runExec } from "../session/exec.ts";
import { caddyConfig, type Sites, storeOf } from "./caddy-config.ts";
import { proxyOf } from "./proxy.ts";
import { type Situation, stateOf } from "./route-view.ts";
import { type Findings, findingsIn, LOAD, LOOK } from "./scripts.ts";
import { type CheckedSites, sitesOf } from "./sites.ts";

const ROUND_MS = 250;
/** The polling interval doubles from the first value up to the longest, and is reset by each change. */
const [FIRST_PAUSE_MS, LONGEST_PAUSE_MS] = [500, 30_000];
const SESSION_MS = 30_000;
const MAX_OUTPUT_BYTES = 64 * 2 ** 20;

interface Wanted {
  readonly sequence: number;
  readonly settings: IngressSettings;
  readonly sites: CheckedSites;
  readonly config: string;
  readonly digest: string;
}

/** Returns all that the configuration is made of. Most entries of the log change none of it. */
const inputsOf = ({
  settings,
  sites: { managed, routes, uploaded },
}: Pick<Wanted, "settings" | "sites">): [IngressSettings, Sites] => [settings, { managed, routes, uploaded }];

export class IngressKeeper {
  readonly #scheduler: Scheduler;
  readonly #connection: NatsConnection;
  readonly #sealKey: string | undefined;
  #wanted: Wanted | undefined;
  /** The result of the last poll. It is valid only for the proxy with this id. */
  #seen: { readonly id: string; findings?: Findings; failure?: string } = { id: "" };

  constructor(scheduler: Scheduler, connection: NatsConnection, sealKey: string | undefined) {
    this.#scheduler = scheduler;
    this.#connection = connection;
    this.#sealKey = sealKey;
  }

  #want(): Wanted {
    const state = this.#scheduler.state();
    if (this.#wanted?.sequence === state.lastSequence) return this.#wanted;
    const settings = IngressSettings.create(state.ingress?.settings);
    const routes = this.#scheduler.ingress.routes().filter(({ problem }) => problem === "");
    const sites = sitesOf(state, routes, this.#sealKey);
    const now = { sequence: state.lastSequence, settings, sites };
    if (this.#wanted !== undefined && isDeepStrictEqual(inputsOf(this.#wanted), inputsOf(now)))
      return (this.#wanted = { ...this.#wanted, ...now });
    const config = caddyConfig(settings, sites);
    return (this.#wanted = { ...now, config, digest: hash("sha256", config) });
  }

  situation(): Situation {
    const state = this.#scheduler.state();
    const { digest, settings, sites } = this.#want();
    const proxy = proxyOf(state);
    const { failure = "", findings } = this.#seen.id === proxy?.id ? this.#seen : {};
    const condition = proxy && stateOf(state, proxy);
    let outage = "";
    if (proxy === undefined)
      outage = `${state.ingress ? "the proxy was removed" : "the ingress is off"}: an admin starts it with "godwit ingress on"`;
    else if (condition !== "running" && condition !== "migrating")
      outage = `the proxy is ${condition}: see "godwit why ${INGRESS_NAME}"`;
    return {
      ...{ sites, outage },
      findings: findings?.store === storeOf(settings) ? findings : undefined,
      failure: failure && `the proxy cannot be configured: ${failure}`,
      isCurrent: findings?.digest === digest,
    };
  }

  /** Works while this scheduler leads, until the signal aborts. */
  async keep(logger: Pick<Logger, "warn">, signal: AbortSignal): Promise<void> {
    let [before, pauseMs, dueAtMs, failures] = ["", 0, 0, 0];
    for (; !signal.aborted; await delay(ROUND_MS, undefined, { signal }).catch(() => undefined)) {
      const state = this.#scheduler.state();
      const proxy = this.#scheduler.leads ? proxyOf(state) : undefined;
      if (this.#seen.id !== proxy?.id) this.#seen = { id: proxy?.id ?? "" };
      if (proxy === undefined || stateOf(state, proxy) !== "running") continue;
      const wanted = this.#want();
      const { allocation, id, restartGeneration } = proxy;
      const now = [
        wanted.digest,
        state.epoch,
        id,
        restartGeneration,
        allocation?.epoch,
        allocation?.restarts,
      ].join();
      if (now !== before) [before, pauseMs] = [now, FIRST_PAUSE_MS];
      else if (performance.now() < dueAtMs) continue;
      try {
        this.#seen = { id, findings: await this.#converge(id, wanted, signal) };
        failures = 0;
      } catch (error) {
        // A poll or two may fail just because the proxy is starting or moving.
        if (++failures > 2) {
          this.#seen.failure = messageOf(error);
          logger.warn({ reason: messageOf(error) }, "cannot configure the proxy; trying again");
        }
      }
      dueAtMs = performance.now() + pauseMs;
      pauseMs = Math.min(2 * pauseMs, LONGEST_PAUSE_MS);
    }
  }

  async #converge(
    id: string,
    { config, digest, settings, sites }: Wanted,
    signal: AbortSignal,
  ): Promise<Findings> {
    const env = { STORE: storeOf(settings), ACME_ROOT: settings.acmeRoot };
    const look = async () => findingsIn(await this.#run(id, LOOK, env, "", signal));
    const found = await look();
    if (found.digest === digest) return found;
    // A deposed leader must not bring old routes back.
    await this.#scheduler.confirm();
    // Caddy keeps serving the former authority's certificates, unless it stops managing their hosts in between.
    if (found.store !== "" && found.store !== env.STORE)
      await this.#run(id, LOAD, env, caddyConfig(settings, { ...sites, managed: [] }), signal);
    await this.#run(id, LOAD, { ...env, DIGEST: digest }, config, signal);
    return await look();
  }

  /** Returns the script's output. An exec session does not begin during a move, so it does not delay the move. */
  async #run(
    id: string,
    script: string,
    env: ExecStart["env"],
    input: string,
    signal: AbortSignal,
  ): Promise<string> {
    const start = ExecStart.create({ nameOrId: id, command: ["sh", "-c", script], env, stdin: input !== "" });
    const requests: ExecRequest[] = [{ part: { $case: "start", value: start } }];
    if (start.stdin)
      requests.push(
        { part: { $case: "stdin", value: Buffer.from(input) } },
        { part: { $case: "stdinClosed", value: true } },
      );
    const late = AbortSignal.any([signal, AbortSignal.timeout(SESSION_MS)]);
    const output = { stdout: "", stderr: "" };
    for await (const { part } of runExec(this.#scheduler, this.#connection, Readable.from(requests), late)) {
      if (part?.$case === "exitCode") {
        if (part.value === 0) return output.stdout;
      } else if (
        part !== undefined &&
        (output[part.$case] += part.value.toString()).length > MAX_OUTPUT_BYTES
      )
        throw new Error("its answer is too long");
    }
    throw new Error(
      shorten(output.stderr.trim().split("\n").at(-1) || "its script has failed", LONGEST_WORDS),
    );
  }
}
