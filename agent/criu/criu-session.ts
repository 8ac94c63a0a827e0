/** Starts CRIU processes and speaks their RPC protocol (`criu swrk`). */

import { closeSync, existsSync, readFileSync, writeFileSync } from "node:fs";

import { GodwitError } from "../../shared/error.ts";
import { type Options, Request, RequestType, Response } from "../../proto/gen/criu/rpc.ts";
import { Program } from "../native/program.ts";
import { openPacketPair, receivePacket, sendPacket, shutdownSocket } from "../native/sockets.ts";
import { beginPlan, type Plan } from "./plan.ts";
import { toolsFolder } from "../../shared/programs/installed.ts";
import { forgetReport } from "./report.ts";

/** Largest packet that is read from CRIU. Its answers are far smaller; the longest is an error message. */
const MAX_PACKET_BYTES = 64 * 1024;

/** The library built from agent/c/criu, which is preloaded into every CRIU. */
export const CRIU_LIBRARY = `${toolsFolder()}/lib/libgodwit-criu.so`;
export const NO_LIBRARY = `${CRIU_LIBRARY} is missing; run deploy/setup.sh`;

export interface CriuSessionOptions {
  readonly criuPath: string;
  readonly plan: Plan;
  /** Descriptors that CRIU inherits: the first becomes 4, the next 5, and so on (see `inheritedAs`). */
  readonly inherit?: readonly number[];
  /** `cgroup.procs` files that the CRIU process is moved to before it does anything. */
  readonly cgroupProcs?: readonly string[];
  /**
   * `cgroup.procs` file that CRIU is moved to when it has to be killed: its own cgroup may be frozen by then,
   * and a frozen process may not die.
   */
  readonly killedIn?: string | undefined;
}

/** How long CRIU may take to end by itself before it is killed. */
const END_MS = 2_000;

/** Called for each of CRIU's notifications. CRIU waits until the promise settles, and fails if it rejects. */
type CriuNotification = (script: string, pid: number) => Promise<void>;

/**
 * One `criu swrk` process. It is started early and idles until `run` gives it its one request, so that its
 * start-up does not add to the blackout.
 */
export class CriuSession implements AsyncDisposable {
  readonly pid: number;
  readonly #child: Program;
  readonly #socket: number;
  readonly #killedIn: string | undefined;
  #closed = false;

  private constructor(child: Program, socket: number, killedIn: string | undefined) {
    this.#child = child;
    this.pid = child.pid;
    this.#socket = socket;
    this.#killedIn = killedIn;
  }

  static async start(options: CriuSessionOptions): Promise<CriuSession> {
    if (!existsSync(CRIU_LIBRARY)) throw new GodwitError("unavailable", NO_LIBRARY);
    beginPlan(options.plan);
    forgetReport(options.plan.imagesDir);
    const [ours, theirs] = openPacketPair();
    try {
      const child = startCriu(options, theirs);
      for (const file of options.cgroupProcs ?? []) writeFileSync(file, String(child.pid));
      return new CriuSession(child, ours, options.killedIn);
    } catch (error) {
      closeSync(ours);
      throw error;
    } finally {
      closeSync(theirs);
    }
  }

  /** Returns the number under which CRIU sees the n-th inherited descriptor. */
  static inheritedAs(index: number): number {
    return 4 + index;
  }

  /**
   * Runs one dump or restore and resolves with CRIU's last answer. The text of a failure is CRIU's own error
   * message where it gave one; its log says more. CRIU waits for as long as `onNotify` takes.
   */
  async run(type: RequestType, options: Options, onNotify: CriuNotification): Promise<Response> {
    this.#send(Request.fromPartial({ type, opts: options }));
    for (;;) {
      const packet = await receivePacket(this.#socket, MAX_PACKET_BYTES);
      if (packet.byteLength === 0) throw new GodwitError("internal", "CRIU died before it answered");
      const response = Response.decode(packet);
      if (response.type !== RequestType.NOTIFY) return response;
      let failure: unknown;
      try {
        await onNotify(response.notify?.script ?? "", response.notify?.pid ?? 0);
      } catch (error) {
        failure = error;
      }
      try {
        this.#send(Request.fromPartial({ type: RequestType.NOTIFY, notifySuccess: failure === undefined }));
      } catch (dead) {
        throw failure ?? dead;
      }
      // CRIU now undoes its work. Its answer would only say that a notification failed.
      if (failure !== undefined) {
        await receivePacket(this.#socket, MAX_PACKET_BYTES).catch(() => undefined);
        throw failure;
      }
    }
  }

  #send(request: Request): void {
    try {
      sendPacket(this.#socket, Request.encode(request).finish());
    } catch (cause) {
      throw new GodwitError("internal", "CRIU died before it answered", { cause });
    }
  }

  /** Ends the process if it is still alive, and waits until it is gone. */
  async [Symbol.asyncDispose](): Promise<void> {
    if (this.#closed) return;
    this.#closed = true;
    shutdownSocket(this.#socket);
    const patience = setTimeout(() => this.#kill(), END_MS);
    await this.#child.exited;
    clearTimeout(patience);
    closeSync(this.#socket);
  }

  #kill(): void {
    this.#child.kill();
    if (this.#killedIn === undefined) return;
    try {
      writeFileSync(this.#killedIn, String(this.pid));
    } catch (error) {
      // The process has ended in the meantime.
      if ((error as NodeJS.ErrnoException).code !== "ESRCH") throw error;
    }
  }
}

function startCriu({ criuPath, inherit = [], plan }: CriuSessionOptions, socket: number): Program {
  try {
    // Drop our supplementary groups (root's, after a login): a restored process that has none would inherit them from CRIU.
    if (/^Groups:\s*\d/m.test(readFileSync("/proc/self/status", "utf8"))) process.setgroups?.([]);
    return new Program(
      [criuPath, "swrk", "3"],
      ["ignore", "ignore", "ignore", socket, ...inherit],
      environmentOf(plan),
    );
  } catch (cause) {
    throw new GodwitError("unavailable", `CRIU could not be started (${criuPath})`, { cause });
  }
}

export const environmentOf = ({ imagesDir, without = [] }: Plan): NodeJS.ProcessEnv => ({
  ...process.env,
  LD_PRELOAD: CRIU_LIBRARY,
  GODWIT_DUMP: imagesDir,
  // CRIU needs GnuTLS only for its own page server, and setting it up takes a seventh of its start.
  GNUTLS_NO_IMPLICIT_INIT: "1",
  // CRIU runs tar on each tmpfs that a container has mounted itself.
  TAR_OPTIONS: "--acls --xattrs --xattrs-include=* --numeric-owner",
  // This turns off CRIU's cache of pagemaps, so that CRIU asks about one mapping at a time.
  CRIU_PMC_OFF: "1",
  // This is FI_NO_BREAKPOINTS, a switch of CRIU's own tests.
  ...(without.includes("no-breakpoints") ? {} : { CRIU_FAULT: "130" }),
});
