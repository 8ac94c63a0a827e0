/** Passes on results in the order in which their work was begun, although threads finish it in any order. */
export class InOrder {
  /** Each step is undefined until its result is there. */
  readonly #steps: { run: (() => void) | undefined }[] = [];
  readonly #failed: (error: unknown) => void;

  /** @param failed is called when work or a step fails; no later result may be used then */
  constructor(failed: (error: unknown) => void) {
    this.#failed = failed;
  }

  /** Number of results that have not been passed on. */
  get length(): number {
    return this.#steps.length;
  }

  /** Calls `use` at once if the result is ready and no earlier one is pending. */
  add<T>(result: T | Promise<T>, use: (result: T) => void): void {
    const step: { run: (() => void) | undefined } = { run: undefined };
    this.#steps.push(step);
    const arrived = (value: T): void => {
      step.run = () => use(value);
      for (let run = this.#steps[0]?.run; run !== undefined; run = this.#steps[0]?.run) {
        this.#steps.shift();
        run();
      }
    };
    if (result instanceof Promise) result.then(arrived).catch(this.#failed);
    else arrived(result);
  }
}
