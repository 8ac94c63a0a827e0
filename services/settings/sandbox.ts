/** A container's sandbox: its privileges, mounts and kernel settings. The flags have Docker's names. */

import { GodwitError } from "../../shared/error.ts";
import { Sandbox, type Sysctl, type Tmpfs, type Ulimit } from "../../proto/gen/godwit/v1/spec.ts";
import { parseBytes } from "../text/quantity.ts";
import {
  bareFlag,
  flag,
  flagsOf,
  fromKeys,
  keyNamesOf,
  optionalToggle,
  toggle,
  toKeys,
  type Field,
  type GivenFlags,
  type Table,
} from "./field.ts";
import { listKey } from "./keys.ts";
import { compact, type Fields, sizeText } from "./plain.ts";

const wrong = (what: string, text: string, form: string): GodwitError =>
  new GodwitError("invalid", `invalid ${what} ${JSON.stringify(text)}; use ${form}`);

const parseCapability = (text: string): string => text.toUpperCase().replace(/^CAP_/, "");

const UNLIMITED = "unlimited";
const parseUlimit = (text: string): Ulimit => {
  const [, name, soft, hard = soft] =
    /^([a-z]+)=(\d{1,15}|-1|unlimited)(?::(\d{1,15}|-1|unlimited))?$/.exec(text) ?? [];
  if (name === undefined)
    throw wrong("ulimit", text, "NAME=SOFT[:HARD], such as nofile=1024:4096 or core=unlimited");
  const limit = (word: string | undefined): number | undefined =>
    Number(word) >= 0 ? Number(word) : undefined;
  return { name, soft: limit(soft), hard: limit(hard) };
};
const ulimitText = ({ hard, name, soft }: Ulimit): string =>
  `${name}=${soft ?? UNLIMITED}${hard === soft ? "" : `:${hard ?? UNLIMITED}`}`;

const parseSysctl = (text: string): Sysctl => {
  const [, name, value = ""] = /^([^=]+)=(.+)$/.exec(text) ?? [];
  if (name === undefined) throw wrong("sysctl", text, "NAME=VALUE, such as net.core.somaxconn=1024");
  return { name, value };
};

/** Returns what an option of mount(8) says of a tmpfs; undefined if Godwit does not have it. */
export function tmpfsOption(option: string): Partial<Tmpfs> | undefined {
  if (/^(|rw|exec|nosuid|nodev|(no|rel)atime|mode=0?1777|[ug]id=0)$/.test(option)) return {};
  const [, size, mode, owner, id] =
    /^(?:(?:size=)?(\d[\w.]*)|mode=0?([0-7]{1,4})|([ug]id)=(\d{1,9}))$/.exec(option) ?? [];
  if (size !== undefined) return { sizeBytes: parseBytes(size) };
  if (mode !== undefined) return { mode: Number.parseInt(mode, 8) };
  if (owner !== undefined) return { [owner]: Number(id) };
  return option === "noexec" ? { noExec: true } : undefined;
}

const parseTmpfs = (text: string): Tmpfs => {
  const [, path, given] = /^([^:]+?)\/?(?::(.+))?$/.exec(text) ?? [];
  const options = given?.split(",").map(tmpfsOption) ?? [];
  if (path === undefined || options.includes(undefined))
    throw wrong(
      "tmpfs",
      text,
      "PATH[:SIZE], such as /tmp:64m, or with options /tmp:64m,mode=770,uid=33,gid=33,noexec",
    );
  return Object.assign({ path, sizeBytes: 0 }, ...options) as Tmpfs;
};
function tmpfsText({ gid, mode, noExec, path, sizeBytes, uid }: Tmpfs): string {
  const named = Object.entries({ mode: mode?.toString(8), uid, gid }).map(
    ([name, value]) => value !== undefined && `${name}=${value}`,
  );
  const options = [sizeBytes > 0 && sizeText(sizeBytes), ...named, noExec && "noexec"].filter(Boolean);
  return options.length === 0 ? path : `${path}:${options.join()}`;
}

/** Docker also takes NAME:ADDRESS, and brackets around an address. */
export const parseExtraHost = (text: string): string => text.replace(/^([^:=]*)[:=]\[?(.*?)\]?$/, "$1=$2");

type SecurityOption = keyof Pick<Sandbox, "noNewPrivileges" | "seccompUnconfined">;

const parseSecurityOption = (text: string): SecurityOption => {
  if (/^no-new-privileges([:=]true)?$/.test(text)) return "noNewPrivileges";
  if (/^seccomp[:=]unconfined$/.test(text)) return "seccompUnconfined";
  throw wrong("security option", text, "no-new-privileges or seccomp=unconfined");
};

const SECURITY_OPTIONS = flag<SecurityOption[]>(
  "--security-opt <option>",
  "no-new-privileges: setuid programs and file capabilities have no effect; seccomp=unconfined: no filter of system calls; can be repeated",
  (text, before = []) => [...before, parseSecurityOption(text)],
);
const hasSecurityOption = (name: SecurityOption) => (given: GivenFlags) =>
  SECURITY_OPTIONS.value(given)?.includes(name) || undefined;

