/** Stands for agent/runtime/network/sleeper-link.ts: it knows only whether a packet has come. */

import type { Machine } from "../machine.ts";

export class SimSleeperLink {
  isCalled = false;
  /** A simulated link ends with its agent. */
  readonly isPluggedIn = false;
  readonly #machine: Machine;
  readonly #id: string;
  #onCall = (): void => undefined;

  constructor(machine: Machine, id: string) {
    this.#machine = machine;
    this.#id = id;
  }

  get isListening(): boolean {
    return this.#machine.links.get(this.#id) === this;
  }
  listen(onCall: () => void): void {
    this.#onCall = onCall;
    this.#machine.links.set(this.#id, this);
  }
  receive(): void {
    if (!this.isListening || this.isCalled) return;
    this.isCalled = true;
    this.#onCall();
  }
  /** A packet that has come stays held. */
  stopListening(): void {
    if (this.isListening) this.#machine.links.delete(this.#id);
  }
  forget(): void {
    this.stopListening();
    this.isCalled = false;
  }
}
