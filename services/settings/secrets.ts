/** A container's secrets and configuration files. They are one list in the API, and two flags and keys for users. */

import { GodwitError } from "../../shared/error.ts";
import { kindOf, secretFolder } from "../../proto/contract/secrets.ts";
import type { SecretMount } from "../../proto/gen/godwit/v1/spec.ts";
import { type Field, flag, flagsOf, fromKeys, keyNamesOf, type Table, toKeys } from "./field.ts";
import { listKey } from "./keys.ts";

const FORM = "NAME[:PATH][:mode=0440,uid=1000,gid=1000]";

export function secretText({ gid, mode, name, path, readOnly, uid }: SecretMount): string {
  const options = Object.entries({ mode: mode?.toString(8).padStart(4, "0"), uid, gid }).flatMap(
    ([key, value]) => (value === undefined ? [] : `${key}=${value}`),
  );
  if (readOnly === true) options.push("ro=true");
  return [name, path, options.join(",")].filter((part) => part !== "").join(":");
}

export function parseMount(text: string, config: boolean): SecretMount {
  const [name = "", ...rest] = text.split(":");
  const options = rest.at(-1)?.includes("=") === true ? (rest.pop() ?? "").split(",") : [];
  const mount: SecretMount = { name, config, path: rest.join(":") };
  for (const option of options) {
    const [, mode, owner, id] = /^(?:mode=0?([0-7]{1,3})|(uid|gid)=([0-9]{1,9}))$/.exec(option) ?? [];
    if (option === "ro=true") mount.readOnly = true;
    else if (mode !== undefined) mount.mode = parseInt(mode, 8);
    else if (owner === "uid" || owner === "gid") mount[owner] = Number(id);
    else throw new GodwitError("invalid", `invalid option ${JSON.stringify(option)}: use ${FORM}`);
  }
  return mount;
}

function listOfKind(config: boolean): Field<SecretMount[]> {
  const add = (text: string, before: readonly SecretMount[] = []): SecretMount[] => [
    ...before,
    parseMount(text, config),
  ];
  const kind = kindOf({ config });
  const help = `give it a ${kind} of its project as ${secretFolder({ config })}/NAME, and at the path; options: mode=0440,uid=N,gid=N,ro=true; can be repeated`;
  return {
    flag: flag<SecretMount[]>(`--${kind} <name[:path][:options]>`, help, add),
    key: listKey(`${kind}s`, `a list of ${FORM}`, add, secretText),
    absent: [],
  };
}

type Kinds = Record<"secrets" | "configs", SecretMount[]>;
const KINDS: Table<Kinds> = { secrets: listOfKind(false), configs: listOfKind(true) };

const joined = ({ configs, secrets }: Kinds): SecretMount[] => [...secrets, ...configs];
export const byKind = (mounts: readonly SecretMount[]): Kinds => ({
  secrets: mounts.filter(({ config }) => !config),
  configs: mounts.filter(({ config }) => config),
});

export const secrets: Field<SecretMount[]> = {
  flag: flagsOf(KINDS, joined),
  key: {
    names: keyNamesOf(KINDS),
    read: (map) => joined(fromKeys(KINDS, map)),
    write: (mounts) => toKeys(KINDS, byKind(mounts)),
  },
  absent: [],
};
