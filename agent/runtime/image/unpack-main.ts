/**
 * Unpacks one image layer: `unpack-main.ts FOLDER DIFF_ID`, with the compressed tar on standard input.
 *
 * It is a separate process because images of any size and any number of files are unpacked beside running
 * containers. Its only output is one line of JSON (UnpackAnswer). If the agent dies, the input ends early,
 * and what was unpacked has a wrong digest.
 */

import { openSync } from "node:fs";

import { GodwitError } from "../../../shared/error.ts";
import { syncFileSystem } from "../../native/files.ts";
import { decompress } from "./decompress.ts";
import { unpackLayer } from "./unpack.ts";
import type { UnpackAnswer } from "./unpacker.ts";

const [folder = "", diffId = ""] = process.argv.slice(2);
let answer: UnpackAnswer;
try {
  const tar = decompress(process.stdin as AsyncIterable<Uint8Array>);
  const { entries, bytes } = await unpackLayer(folder, tar, diffId, new AbortController().signal);
  // The layer counts as complete from now on, and must survive a power cut.
  await syncFileSystem(openSync(folder, "r"));
  answer = { entries, bytes };
} catch (error) {
  const { code, message } = GodwitError.from(error);
  answer = { code, message };
}
process.stdout.write(`${JSON.stringify(answer)}\n`, () => process.exit());
