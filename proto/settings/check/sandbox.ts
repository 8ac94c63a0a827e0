/** Checks a container's sandbox: its capabilities, mounts and kernel settings. */

import { isIpv4 } from "../../../shared/net/ipv4.ts";
import {
  ALL_CAPABILITIES,
  CAPABILITIES,
  CAPABILITIES_NEEDING_FILTER,
  hasRelay,
  OPTIONAL_DEVICES,
} from "../../contract/sandbox.ts";
import { SLOT_IDS } from "../../contract/isolation.ts";
import {
  type ContainerSpec,
  MigrationPolicy,
  type Sandbox,
  type Ulimit,
  type Sysctl,
  type Tmpfs,
} from "../../gen/godwit/v1/spec.ts";
import { invalid, quoted } from "../invalid.ts";

const MAX_ENTRIES = 64;
/** The highest user or group id in a system container. */
export const MAX_ID = 999_999_999;
/** Limits on priorities are left out: they would let a container take the CPU from its host. */
const ULIMITS =
  "as core cpu data fsize locks memlock msgqueue nofile nproc rss rttime sigpending stack".split(" ");
/** Kernel settings that belong to the container's own network and IPC namespaces. */
const OWN_SYSCTL =
  /^(net(\.[\w-]+)+|fs\.mqueue\.\w+|kernel\.(sem|msg(max|mnb|mni)|shm(all|max|mni|_rmid_forced)))$/;
/** These sysctls set a network namespace's share of kernel tables that all namespaces use. */
const SHARE_SYSCTL = /^net\.(ipv[46]\.neigh\.|ipv4\.tcp_max_tw_buckets$)/;
/** An absolute path without "." and "..", of characters that mean nothing to CRIU or to mount(2). */
const MOUNT_POINT = /^(\/(?!\.\.?(\/|$))[\w.@+-]+)+$/;
const LONGEST_TEXT = 255;

const nameOf = ({ name }: Sysctl | Ulimit): string => name;

export const checkList = (names: readonly string[], what: string): void => {
  if (names.length > MAX_ENTRIES) throw invalid(`more than ${MAX_ENTRIES} ${what} are given`);
  const twice = names.find((name, at) => names.indexOf(name) !== at);
  if (twice !== undefined) throw invalid(`${quoted(twice)} is given twice among the ${what}`);
};

export const checkCapabilities = (capAdd: string[], { capDrop }: Sandbox): void => {
  checkList([...capAdd, ...capDrop], "capabilities");
  for (const name of [...capAdd, ...capDrop.filter((one) => one !== ALL_CAPABILITIES)])
    if (!CAPABILITIES.includes(name))
      throw invalid(`unknown capability ${quoted(name)}: name each one, such as IPC_LOCK`);
};

export const checkUlimits = (ulimits: Ulimit[]): void => {
  checkList(ulimits.map(nameOf), "ulimits");
  for (const { hard = Infinity, name, soft = Infinity } of ulimits) {
    if (!ULIMITS.includes(name)) throw invalid(`unknown ulimit ${quoted(name)}: use ${ULIMITS.join(", ")}`);
    if (soft > hard) throw invalid(`the soft limit of ${name} is above its hard limit`);
  }
};

export const isPlainPath = (path: string): boolean => path.length <= LONGEST_TEXT && MOUNT_POINT.test(path);

export const checkMountPoint = (path: string, what: string, example: string): void => {
  if (!isPlainPath(path))
    throw invalid(
      `cannot mount ${what} at ${quoted(path)}: use an absolute path of letters, digits and . _ - + @, such as ${example}`,
    );
  if (/^\/(dev|proc|sys)(\/|$)/.test(path))
    throw invalid(`cannot mount ${what} at ${path}: /dev, /proc and /sys are mounted already`);
};

export const checkDevices = (devices: string[], { capAdd, system }: Sandbox): void => {
  checkList(devices, "devices");
  const known: readonly string[] = OPTIONAL_DEVICES.map(({ path }) => path);
  for (const path of devices)
    if (!known.includes(path))
      throw invalid(`a container cannot have the device ${quoted(path)}: use ${known.join(" or ")}`);
  if (devices.includes("/dev/fuse") && !(system && capAdd.includes("SYS_ADMIN")))
    throw invalid("/dev/fuse is of use only to a container that may mount: add --system --cap-add SYS_ADMIN");
};

