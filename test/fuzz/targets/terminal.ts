/** Fuzzes texts of containers, agents and other users that are shown on a terminal. */

import { oneLine as messageLine } from "../../../services/api/status.ts";
import { TerminalModes } from "../../../services/cli/terminal-modes.ts";
import { jsonText } from "../../../services/cli/output.ts";
import { harmless, oneLine } from "../../../services/local/say.ts";
import { holds, sameText, type Target } from "../target.ts";

/** Characters that a terminal, or a reader of its lines, would treat as more than text. */
// oxlint-disable-next-line no-control-regex
const COMMANDS = /[\u0000-\u0008\u000b-\u001f\u007f-\u009f\u200e\u200f\u202a-\u202e\u2066-\u2069\u061c]/u;

export const target: Target = {
  check: (input) => {
    const text = input.toString("utf8");
    holds(!COMMANDS.test(harmless(text)), "what is said holds no commands");
    holds(!/[\n\t]/.test(oneLine(text)), "a line is one");
    const json = jsonText({ text });
    holds(!COMMANDS.test(json), "a document holds no commands");
    sameText(JSON.parse(json), { text }, "a document says what it says");
    // The text may contain halves of characters, as after truncation.
    const status = encodeURI(messageLine(input.toString("utf16le")));
    holds(status.length < 8_192, "an error fits the status of a call");
    const modes = new TerminalModes();
    for (let at = 0; at < input.byteLength; at += 11) modes.take(input.subarray(at, at + 11));
    holds(modes.undo().length < 1_000, "what is undone has an end");
  },
  seeds: () =>
    ["\u001b[31mred\u001b[0m \u001b[?1049h\u001b[?25l\u001b=", "\u009b2J \u202etext", "plain\ttext\n"].map(
      (text) => Buffer.from(text),
    ),
};
