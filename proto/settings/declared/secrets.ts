/** A container's secrets and configuration files. They are one list in the API, and two flags and keys for users. */

import { kindOf, secretFolder } from "../../contract/secrets.ts";
import { checkSecretMounts } from "../check/secrets.ts";
import type { SecretMount } from "../../gen/godwit/v1/spec.ts";
import { list, flat } from "../forms.ts";
import { invalid } from "../invalid.ts";
import { unlessEmpty } from "../plain.ts";
import { FIXED, type Form, type Settings, type Table } from "../setting.ts";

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
    else throw invalid(`invalid option ${JSON.stringify(option)}: use ${FORM}`);
  }
  return mount;
}

function listOfKind(config: boolean): Form<SecretMount[]> {
  const kind = kindOf({ config });
  const help = `give it a ${kind} of its project as ${secretFolder({ config })}/NAME, and at the path; options: mode=0440,uid=N,gid=N,ro=true`;
  const parse = (text: string): SecretMount => parseMount(text, config);
  const flags = `--${kind} <name[:path][:options]>`;
  return list([`${kind}s`, `a list of ${FORM}`], flags, help, parse, secretText);
}

type Kinds = Record<"secrets" | "configs", SecretMount[]>;
const KINDS: Table<Kinds> = { secrets: listOfKind(false), configs: listOfKind(true) };

const joined = ({ configs = [], secrets = [] }: Partial<Kinds>): SecretMount[] => [...secrets, ...configs];
export const byKind = (mounts: readonly SecretMount[]): Kinds => ({
  secrets: mounts.filter(({ config }) => !config),
  configs: mounts.filter(({ config }) => config),
});

const textsOf = (mounts: readonly SecretMount[], kind: keyof Kinds): string[] =>
  byKind(mounts)[kind].map(secretText);

export const secrets: Settings["secrets"] = {
  ...flat(KINDS, joined, byKind),
  change: FIXED,
  check: (_, spec) => checkSecretMounts(spec),
  json: (mounts) => ({ secrets: textsOf(mounts, "secrets"), configs: textsOf(mounts, "configs") }),
  rows: (mounts) => ({
    Secrets: unlessEmpty(textsOf(mounts, "secrets").join(" ")),
    Configs: unlessEmpty(textsOf(mounts, "configs").join(" ")),
  }),
};
