/** Collects errors and remarks about compose files, and limits their expanded size. Pure. */

import type { Origin } from "../../yaml/source.ts";
import { findingAt, placeOf } from "../findings.ts";
import type { Finding, Place } from "../model.ts";
import { WAIVE_ALL } from "./options.ts";

/** Anchors, `extends`, variables and other files may not add up to more than this. */
const MAX_EXPANDED_BYTES = 16 * 2 ** 20;
/** Each value counts as this many bytes besides its text. */
export const BYTES_OF_A_VALUE = 128;
const MAX_FINDINGS = 2_000;

/** Thrown to abort the reading. The reason is already in the report's `mistakes`. */
export class TooLarge extends Error {
  override readonly name = "TooLarge";
}

export class Report {
  readonly mistakes: Finding[] = [];
  readonly remarks: Finding[] = [];
  /** If one file is invalid YAML, no application is built from the others, because the resulting errors would mislead. */
  hasInvalidYaml = false;
  readonly #waived: readonly string[];
  readonly #said = new Set<string>();
  #bytes = 0;

  constructor(waived: readonly string[]) {
    this.#waived = waived;
  }

  mistake(origin: Origin, message: string): undefined {
    this.#add(this.mistakes, findingAt(origin, message));
  }

  /** Reports a mistake without showing its line, which may hold a password. */
  mistakeAt(place: Place, message: string): undefined {
    this.#add(this.mistakes, { place, message });
  }

  remark(place: Place, message: string): undefined {
    this.#add(this.remarks, { place, message });
  }

  /**
   * Reports a setting that Godwit does not support. It is an error unless the user has waived the key.
   * @param key A key such as "deploy.mode", which "deploy" waives too.
   * @param instead Says what happens if the key is waived.
   */
  loss(origin: Origin, key: string, message: string, instead: string): undefined {
    if (this.waives(key)) this.remark(placeOf(origin), `${message}; ${instead}`);
    else this.mistake(origin, `${message}; with --waive ${key}, ${instead}`);
  }

  waives(key: string): boolean {
    return this.#waived.some((one) => one === WAIVE_ALL || `${key}.`.startsWith(`${one}.`));
  }

  /** @throws TooLarge */
  spend(place: Place, bytes: number): void {
    this.#bytes += bytes;
    if (this.#bytes <= MAX_EXPANDED_BYTES) return;
    const size = `${MAX_EXPANDED_BYTES / 2 ** 20} MiB`;
    this.stop(place, `anchors, extends, variables and other files add up to more than ${size}`);
  }

  /** @throws TooLarge always */
  stop(place: Place, message: string): never {
    this.mistakes.push({ place, message });
    throw new TooLarge(message);
  }

  #add(list: Finding[], finding: Finding): void {
    const { message, place } = finding;
    this.spend(place, BYTES_OF_A_VALUE);
    const key = `${place.file}:${place.line}:${message}`;
    if (this.#said.has(key)) return;
    if (this.#said.add(key).size > MAX_FINDINGS)
      this.stop(place, `more than ${MAX_FINDINGS} mistakes and remarks`);
    list.push(finding);
  }
}
