/** Makes a container's output safe for the terminal of whoever reads its log. Pure. */

import { harmless } from "../local/say.ts";

// oxlint-disable-next-line no-control-regex
const KEPT = /(\u001b\[[0-9;]{0,32}m|\r\n)/;

/**
 * Returns a filter for the pieces of one stream. Colours pass, and end with each piece. Every other control character
 * becomes a space, so that the output cannot rewrite earlier lines, set the title or fill the clipboard.
 */
export function terminalFilter(): (piece: Uint8Array) => string {
  const decoder = new TextDecoder();
  return (piece) => {
    const parts = decoder.decode(piece, { stream: true }).split(KEPT);
    const text = parts.map((part, at) => (at % 2 === 1 ? part : harmless(part))).join("");
    return text.includes("\u001b") ? `${text}\u001b[0m` : text;
  };
}
