/** Turns the API's answers into JSON. Many browsers get the same large answers, and each of those is converted once. */

import { hash } from "node:crypto";

import { GodwitService } from "../../proto/gen/godwit/v1/api.ts";

const MAX_KEPT_BYTES = 4 * 2 ** 20;

type SharedCall = "history" | "overview";

function withBase64(this: Record<string, unknown>, key: string, value: unknown): unknown {
  const original = this[key];
  return Buffer.isBuffer(original) ? original.toString("base64") : value;
}

export const jsonOf = (value: unknown): Buffer => Buffer.from(JSON.stringify(value, withBase64));

/** The cache key is a hash of the answer itself, so a browser never gets data that the API has not sent for it. */
export class AnswerTexts {
  readonly #texts = new Map<string, Buffer>();
  #bytes = 0;

  of(call: SharedCall, answer: Buffer): Buffer {
    const key = call + hash("sha256", answer, "base64");
    const known = this.#texts.get(key);
    if (known !== undefined) return known;
    // These answers have no bytes in them, so they need no replacer, which would be called for every field.
    const text = Buffer.from(JSON.stringify(GodwitService[call].responseDeserialize(answer)));
    this.#texts.set(key, text);
    this.#bytes += text.length;
    for (const [oldest, { length }] of this.#texts) {
      if (this.#bytes <= MAX_KEPT_BYTES) break;
      this.#texts.delete(oldest);
      this.#bytes -= length;
    }
    return text;
  }
}
