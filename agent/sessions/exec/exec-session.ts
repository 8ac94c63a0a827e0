/** One client's exec session: exchanges frames with the client over NATS and connects them to the process. */

import type { Readable } from "node:stream";

import type { NatsConnection, Subscription } from "@nats-io/transport-node";
import type { Logger } from "pino";

import { GodwitError } from "../../../shared/error.ts";
import { ExecFrame, type ExecOpen } from "../../../proto/gen/godwit/v1/agent.ts";
import { CreditWindow } from "./credit-window.ts";
import { EXIT_KILLED, type ExecOutcome } from "./outcome.ts";
import { RuncExec } from "./runc-exec.ts";

/** Output that may be sent before the client's first credit frame. */
const INITIAL_CREDIT_BYTES = 256 * 1024;
/** Upper limit of the credit that a client can have at any time. */
const MAX_CREDIT_BYTES = 4 * 1024 * 1024;
/** Input that the client may send before credit frames tell it that some was taken. */
const INPUT_WINDOW_BYTES = 512 * 1024;
/** Limit of input that the process has not taken. A client that exceeds it does not respect its window. */
const INPUT_LIMIT_BYTES = 1024 * 1024;
const FRAME_BYTES = 64 * 1024;
/** Credit for input is granted in steps of this size, not for each keystroke. */
const INPUT_CREDIT_STEP_BYTES = 128 * 1024;

type Frame = NonNullable<ExecFrame["frame"]>;

export interface ExecSessionOptions {
  readonly id: string;
  readonly open: ExecOpen;
  readonly connection: NatsConnection;
  readonly inputSubject: string;
  readonly logger: Logger;
}

/**
 * Connects one client with the process of its exec.
 *
 * `run` is called once. `end` may be called at any time and repeatedly; the first reason counts.
 */
export class ExecSession {
  readonly id: string;
  readonly containerId: string;
  readonly outputSubject: string;
  /** Resolves with true when no process of the session is left, and with false when one could not be killed yet. */
  readonly ended: Promise<boolean>;
  readonly #options: ExecSessionOptions;
  readonly #credit = new CreditWindow(INITIAL_CREDIT_BYTES, MAX_CREDIT_BYTES);
  readonly #ending = new AbortController();
  readonly #resolveEnded: (clean: boolean) => void;
  #exec: RuncExec | undefined;
  #input: Subscription | undefined;
  /** Sequence number of the next frame from the client. Clients start with 0 or 1. */
  #nextInput: number | undefined;
  #outputSequence = 0;
  #ungrantedInputBytes = 0;

  constructor(options: ExecSessionOptions) {
    this.#options = options;
    this.id = options.id;
    this.containerId = options.open.containerId;
    this.outputSubject = options.open.outputSubject;
    const ended = Promise.withResolvers<boolean>();
    this.ended = ended.promise;
    this.#resolveEnded = ended.resolve;
  }

  /** Ends the session with an error. Its processes are killed; `ended` resolves when they are gone. */
  end(reason: string): void {
    this.#ending.abort(new GodwitError("cancelled", reason));
  }

