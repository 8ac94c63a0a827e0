/** A container's sandbox: its privileges, mounts and kernel settings. The flags have Docker's names. */

import { malformed } from "../../../shared/error.ts";
import { sameValue } from "../../../shared/same-value.ts";
import { parseBytes } from "../../../shared/text/quantity.ts";
import { isIsolated, withIsolation } from "../../contract/isolation.ts";
import {
  type ContainerSpec,
  Sandbox,
  type Sysctl,
  type Tmpfs,
  type Ulimit,
} from "../../gen/godwit/v1/spec.ts";
import {
  checkCapabilities,
  checkDevices,
  checkExtraHosts,
  checkGroups,
  checkNameServers,
  checkOwnIds,
  checkSysctls,
  checkSystem,
  checkTmpfs,
  checkUlimits,
  checkUnconfined,
} from "../check/sandbox.ts";
import { bareFlag, converted, listFlag, oneOf } from "../flag.ts";
import { group, list, toggle, toggleKey, UNWRITTEN } from "../forms.ts";
import { invalid } from "../invalid.ts";
import { type Fields, sizeText, unlessEmpty } from "../plain.ts";
import { FIXED, type Form, type Members, type Settings } from "../setting.ts";
import { checkFields, hasNewField, sectionOf } from "../table.ts";

const parseCapability = (text: string): string => text.toUpperCase().replace(/^CAP_/, "");

const UNLIMITED = "unlimited";
const parseUlimit = (text: string): Ulimit => {
  const [, name, soft, hard = soft] =
    /^([a-z]+)=(\d{1,15}|-1|unlimited)(?::(\d{1,15}|-1|unlimited))?$/.exec(text) ?? [];
  if (name === undefined)
    throw malformed("ulimit", text, "NAME=SOFT[:HARD], such as nofile=1024:4096 or core=unlimited");
  const limit = (word: string | undefined): number | undefined =>
    Number(word) >= 0 ? Number(word) : undefined;
  return { name, soft: limit(soft), hard: limit(hard) };
};
const ulimitText = ({ hard, name, soft }: Ulimit): string =>
  `${name}=${soft ?? UNLIMITED}${hard === soft ? "" : `:${hard ?? UNLIMITED}`}`;

const parseSysctl = (text: string): Sysctl => {
  const [, name, value = ""] = /^([^=]+)=(.+)$/.exec(text) ?? [];
  if (name === undefined) throw malformed("sysctl", text, "NAME=VALUE, such as net.core.somaxconn=1024");
  return { name, value };
};

/** Parses one mount(8) option of a tmpfs; undefined if Godwit does not support it. */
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
    throw malformed(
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
  throw malformed("security option", text, "no-new-privileges or seccomp=unconfined");
};

const SECURITY_OPTIONS = listFlag(
  "--security-opt <option>",
  "no-new-privileges: setuid programs and file capabilities have no effect; seccomp=unconfined: no filter of system calls",
  parseSecurityOption,
);
const securityOption = (name: SecurityOption): Form<boolean> => ({
  flag: converted(SECURITY_OPTIONS, (given) => given.includes(name) || undefined),
  key: toggleKey(name),
});

