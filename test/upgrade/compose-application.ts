/** The next apply must leave a release's compose application alone, and bring later edits into its mounted folder. */

import { match, strictEqual } from "node:assert/strict";
import { mkdir, writeFile } from "node:fs/promises";

import { makeImages } from "../compose/images.ts";
import type { Command } from "./stored-data.ts";

const COMPOSE = `
services:
  wiki:
    image: store
    command: [sleep, "1000000"]
    stop_signal: SIGKILL
    volumes: [./state:/state, ./pages:/pages]
`;
const FILES = "/store/file /state /pages/start";

export async function deployCompose(godwit: Command, scratch: string): Promise<void> {
  await mkdir(`${scratch}/wiki/pages`, { recursive: true });
  await godwit("image", "import", "store", (await makeImages(scratch))["store"] ?? "");
  for (const [name, text] of Object.entries({
    "compose.yaml": COMPOSE,
    state: "local\n",
    "pages/start": "local\n",
  }))
    await writeFile(`${scratch}/wiki/${name}`, text);
  await godwit("apply", `${scratch}/wiki`);
  await godwit("exec", "wiki-1.wiki", "--", "sh", "-c", `echo written | tee -a ${FILES}`);
}

export async function checkCompose(godwit: Command, scratch: string): Promise<void> {
  match(await godwit("apply", `${scratch}/wiki`), /nothing to change/);
  await writeFile(`${scratch}/wiki/pages/new`, "added\n");
  await godwit("apply", `${scratch}/wiki`);
  const kept = await godwit("exec", "wiki.wiki", "--", "cat", ...FILES.split(" "), "/pages/new");
  strictEqual(kept, "of-the-image\nwritten\nlocal\nwritten\nlocal\nwritten\nadded\n");
}
