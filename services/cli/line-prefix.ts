/** Cuts a stream into whole lines with a prefix, so that the lines of several streams do not mix. Pure. */

const NEWLINE = 10;
/** A longer line is broken, so that a container without line ends cannot fill the memory. */
const LONGEST_LINE_BYTES = 2 ** 20;

export interface LinePrefixer {
  /** Returns the lines that this piece completes. */
  take(piece: Buffer): Buffer;
  /** Returns the unfinished line, with a line end. */
  end(): Buffer;
}

export function linePrefixer(text: string): LinePrefixer {
  const prefix = Buffer.from(text);
  let rest: Buffer = Buffer.alloc(0);
  const end = (): Buffer => {
    const last = rest.length === 0 ? rest : Buffer.concat([prefix, rest, Buffer.of(NEWLINE)]);
    rest = Buffer.alloc(0);
    return last;
  };
  const take = (piece: Buffer): Buffer => {
    rest = Buffer.concat([rest, piece]);
    const parts: Buffer[] = [];
    for (let at = rest.indexOf(NEWLINE); at !== -1; at = rest.indexOf(NEWLINE)) {
      parts.push(prefix, rest.subarray(0, at + 1));
      rest = rest.subarray(at + 1);
    }
    if (rest.length > LONGEST_LINE_BYTES) parts.push(end());
    return Buffer.concat(parts);
  };
  return { take, end };
}