const SANDBOX: Members<Sandbox> = {
  idSlot: {
    ...UNWRITTEN,
    check: () => {
      throw invalid("the cluster chooses a container's ids: leave out idSlot");
    },
  },
  system: {
    ...toggle(
      "--system",
      "boot it as a whole server, with its own init and a root user who has no rights on the host (default if its command is an init)",
    ),
  },
  isolated: {
    ...toggle(
      "--isolated",
      "give it user ids that no other container of its host has; its root has no rights on the host",
    ),
    meaning: "it has user ids that no other container of its host has",
  },
  init: {
    ...toggle("--init", "run its command below a small init that forwards signals and reaps orphans"),
  },
  tty: { ...toggle("-t, --tty", "give its command a terminal") },
  interactive: {
    ...toggle("-i, --interactive", "keep its command's input open, and pass this command's input to it"),
  },
  // `run` sets this.
  attached: { ...UNWRITTEN },
  readOnly: { ...toggle("--read-only", "mount its root file system read-only") },
  tmpfs: {
    ...list(
      ["tmpfs", "a path such as /tmp or /tmp:64m"],
      "--tmpfs <path[:size]>",
      "mount a file system in memory, which moves with it; after the size: ,mode=770,uid=N,gid=N,noexec",
      parseTmpfs,
      tmpfsText,
    ),
    check: checkTmpfs,
  },
  lxcfs: {
    ...toggle(
      "--lxcfs",
      "let 'free' and 'top' show its own memory (default for system containers if all nodes have lxcfs)",
    ),
  },
  nameServers: {
    ...list(["dns", "an IPv4 address"], "--dns <address>", "a name server for its /etc/resolv.conf", String),
    check: checkNameServers,
  },
  extraHosts: {
    ...list(
      ["extraHosts", "NAME=ADDRESS"],
      "--add-host <name=address>",
      "add a line to its /etc/hosts",
      parseExtraHost,
    ),
    check: checkExtraHosts,
  },
  groupAdd: {
    ...list(["groupAdd", "a group"], "--group-add <group>", "give its processes a further group", String),
    check: checkGroups,
  },
  devices: {
    ...list(
      ["devices", "/dev/net/tun or /dev/fuse"],
      "--device <path>",
      "give it /dev/net/tun or /dev/fuse; it cannot move live while one is open",
      String,
    ),
    check: checkDevices,
  },
  capAdd: {
    ...list(
      ["capAdd", "a capability such as IPC_LOCK"],
      "--cap-add <capability>",
      "add a capability, such as IPC_LOCK",
      parseCapability,
    ),
    check: checkCapabilities,
  },
  capDrop: {
    ...list(
      ["capDrop", "a capability, or ALL"],
      "--cap-drop <capability>",
      "drop a capability, or ALL",
      parseCapability,
    ),
  },
  noNewPrivileges: {
    ...securityOption("noNewPrivileges"),
    meaning: "setuid programs and file capabilities have no effect",
  },
  seccompUnconfined: {
    ...securityOption("seccompUnconfined"),
    meaning: "it has no filter of system calls; this needs the right `hosts`",
    check: (_, given) => checkUnconfined(given),
  },
  ulimits: {
    ...list(
      ["ulimits", "a limit such as nofile=1024:4096"],
      "--ulimit <name=soft[:hard]>",
      "set a resource limit of its processes",
      parseUlimit,
      ulimitText,
    ),
    check: checkUlimits,
  },
  sysctls: {
    ...list(
      ["sysctls", "a setting such as net.core.somaxconn=1024"],
      "--sysctl <name=value>",
      "set a kernel parameter of its network or IPC namespace",
      parseSysctl,
      ({ name, value }) => `${name}=${value}`,
    ),
    check: checkSysctls,
  },
};

/** Returns the settings that differ from the defaults, as a file has them; undefined if there are none. */
export const sandboxFields = (given?: Sandbox): Fields | undefined => sectionOf(SANDBOX, given);

/** @throws GodwitError `invalid` with what is wrong */
export function checkSandbox(spec: ContainerSpec, imageUser = ""): void {
  if (spec.sandbox === undefined) return;
  checkFields(SANDBOX, spec.sandbox);
  if (spec.sandbox.isolated) checkOwnIds(spec, spec.sandbox, imageUser);
  if (spec.sandbox.system) checkSystem(spec, spec.sandbox);
}

const ISOLATE = oneOf(
  bareFlag("--isolated", "give it user ids of its own and the seccomp filter; it keeps its files", true),
  bareFlag("--no-isolated", "end its isolation", false),
);

export const sandbox: Settings["sandbox"] = {
  ...group(SANDBOX, Sandbox),
  update: {
    options: ISOLATE.options,
    apply: (before, given) => {
      const isOn = ISOLATE.value(given);
      return isOn === undefined || isOn === isIsolated({ sandbox: before })
        ? before
        : withIsolation(before, isOn);
    },
  },
  isNew: (given) => hasNewField(SANDBOX, given, Sandbox.create()),
  change: {
    ...FIXED,
    restartParts: { isolated: isIsolated },
    isSame: (before, after) => {
      const isOn = isIsolated(after);
      return isIsolated(before) === isOn
        ? sameValue(before.sandbox, after.sandbox)
        : sameValue(withIsolation(before.sandbox, isOn), { ...after.sandbox, isolated: isOn || undefined });
    },
  },
  check: (_, spec) => checkSandbox(spec),
  json: (given) => ({ sandbox: given ? (sandboxFields(given) ?? {}) : null }),
  rows: (given) => {
    const texts = Object.entries(sandboxFields(given) ?? {}).map(([name, value]) =>
      Array.isArray(value) ? `${name} ${value.join(", ")}` : name,
    );
    return { Sandbox: unlessEmpty(texts.join("; ")) };
  },
};
