/** The agent's connection to the pager of a container whose pages are still arriving; see pager/agent-connection.ts. */

import { once } from "node:events";
import { closeSync, openSync } from "node:fs";
import { connect, type Socket } from "node:net";

import { GodwitError } from "../../../shared/error.ts";
import {
  encodePageMessages,
  PAGES_SOCKET,
  type PageMessage,
  PageMessageReader,
} from "../../pager/page-messages.ts";

export class PagerConnection implements Disposable {
  readonly #socket: Socket;
  readonly #reader = new PageMessageReader();
  readonly #lacking: PageMessage[] = [];
  #isTold = false;
  #awaited: PageMessage[] = [];
  #failure: GodwitError | undefined;
  #news = Promise.withResolvers<void>();

  private constructor(socket: Socket) {
    this.#socket = socket;
    socket.on("data", (piece: Buffer) => this.#hear(piece));
    socket.on("error", () => undefined); // "close" comes next
    socket.once("close", () => {
      this.#failure = new GodwitError("unavailable", "the container's pager has closed its connection");
      this.#tell();
    });
  }

  static async open(imagesDir: string, signal: AbortSignal): Promise<PagerConnection> {
    // The path of the folder may be too long for the address of a socket, so it is reached through its descriptor.
    using opened = new DisposableStack();
    const folder = opened.adopt(openSync(imagesDir, "r"), closeSync);
    const socket = connect(`/proc/self/fd/${folder}/${PAGES_SOCKET}`);
    try {
      await once(socket, "connect", { signal });
    } catch (error) {
      socket.destroy();
      throw error;
    }
    return new PagerConnection(socket);
  }

  /** The pages that the pager lacked when this connection was opened. */
  async lacking(): Promise<readonly PageMessage[]> {
    while (!this.#isTold) await this.#more();
    return this.#lacking;
  }

  /** Resolves as soon as a process waits for pages that were not reported before. */
  async awaited(): Promise<readonly PageMessage[]> {
    while (this.#awaited.length === 0) await this.#more();
    return this.#awaited.splice(0);
  }

  /** Tells the pager that these pages have arrived. */
  arrived(word: PageMessage): void {
    this.#socket.write(encodePageMessages([word]));
  }

  #hear(piece: Uint8Array): void {
    for (const word of this.#reader.read(piece)) {
      if (word.pages === 0) this.#isTold = true;
      else (this.#isTold ? this.#awaited : this.#lacking).push(word);
    }
    this.#tell();
  }

  async #more(): Promise<void> {
    if (this.#failure !== undefined) throw this.#failure;
    await this.#news.promise;
  }

  #tell(): void {
    this.#news.resolve();
    this.#news = Promise.withResolvers();
  }

  /** The pager closes the socket when it has read everything. If it missed an arrival, it would wait for that page for ever. */
  [Symbol.dispose](): void {
    this.#socket.end().unref();
  }
}
