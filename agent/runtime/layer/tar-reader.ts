/** Reads tar streams whose names and attributes need not be UTF-8. */

import { extract as makeExtract, type Extract } from "tar-stream";

import { GodwitError } from "../../../shared/error.ts";
import { settleSize } from "../../../shared/tar/tar-size.ts";
import { decodePax, type PaxRecords } from "../../../shared/tar/pax.ts";

/**
 * A header as tar-stream decodes it. Strings are byte strings (see paths.ts). Values of PAX records are
 * already applied.
 */
export interface TarHeader {
  readonly name: string;
  readonly size: number;
  readonly mode: number;
  readonly mtime: Date;
  /** null for a type that tar-stream does not know. */
  readonly type: string | null;
  readonly linkname: string | null;
  readonly uid: number;
  readonly gid: number;
  readonly devmajor: number;
  readonly devminor: number;
  readonly pax: PaxRecords | null;
}

export interface TarEntry {
  readonly header: TarHeader;
  /** Consume it before requesting the next member: what is left of it is skipped. */
  readonly body: AsyncIterable<Uint8Array>;
}

/** The part of tar-stream's Extract that decodes PAX and GNU headers. It gets the whole body of such a header. */
interface ExtractInternals {
  _header: TarHeader;
  _pax: PaxRecords | null;
  _paxGlobal: PaxRecords | null;
  _decodeLongHeader(body: Uint8Array): void;
}
const BaseExtract = makeExtract().constructor as unknown as new (options: {
  filenameEncoding: "latin1";
}) => Extract & ExtractInternals;

/**
 * tar-stream decodes PAX records as UTF-8, which destroys binary attributes (security.capability) and names
 * that are not UTF-8. This override of an internal method, which a test watches, keeps them as byte strings.
 * For plain headers, `filenameEncoding` does the same.
 */
class ByteExtract extends BaseExtract {
  override _decodeLongHeader(body: Uint8Array): void {
    if (this._header.type === "pax-header") {
      const own = decodePax(body);
      this._pax = this._paxGlobal === null ? own : Object.assign(Object.create(null), this._paxGlobal, own);
    } else if (this._header.type === "pax-global-header") {
      this._paxGlobal = decodePax(body);
    } else super._decodeLongHeader(body);
  }
}

/**
 * Yields the members of a tar stream. Errors of the source are passed on.
 * @throws GodwitError `corrupt` when the source is not a tar stream or is cut short
 */
export async function* readTar(
  source: AsyncIterable<Uint8Array>,
  signal: AbortSignal,
): AsyncGenerator<TarEntry, void, undefined> {
  const extract = new ByteExtract({ filenameEncoding: "latin1" });
  let sourceError: { readonly error: unknown } | undefined;
  /**
   * Returns the error to throw. tar-stream reports one failure in several forms, depending on who waits when
   * it happens.
   */
  const translate = (error: unknown): unknown => {
    if (sourceError !== undefined) return sourceError.error;
    if (error instanceof GodwitError) return error;
    const reason =
      error instanceof Error && !/destroyed|close/i.test(error.message) ? `: ${error.message}` : "";
    return new GodwitError("corrupt", `the tar stream is damaged or cut short${reason}`, { cause: error });
  };
  async function* bodyOf(entry: AsyncIterable<unknown>): AsyncGenerator<Uint8Array, void, undefined> {
    try {
      for await (const piece of entry) yield piece as Uint8Array;
    } catch (error) {
      throw translate(error);
    }
  }
  void feed(source, extract, signal).catch((error: unknown) => {
    sourceError = { error };
    extract.destroy(GodwitError.from(error));
  });
  try {
    for await (const entry of extract) {
      settleSize(entry.header);
      yield { header: entry.header as unknown as TarHeader, body: bodyOf(entry) };
      for await (const skipped of entry) void skipped;
    }
  } catch (error) {
    throw translate(error);
  } finally {
    extract.destroy(null);
  }
  if (sourceError !== undefined) throw translate(undefined);
}

async function feed(source: AsyncIterable<Uint8Array>, extract: Extract, signal: AbortSignal): Promise<void> {
  for await (const piece of source) {
    signal.throwIfAborted();
    if (extract.destroyed) return;
    // tar-stream keeps slices of the piece. It need not be copied for that, because the source does not use
    // it again.
    if (!extract.write(piece)) await roomOrEnd(extract);
    if (extract.destroyed) return;
  }
  extract.end(null);
}

function roomOrEnd(extract: Extract): Promise<void> {
  return new Promise((resolve) => {
    const done = (): void => {
      extract.off("drain", done);
      extract.off("close", done);
      resolve();
    };
    extract.on("drain", done);
    extract.on("close", done);
  });
}
