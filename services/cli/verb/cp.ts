/** `cp`: copies a file or a folder into a running container or out of it, through the container's own tar. */

import { lstatSync, statSync } from "node:fs";
import { basename, dirname, resolve } from "node:path";
import { text } from "node:stream/consumers";
import { GodwitError } from "../../../shared/error.ts";
import { ExecStart } from "../../../proto/gen/godwit/v1/api.ts";
import { type ApiClient, messagesOf } from "../../client/api-client.ts";
import { EXIT, ExitWith } from "../failure.ts";
import { tarOf } from "../../local/local-tar.ts";
import { remark } from "../../local/say.ts";
import { unpackCopy } from "../unpack-copy.ts";
import { sendInput } from "./exec.ts";
import { connectApi } from "../../local/connect.ts";

interface Remote {
  readonly nameOrId: string;
  readonly path: string;
}

const NOT_FOUND = 127;
const LONGEST_COMPLAINT = 500;

function remoteOf(word: string): Remote | undefined {
  const [, nameOrId, path = ""] = /^([a-z0-9-]+(?:\.[a-z0-9-]+)?):(.*)$/s.exec(word) ?? [];
  return nameOrId === undefined ? undefined : { nameOrId, path: resolve("/", path) };
}

/** Runs a command as root in the container, and yields its output. */
async function* runInside(
  api: ApiClient,
  { nameOrId }: Remote,
  command: string[],
  input?: AsyncIterable<Buffer>,
): AsyncGenerator<Buffer> {
  const call = api.stub.exec();
  const value = ExecStart.fromPartial({
    nameOrId,
    command,
    user: "0",
    workingDir: "/",
    stdin: input !== undefined,
  });
  call.write({ part: { $case: "start", value } });
  if (input !== undefined) void sendInput(call, input);
  let complaint = "";
  let exitCode: number | undefined;
  for await (const { part } of messagesOf(call)) {
    if (part?.$case === "stdout") yield part.value;
    else if (part?.$case === "stderr")
      complaint = (complaint + part.value.toString()).slice(0, LONGEST_COMPLAINT);
    else if (part?.$case === "exitCode") exitCode = part.value;
  }
  if (exitCode === NOT_FOUND) throw new ExitWith(EXIT.failed, `cp needs sh and tar in ${nameOrId}`);
  if (exitCode !== 0) throw new ExitWith(EXIT.failed, `the copy failed in ${nameOrId}: ${complaint}`);
}

async function copyIn(api: ApiClient, source: string, to: Remote): Promise<void> {
  if (lstatSync(source, { throwIfNoEntry: false }) === undefined)
    throw new GodwitError("not-found", `there is no file ${source}`);
  const isFolder =
    (await text(runInside(api, to, ["sh", "-c", '[ ! -d "$0" ] || echo yes', to.path]))) !== "";
  const target = isFolder ? resolve(to.path, basename(source)) : to.path;
  // The expression replaces the first part of each path, but not in the targets of symbolic links.
  const renaming = `--transform=s/^[^\\/]*/${basename(target).replace(/[\\&]/g, "\\$&")}/S`;
  const tar = tarOf(dirname(source), basename(source), ["--owner=0", "--group=0", renaming]);
  // Reading on after tar has ended lets a local failure at the very end cancel the call.
  await text(runInside(api, to, ["sh", "-c", 'tar -xf - -C "$0" && cat >/dev/null', dirname(target)], tar));
}

async function copyOut(api: ApiClient, from: Remote, destination: string): Promise<void> {
  const isFolder = statSync(destination, { throwIfNoEntry: false })?.isDirectory() === true;
  const tar = runInside(api, from, ["tar", "-cf", "-", "-C", dirname(from.path), "--", basename(from.path)]);
  const leftOut = await unpackCopy(tar, resolve(destination, isFolder ? basename(from.path) : ""));
  if (leftOut > 0) remark(`notice: left out ${leftOut} of its files, which are devices or pipes`);
}

export async function copy(
  source: string,
  destination: string,
  options: { readonly api?: string },
): Promise<void> {
  const [from, to] = [remoteOf(source), remoteOf(destination)];
  if ((from === undefined) === (to === undefined))
    throw new GodwitError(
      "invalid",
      "exactly one side must be CONTAINER:PATH; write ./ before a local name with a colon",
    );
  if ((from?.path ?? resolve(source)) === "/")
    throw new GodwitError("invalid", "cannot copy /; name a folder below it");
  using api = await connectApi(options.api);
  await api.findLeader();
  if (from !== undefined) await copyOut(api, from, destination);
  if (to !== undefined) await copyIn(api, resolve(source), to);
}
