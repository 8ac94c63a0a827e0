/** `secret` and `config`. Values never appear in arguments, where other users and the shell's history would see them. */

import { GodwitError } from "../../../shared/error.ts";
import { checkSecretName, kindOf, MAX_SECRET_BYTES } from "../../../proto/contract/secrets.ts";
import type { SecretInfo, SecretRef } from "../../../proto/gen/godwit/v1/secret.ts";
import { type Column, type OutputFormat, printJson, printList } from "../output.ts";
import { formatAge, formatBytes } from "../../../shared/text/quantity.ts";
import { inputName, readInput } from "../../local/read-input.ts";
import { harmless, remark, say } from "../../local/say.ts";
import { timeOrNull } from "../../text/words.ts";
import { connectApi } from "../../local/connect.ts";

interface Options {
  readonly api?: string;
  readonly output: OutputFormat;
}

const row = ({ secret, setAtMs, sizeBytes, version }: SecretInfo) => ({
  name: secret?.name,
  project: secret?.project,
  ...{ sizeBytes, version, setAt: timeOrNull(setAtMs) },
});

const COLUMNS: Column<SecretInfo>[] = [
  { title: "NAME", cell: ({ secret }) => secret?.name ?? "" },
  { title: "PROJECT", cell: ({ secret }) => secret?.project ?? "" },
  { title: "SIZE", cell: ({ sizeBytes }) => formatBytes(sizeBytes), right: true },
  { title: "VERSION", cell: ({ version }) => String(version), right: true },
  { title: "AGE", cell: ({ setAtMs }) => formatAge(Date.now() - setAtMs), right: true },
];

export async function setSecret(secret: SecretRef, file: string, options: Options): Promise<void> {
  checkSecretName(secret);
  if (file === "-" && process.stdin.isTTY) remark("Type the value, and end it with Ctrl-D.");
  const value = await readInput(file, MAX_SECRET_BYTES);
  // A failed command before the pipe must not wipe a password.
  if (value.length === 0 && !secret.config) throw new GodwitError("invalid", `${inputName(file)} is empty`);
  using api = await connectApi(options.api);
  const info = await api.call("setSecret", { secret, value });
  if (options.output === "json") printJson(row(info));
  else if (info.unchanged === true) say(`${kindOf(secret)} ${secret.name} has this value already`);
  else if (info.version === 1) say(`${kindOf(secret)} ${secret.name} created in ${info.secret?.project}`);
  else
    say(
      `${kindOf(secret)} ${secret.name} is at version ${info.version}; containers get it at their next start, services with 'godwit apply' or 'godwit service restart'`,
    );
}

export async function listSecrets(config: boolean, options: Options): Promise<void> {
  using api = await connectApi(options.api);
  await printList(options.output, (await api.call("listSecrets", { config })).secrets, COLUMNS, row);
}

export async function printConfig(ref: SecretRef, options: Pick<Options, "api">): Promise<void> {
  using api = await connectApi(options.api);
  const [, name, version] = /^(.+)@([0-9]{1,9})$/.exec(ref.name) ?? [];
  const { value } = await api.call(
    "readConfig",
    name === undefined ? ref : { ...ref, name, version: Number(version) },
  );
  process.stdout.write(process.stdout.isTTY ? harmless(value.toString()) : value);
}

export async function removeSecret(ref: SecretRef, options: Pick<Options, "api">): Promise<void> {
  using api = await connectApi(options.api);
  await api.call("removeSecret", ref);
  say(`${kindOf(ref)} ${ref.name} removed`);
}
