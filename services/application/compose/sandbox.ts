/** Reads a service's privileges and kernel settings. Pure. */

import { ALL_CAPABILITIES, CAPABILITIES_NEEDING_FILTER } from "../../../proto/contract/sandbox.ts";
import { Sandbox, type Tmpfs, type Ulimit } from "../../../proto/gen/godwit/v1/spec.ts";
import { isIpv4 } from "../../../shared/net/ipv4.ts";
import { quoted } from "../../yaml/source.ts";
import type { Section, Value } from "./section.ts";
import { parseExtraHost, sandboxFields } from "../../../proto/settings/declared/sandbox.ts";

const TUNNELS = "/dev/net/tun";
const OF_A_HOST = "a container that moves cannot have a device of its host";

/** Returns what `read` makes of each entry, without repetitions. */
const each = (list: Value, read: (text: string, value: Value) => string | undefined): string[] => [
  ...new Set(list.items().flatMap((value) => value.parsed((text) => read(text, value)) ?? [])),
];

const capabilityOf = (text: string): string => text.toUpperCase().replace(/^CAP_/, "");

function ulimitOf([name, value]: readonly [string, Value]): Ulimit | undefined {
  if (name === "nice" || name === "rtprio")
    return value.lose(`${name} would let a container take the CPU from its host`);
  const limit = (one: Value): number | undefined => {
    const text = one.text() ?? one.required();
    if (!/^(-1|\d+|)$/.test(text)) one.mistake(`expected a number or -1 for ${name}, found ${quoted(text)}`);
    return /^\d{1,15}$/.test(text) ? Number(text) : undefined;
  };
  const [soft, hard] = ["soft", "hard"].map((key) =>
    limit(value.tree?.kind === "map" ? value.section().get(key) : value),
  );
  return { name, soft, hard };
}

function devicesOf(list: Value): string[] {
  const paths = list.items().flatMap((value) => {
    const long = value.tree?.kind === "map" ? value.section() : undefined;
    long?.ignore("permissions");
    const [source, target = source] = long
      ? [long.get("source").text(), long.get("target").text()]
      : (value.text() ?? "").split(":");
    return source === TUNNELS && target === TUNNELS ? TUNNELS : (value.lose(OF_A_HOST) ?? []);
  });
  return [...new Set(paths)];
}

function unconfine(value: Value, capAdd: readonly string[]): "unconfined" | undefined {
  const name = capAdd.find((one) => CAPABILITIES_NEEDING_FILTER.includes(one));
  if (name !== undefined)
    return value.lose(
      `with ${name} and no seccomp filter, the container could take over its host`,
      "Godwit's filter stays",
    );
  value.remark(
    "without a seccomp filter its programs may use io_uring or namespaces, which prevent live moves",
  );
  return "unconfined";
}

function securityOf(
  options: Value,
  capAdd: readonly string[],
): Pick<Sandbox, "noNewPrivileges" | "seccompUnconfined"> {
  const said = each(options, (text, value) => {
    if (/^no-new-privileges([:=](true|false))?$/.test(text)) return String(!text.endsWith("false"));
    if (/^seccomp[:=]unconfined$/.test(text)) return unconfine(value, capAdd);
    if (text.startsWith("seccomp")) return value.lose("a container has Godwit's seccomp filter or none");
    // Containers have no profile of AppArmor and no label of SELinux anyway.
    if (!/^(apparmor[:=]unconfined|label[:=]disable)$/.test(text))
      value.lose(`Godwit has no option ${quoted(text)}`);
    return undefined;
  });
  return {
    noNewPrivileges: said.includes("true"),
    seccompUnconfined: said.includes("unconfined") || undefined,
  };
}

/** Docker's resolver passes other names on to these servers, but in Godwit they replace the resolver. */
const nameServersOf = (list: Value, hasNeighbours: boolean): string[] =>
  each(list, (text, value) => {
    if (hasNeighbours)
      return value.lose("with name servers of its own, the container would not find the other services");
    return isIpv4(text) ? text : value.lose("name servers need an IPv4 address");
  });

function extraHostsOf(list: Value): string[] {
  const read = (text: string, value: Value): string | undefined =>
    /[:=]host-gateway$/.test(text)
      ? value.lose("a container that moves has no fixed host; name the address of one")
      : parseExtraHost(text);
  if (list.tree?.kind !== "map") return each(list, read);
  return list
    .entries()
    .flatMap(([name, addresses]) => each(addresses, (text, value) => read(`${name}=${text}`, value)));
}

/** Returns undefined if all settings are the defaults. */
export function sandboxOf(service: Section, tmpfs: Tmpfs[], hasNeighbours: boolean): Sandbox | undefined {
  service.refuse(["privileged"], "no container is privileged; cap_add gives single capabilities", ["false"]);
  service.refuse(["device_cgroup_rules", "gpus"], OF_A_HOST);
  service.refuse(
    ["pid", "ipc", "uts", "cgroup", "cgroup_parent"],
    "each container has its own namespaces and cgroup",
    ["private", "shareable"],
  );
  service.refuse(
    ["userns_mode"],
    "a container has the users of its host, unless x-godwit has isolated: true",
    ["host"],
  );
  const capAdd = each(service.get("cap_add"), (text, value) =>
    capabilityOf(text) === ALL_CAPABILITIES ? value.lose("name each capability") : capabilityOf(text),
  );
  const sandbox = Sandbox.fromPartial({
    init: service.get("init").flag() ?? false,
    readOnly: service.get("read_only").flag() ?? false,
    tty: service.get("tty").flag() || undefined,
    interactive: service.get("stdin_open").flag() || undefined,
    tmpfs,
    capAdd,
    capDrop: [...new Set(each(service.get("cap_drop"), capabilityOf)).difference(new Set(capAdd))],
    ...securityOf(service.get("security_opt"), capAdd),
    ulimits: service
      .get("ulimits")
      .entries()
      .flatMap((entry) => ulimitOf(entry) ?? []),
    sysctls: service
      .get("sysctls")
      .entries()
      .map(([name, value]) => ({ name, value: value.text() ?? value.required() })),
    extraHosts: extraHostsOf(service.get("extra_hosts")),
    groupAdd: each(service.get("group_add"), String),
    devices: devicesOf(service.get("devices")),
    nameServers: nameServersOf(service.get("dns"), hasNeighbours),
  });
  return sandboxFields(sandbox) === undefined ? undefined : sandbox;
}
