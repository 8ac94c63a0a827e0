/** A container's secrets and configuration files. They are one list in the API, and two flags and keys for users. */

import { kindOf, secretFolder } from "../../../proto/contract/secrets.ts";
import type { SecretMount } from "../../../proto/gen/godwit/v1/spec.ts";
import { type Field, flag, flagsOf, fromKeys, keyNamesOf, type Table, toKeys } from "./field.ts";
import { listKey } from "./keys.ts";

export const secretText = ({ name, path }: SecretMount): string => (path === "" ? name : `${name}:${path}`);

function listOfKind(config: boolean): Field<SecretMount[]> {
  const add = (text: string, before: readonly SecretMount[] = []): SecretMount[] => {
    const [name = "", ...path] = text.split(":");
    return [...before, { name, config, path: path.join(":") }];
  };
  const kind = kindOf({ config });
  const help = `give it a ${kind} of its project as ${secretFolder({ config })}/NAME, and at the path; can be repeated`;
  return {
    flag: flag<SecretMount[]>(`--${kind} <name[:/path]>`, help, add),
    key: listKey(`${kind}s`, "a list of NAME or NAME:/PATH", add, secretText),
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
