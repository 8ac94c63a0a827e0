/** Messages between the agent and the thread that writes the page cache. */

/**
 * A stream cipher that can decrypt any part of the file. Each page is written only once, so no part of the
 * key stream is used twice.
 */
export const CACHE_CIPHER = "aes-256-ctr";
export const CACHE_KEY_BYTES = 32;

export interface CacheWriterSetup {
  readonly path: string;
  readonly key: Uint8Array;
}

/** `slab` belongs to the thread until the answer "recorded" returns it. */
export type ToCacheWriter =
  { readonly kind: "record"; readonly slab: ArrayBuffer; readonly pages: number } | { readonly kind: "end" };

export type FromCacheWriter =
  | { readonly kind: "recorded"; readonly slab: ArrayBuffer; readonly pages: number; readonly ms: number }
  | { readonly kind: "failed"; readonly reason: string };