  /**
   * Runs the session to its end.
   * @param start starts the process
   * @param opened called when the process was started and the client may send
   */
  async run(start: () => Promise<RuncExec>, opened: () => void): Promise<void> {
    let clean = true;
    try {
      await using exec = await start();
      this.#exec = exec;
      this.#input = this.#options.connection.subscribe(this.#options.inputSubject, {
        callback: (error, message) => {
          if (error !== null) this.end(`could not receive the client's input: ${error.message}`);
          else this.#takeFrame(message.data);
          // A client may ask whether its session still exists. The reply saves it a time-out.
          if (error === null && message.reply !== undefined && message.reply !== "") message.respond();
        },
      });
      if (this.#options.open.stdin) this.#send({ $case: "credit", value: INPUT_WINDOW_BYTES });
      opened();
      let outcome: ExecOutcome;
      try {
        outcome = await this.#transfer(exec);
      } catch (error) {
        clean = await exec.kill();
        const reason = this.#ending.signal.aborted ? this.#ending.signal.reason : error;
        outcome = { code: EXIT_KILLED, error: GodwitError.from(reason).message };
      }
      this.#input.unsubscribe();
      this.#send({ $case: "exit", value: outcome });
    } finally {
      this.#input?.unsubscribe();
      this.#resolveEnded(clean);
    }
  }

  async #transfer(exec: RuncExec): Promise<ExecOutcome> {
    const { signal } = this.#ending;
    const { promise: ending, reject } = Promise.withResolvers<never>();
    ending.catch(() => undefined);
    const onEnding = (): void => reject(signal.reason as Error);
    if (signal.aborted) onEnding();
    signal.addEventListener("abort", onEnding);
    const pumps = exec.outputs.map(({ kind, stream }) => this.#pump(kind, stream));
    try {
      await Promise.race([Promise.all(pumps), ending]);
      return await Promise.race([exec.exited, ending]);
    } finally {
      signal.removeEventListener("abort", onEnding);
    }
  }

  async #pump(kind: "stdout" | "stderr", stream: Readable): Promise<void> {
    const { signal } = this.#ending;
    try {
      // The stream stays open when we stop early: otherwise runc would die before it has reaped its process.
      for await (const chunk of stream.iterator({ destroyOnReturn: false }) as AsyncIterable<Buffer>) {
        for (let sent = 0; sent < chunk.length;) {
          const bytes = await this.#credit.take(Math.min(chunk.length - sent, FRAME_BYTES), signal);
          this.#send({ $case: kind, value: chunk.subarray(sent, sent + bytes) });
          sent += bytes;
        }
      }
    } catch (error) {
      // A terminal ends with EIO when its last user has closed it.
      if ((error as NodeJS.ErrnoException).code !== "EIO") throw error;
    }
  }

  #takeFrame(bytes: Uint8Array): void {
    if (this.#ending.signal.aborted) return;
    try {
      const { sequence, frame } = ExecFrame.decode(bytes);
      if (sequence === 0 && frame === undefined) return; // the client only asks whether the session exists
      this.#nextInput ??= Math.min(sequence, 1);
      if (sequence !== this.#nextInput) {
        throw new GodwitError("unavailable", "part of the client's input was lost; run the command again");
      }
      this.#nextInput += 1;
      if (frame !== undefined) this.#act(frame);
    } catch (error) {
      this.end(GodwitError.from(error).message);
    }
  }

  #act(frame: Frame): void {
    const exec = this.#exec;
    if (exec === undefined) return;
    switch (frame.$case) {
      case "stdin":
        if (exec.input.pendingBytes + frame.value.length > INPUT_LIMIT_BYTES) {
          throw new GodwitError(
            "exhausted",
            `the client sent more input than it may: over ${INPUT_LIMIT_BYTES} bytes wait for the process`,
          );
        }
        exec.input.write(frame.value, (taken) => this.#grantInput(taken));
        return;
      case "stdinClosed":
        if (frame.value) exec.input.end();
        return;
      case "resize":
        exec.resize(frame.value.rows, frame.value.columns);
        return;
      case "kill":
        if (frame.value) this.end("the client disconnected");
        return;
      case "credit":
        this.#credit.grant(frame.value);
        return;
      case "stdout":
      case "stderr":
      case "exit":
        throw new GodwitError("invalid", `a client may not send '${frame.$case}'`);
    }
  }

  #grantInput(takenBytes: number): void {
    this.#ungrantedInputBytes += takenBytes;
    if (this.#ungrantedInputBytes < INPUT_CREDIT_STEP_BYTES || this.#ending.signal.aborted) return;
    try {
      this.#send({ $case: "credit", value: this.#ungrantedInputBytes });
      this.#ungrantedInputBytes = 0;
    } catch (error) {
      this.end(GodwitError.from(error).message);
    }
  }

  #send(frame: Frame): void {
    this.#outputSequence += 1;
    const bytes = ExecFrame.encode({ sequence: this.#outputSequence, frame }).finish();
    this.#options.connection.publish(this.outputSubject, bytes);
  }
}
