/** Keeps a client connected with a container's relay, through one exec session after the other. */

import { randomBytes } from "node:crypto";
import type { ClientDuplexStream } from "@grpc/grpc-js";
import { RELAY_PROGRAM } from "../../../proto/contract/sandbox.ts";
import { type ExecRequest, type ExecResponse, ExecStart } from "../../../proto/gen/godwit/v1/api.ts";
import { type ApiClient, messagesOf } from "../../client/api-client.ts";
import { CHUNK_BYTES, type Output, RelayPosition, resizeFrame, type WindowSize } from "./relay-protocol.ts";

export class RelayLink {
  readonly #api: ApiClient;
  readonly #containerId: string;
  readonly #position = new RelayPosition(randomBytes(8));
  #size: WindowSize;
  #call: ClientDuplexStream<ExecRequest, ExecResponse> | undefined;
  #progress = Promise.withResolvers<void>();
  #isLeaving = false;

  constructor(api: ApiClient, containerId: string, size: WindowSize) {
    this.#api = api;
    this.#containerId = containerId;
    this.#size = size;
  }

  /** Whether the relay has accepted the last connection. */
  get wasConnected(): boolean {
    return this.#position.isGreeted;
  }

  get isLeaving(): boolean {
    return this.#isLeaving;
  }

  /** Runs one connection to its end. Output counts as delivered when `deliver` has resolved. */
  async connect(deliver: (output: Output) => Promise<void>, signal: AbortSignal): Promise<void> {
    const call = this.#api.stub.exec();
    const start = { nameOrId: this.#containerId, command: [RELAY_PROGRAM, "connect"], stdin: true };
    call.write({ part: { $case: "start", value: ExecStart.fromPartial(start) } });
    this.#call = call;
    this.#send(this.#position.greet(this.#size));
    try {
      for await (const { part } of messagesOf(call, signal)) {
        if (part?.$case !== "stdout") continue;
        for (const output of this.#position.receive(part.value)) await deliver(output);
        this.#send(this.#position.confirm());
        this.#progress.resolve();
      }
    } finally {
      this.#call = undefined;
    }
  }

  /** Resolves when all of the input has been sent. Input that is lost with a connection is sent again. */
  async write(input: Buffer): Promise<void> {
    for (let from = 0; from < input.length; from += CHUNK_BYTES) {
      while (!this.#position.takesInput) await (this.#progress = Promise.withResolvers()).promise;
      this.#send(this.#position.input(input.subarray(from, from + CHUNK_BYTES)));
    }
  }

  endInput(): void {
    this.#send(this.#position.finish("input"));
  }

  /** Tells the relay to go on without this client. It then ends the connection. */
  leave(): void {
    this.#isLeaving = true;
    this.#send(this.#position.finish("session"));
  }

  resize(size: WindowSize): void {
    this.#size = size;
    this.#send(resizeFrame(size));
  }

  #send(frames: Buffer): void {
    for (let from = 0; from < frames.length && this.#call?.destroyed === false; from += 2 * CHUNK_BYTES)
      this.#call.write({ part: { $case: "stdin", value: frames.subarray(from, from + 2 * CHUNK_BYTES) } });
  }
}
