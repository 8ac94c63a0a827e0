/** Rate-limits each container's DNS queries, and limits its sockets. */

/** The host's packet filter also drops datagrams above this rate, before they cost the agent anything. */
export const QUESTIONS_PER_SECOND = 2_000;
const SOCKETS_EACH = 128;
const SOCKETS_IN_ALL = 2_048;

export class Rations {
  readonly #questions = new Map<string, number>();
  #second = 0;
  readonly #sockets = new Map<string, number>();
  #socketsInAll = 0;

  /** Counts a question, and returns whether it is to be answered. */
  ask(asker: string): boolean {
    const second = Math.floor(performance.now() / 1_000);
    if (second !== this.#second) this.#questions.clear();
    this.#second = second;
    const count = (this.#questions.get(asker) ?? 0) + 1;
    this.#questions.set(asker, count);
    return count <= QUESTIONS_PER_SECOND;
  }

  /** Counts a socket until the result is disposed of. Returns undefined when there are too many. */
  openSocket(asker: string): Disposable | undefined {
    if ((this.#sockets.get(asker) ?? 0) >= SOCKETS_EACH || this.#socketsInAll >= SOCKETS_IN_ALL)
      return undefined;
    this.#count(asker, 1);
    return { [Symbol.dispose]: () => this.#count(asker, -1) };
  }

  #count(asker: string, sign: 1 | -1): void {
    const count = (this.#sockets.get(asker) ?? 0) + sign;
    if (count === 0) this.#sockets.delete(asker);
    else this.#sockets.set(asker, count);
    this.#socketsInAll += sign;
  }
}