export const checkUnconfined = ({ capAdd, isolated, seccompUnconfined, system }: Sandbox): void => {
  if (seccompUnconfined !== true) return;
  if (system) throw invalid("a system container needs its seccomp filter: leave out seccomp=unconfined");
  if (isolated) throw invalid("an isolated container needs its seccomp filter: leave out seccomp=unconfined");
  const name = capAdd.find((one) => CAPABILITIES_NEEDING_FILTER.includes(one));
  if (name !== undefined)
    throw invalid(
      `with ${name} and seccomp=unconfined, a container could take over its host: leave out one of them`,
    );
};

/** The C library ignores any further name servers. */
const MAX_NAME_SERVERS = 3;

export const checkNameServers = (nameServers: string[]): void => {
  if (nameServers.length > MAX_NAME_SERVERS) throw invalid(`use at most ${MAX_NAME_SERVERS} name servers`);
  const wrong = nameServers.find((address) => !isIpv4(address));
  if (wrong !== undefined) throw invalid(`the name server ${quoted(wrong)} is not an IPv4 address`);
};

export const checkExtraHosts = (extraHosts: string[]): void => {
  checkList(extraHosts, "extra hosts");
  for (const entry of extraHosts) {
    const [, address = ""] = /^[\w.-]{1,253}=([\da-f:.]{2,45})$/i.exec(entry) ?? [];
    if (!isIpv4(address) && !URL.canParse(`http://[${address}]`))
      throw invalid(`${quoted(entry)} is not a valid extra host: use NAME=ADDRESS, such as db=192.0.2.7`);
  }
};

export const checkGroups = (groupAdd: string[]): void => {
  checkList(groupAdd, "groups");
  const group = groupAdd.find((one) => !/^\w[\w.-]{0,31}$/.test(one));
  if (group !== undefined) throw invalid(`${quoted(group)} is not the name or the id of a group`);
};

/** Names of users and groups are looked up on the host, so only numbers can be checked here. */
export const checkOwnIds = (
  { secrets, user }: ContainerSpec,
  { groupAdd, tmpfs }: Sandbox,
  imageUser: string,
): void => {
  const check = (what: string, ids: readonly (number | string | undefined)[]): void => {
    const id = ids.find((one) => /^\d+$/.test(`${one}`) && Number(one) >= SLOT_IDS);
    if (id !== undefined)
      throw invalid(
        `an isolated container has the ids 0 to ${SLOT_IDS - 1}, so ${what} cannot have ${Number(id)}`,
      );
  };
  check(user === "" ? "its image's user" : "its user", (user || imageUser).split(":"));
  check("a further group", groupAdd);
  for (const { gid, uid } of tmpfs) check("the owner of a tmpfs", [uid, gid]);
  for (const { gid, uid } of secrets) check("the owner of a secret or config", [uid, gid]);
};

export const checkTmpfs = (tmpfs: Tmpfs[]): void => {
  const paths = tmpfs.map(({ path }) => path);
  checkList(paths, "tmpfs mounts");
  for (const { gid = 0, mode = 0, path, uid = 0 } of tmpfs) {
    checkMountPoint(path, "a tmpfs", "/tmp");
    if (mode > 0o7777 || Math.max(uid, gid) > MAX_ID)
      throw invalid(`the tmpfs at ${path} needs a mode of at most 7777, and ids of at most ${MAX_ID}`);
  }
};

export const checkSysctls = (sysctls: Sysctl[], sandbox: Sandbox): void => {
  checkList(sysctls.map(nameOf), "sysctls");
  for (const { name, value } of sysctls) {
    if (name.length > LONGEST_TEXT || !OWN_SYSCTL.test(name))
      throw invalid(
        `a container cannot set the sysctl ${quoted(name)}: use net.*, fs.mqueue.*, kernel.shm*, kernel.msg* or kernel.sem`,
      );
    if (sandbox.isolated === true && SHARE_SYSCTL.test(name))
      throw invalid(
        `with the sysctl ${name}, an isolated container could fill a table of its host: leave it out`,
      );
    if (value.length > LONGEST_TEXT || !/^[\t -~]+$/.test(value))
      throw invalid(`${quoted(value)} is not a valid value for the sysctl ${name}`);
  }
};

/** Refuses the settings that a system container cannot have. */
export const checkSystem = ({ migration, noCures, user }: ContainerSpec, sandbox: Sandbox): void => {
  const movesLive = migration !== MigrationPolicy.COLD && migration !== MigrationPolicy.NEVER;
  if (movesLive && noCures)
    throw invalid(
      "with --no-cures, a live move would make systemd lose track of its services: add --migration cold",
    );
  if (sandbox.init) throw invalid("a system container has an init of its own: leave out --init");
  if (hasRelay(sandbox))
    throw invalid(
      "nothing can attach to the init of a system container: run it with -d, and use 'godwit enter'",
    );
  if (user !== "") throw invalid("the init of a system container runs as root: leave out --user");
};