const list = <T>(
  [name, expected]: readonly [string, string],
  [flags, help]: readonly [string, string],
  parse: (text: string) => T,
  textOf: (item: T) => string,
): Field<T[]> => {
  const add = (text: string, before: readonly T[] = []): T[] => [...before, parse(text)];
  return {
    flag: flag<T[]>(flags, `${help}; can be repeated`, add),
    key: listKey(name, expected, add, textOf),
    absent: [],
  };
};

const SANDBOX: Table<Omit<Sandbox, "idSlot">> = {
  system: toggle(
    "system",
    bareFlag(
      "--system",
      "boot it as a whole server, with its own init and a root user who has no rights on the host (default if its command is an init)",
      true,
    ),
  ),
  isolated: optionalToggle(
    "isolated",
    bareFlag(
      "--isolated",
      "give it user ids that no other container of its host has; its root has no rights on the host",
      true,
    ),
  ),
  init: toggle(
    "init",
    bareFlag("--init", "run its command below a small init that forwards signals and reaps orphans", true),
  ),
  tty: optionalToggle("tty", bareFlag("-t, --tty", "give its command a terminal", true)),
  interactive: optionalToggle(
    "interactive",
    bareFlag("-i, --interactive", "keep its command's input open, and pass this command's input to it", true),
  ),
  // `run` sets this.
  attached: { flag: undefined, key: undefined, absent: undefined },
  readOnly: toggle("readOnly", bareFlag("--read-only", "mount its root file system read-only", true)),
  tmpfs: list(
    ["tmpfs", "a path such as /tmp or /tmp:64m"],
    [
      "--tmpfs <path[:size]>",
      "mount a file system in memory, which moves with it; after the size: ,mode=770,uid=N,gid=N,noexec",
    ],
    parseTmpfs,
    tmpfsText,
  ),
  lxcfs: toggle(
    "lxcfs",
    bareFlag(
      "--lxcfs",
      "let 'free' and 'top' show its own memory (default for system containers if all nodes have lxcfs)",
      true,
    ),
  ),
  nameServers: list(
    ["dns", "an IPv4 address"],
    ["--dns <address>", "a name server for its /etc/resolv.conf"],
    String,
    String,
  ),
  extraHosts: list(
    ["extraHosts", "NAME=ADDRESS"],
    ["--add-host <name=address>", "add a line to its /etc/hosts"],
    parseExtraHost,
    String,
  ),
  groupAdd: list(
    ["groupAdd", "a group"],
    ["--group-add <group>", "give its processes a further group"],
    String,
    String,
  ),
  devices: list(
    ["devices", "/dev/net/tun or /dev/fuse"],
    ["--device <path>", "give it /dev/net/tun or /dev/fuse; it cannot move live while one is open"],
    String,
    String,
  ),
  capAdd: list(
    ["capAdd", "a capability such as IPC_LOCK"],
    ["--cap-add <capability>", "add a capability, such as IPC_LOCK"],
    parseCapability,
    String,
  ),
  capDrop: list(
    ["capDrop", "a capability, or ALL"],
    ["--cap-drop <capability>", "drop a capability, or ALL"],
    parseCapability,
    String,
  ),
  noNewPrivileges: toggle("noNewPrivileges", {
    options: SECURITY_OPTIONS.options,
    value: hasSecurityOption("noNewPrivileges"),
  }),
  seccompUnconfined: optionalToggle("seccompUnconfined", {
    options: SECURITY_OPTIONS.options,
    value: hasSecurityOption("seccompUnconfined"),
  }),
  ulimits: list(
    ["ulimits", "a limit such as nofile=1024:4096"],
    ["--ulimit <name=soft[:hard]>", "set a resource limit of its processes"],
    parseUlimit,
    ulimitText,
  ),
  sysctls: list(
    ["sysctls", "a setting such as net.core.somaxconn=1024"],
    ["--sysctl <name=value>", "set a kernel parameter of its network or IPC namespace"],
    parseSysctl,
    ({ name, value }) => `${name}=${value}`,
  ),
};

/** Returns the settings that differ from the defaults, as a file has them; undefined if there are none. */
export const sandboxFields = (given = Sandbox.create()): Fields | undefined =>
  compact(toKeys(SANDBOX, given));

/** A sandbox without any setting is not sent, so that clusters which know no sandboxes accept the container. */
const unlessDefault = (given: Sandbox): Sandbox | undefined =>
  sandboxFields(given) === undefined ? undefined : given;

export const sandbox: Field<Sandbox | undefined> = {
  flag: flagsOf(SANDBOX, unlessDefault),
  key: {
    names: keyNamesOf(SANDBOX),
    read: (map) => unlessDefault(fromKeys(SANDBOX, map)),
    write: (given) => sandboxFields(given) ?? {},
  },
  absent: undefined,
};
