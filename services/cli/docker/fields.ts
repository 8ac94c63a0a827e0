/** Describes containers under the names that Docker's users write into `--format` and `--filter`. Pure. */

import { shortName } from "../../../proto/contract/full-names.ts";
import { isVolume } from "../../../proto/contract/volumes.ts";
import type { ContainerInfo } from "../../../proto/gen/godwit/v1/api.ts";
import { ContainerSpec, RestartPolicy } from "../../../proto/gen/godwit/v1/spec.ts";
import { formatAge } from "../../../shared/text/quantity.ts";
import { containerDetail, plainAddress, stateWord } from "../shape/container.ts";
import { timeOrNull } from "../../text/words.ts";
import { labelText } from "../../../proto/settings/declared/names.ts";
import { portText } from "../../../proto/settings/parse/placement.ts";
import { restartWord } from "../../../proto/settings/words.ts";

const STATUSES: Readonly<Record<string, string>> = {
  ...{ pending: "created", starting: "created", stopped: "exited", failed: "exited", lost: "dead" },
  ...{ migrating: "running", stopping: "running", asleep: "running", frozen: "paused" },
};

/** Returns Docker's word for the container's state. */
export const statusOf = ({ restartInMs, state }: ContainerInfo): string =>
  restartInMs > 0 ? "restarting" : (STATUSES[state] ?? state);

function portsOf({ ports }: ContainerSpec): Map<string, unknown[]> {
  const bindings = new Map<string, unknown[]>();
  for (const { containerPort, hostAddress = "0.0.0.0", hostPort, lastHostPort = hostPort, protocol } of ports)
    for (let step = 0; hostPort + step <= lastHostPort; step += 1) {
      const key = `${containerPort + step}/${protocol || "tcp"}`;
      bindings.set(key, [
        ...(bindings.get(key) ?? []),
        { HostIp: hostAddress, HostPort: `${hostPort + step}` },
      ]);
    }
  return bindings;
}

export function networksOf({ address, addresses, spec }: ContainerInfo): Map<string, { IPAddress: string }> {
  const names = spec?.networking?.networks.map(({ network }) => network) ?? [];
  const links = [
    ...(names.length === 0 || names.includes("default") ? [{ network: "default", address }] : []),
    ...(addresses?.links ?? []),
  ];
  return new Map(links.map((link) => [link.network, { IPAddress: plainAddress(link.address) }]));
}

/** Returns the value of `inspect --format`: Docker's fields, and in lower case those of `-o json`. */
export function inspectFields(info: ContainerInfo): Record<string, unknown> {
  const spec = info.spec ?? ContainerSpec.create();
  const status = statusOf(info);
  const ports = portsOf(spec);
  return {
    Id: info.id,
    ID: info.id,
    Name: spec.name,
    Created: timeOrNull(info.createdAtMs),
    Image: spec.imageDigest,
    Node: info.node,
    RestartCount: info.restarts,
    State: {
      Status: status,
      Running: status === "running" || status === "paused",
      Paused: status === "paused",
      Restarting: status === "restarting",
      Dead: status === "dead",
      OOMKilled: (info.memoryKills?.count ?? 0) > 0,
      ExitCode: info.exitCode,
      Error: info.state === "failed" ? info.message : "",
      Health: info.health === "" ? null : { Status: info.health, Log: [{ Output: info.healthOutput }] },
    },
    Config: {
      Image: spec.image,
      Cmd: spec.command,
      Env: Object.entries(spec.env).map(([name, value]) => `${name}=${value}`),
      Labels: new Map(Object.entries(spec.labels)),
      Hostname: spec.hostname || shortName(spec.name),
      User: spec.user,
      WorkingDir: spec.workingDir,
      Tty: spec.sandbox?.tty === true,
      OpenStdin: spec.sandbox?.interactive === true,
    },
    HostConfig: {
      RestartPolicy: { Name: spec.restart === RestartPolicy.NEVER ? "no" : restartWord(spec.restart) },
      AutoRemove: spec.autoRemove === true,
      Memory: spec.limits?.memoryBytes ?? 0,
      NanoCpus: (spec.limits?.cpuMillis ?? 0) * 1e6,
      PortBindings: ports,
    },
    NetworkSettings: { IPAddress: plainAddress(info.address), Networks: networksOf(info), Ports: ports },
    Mounts: spec.volumes.map((mount) => ({
      Type: isVolume(mount) ? "volume" : "bind",
      Name: mount.name,
      Source: isVolume(mount) ? mount.name : `${mount.name}:${mount.folder}`,
      Destination: mount.path,
      RW: !mount.readOnly,
    })),
    ...containerDetail(info),
  };
}

/** Returns the value of `ps --format`. */
export function listFields(info: ContainerInfo, nowMs: number): Record<string, unknown> {
  const spec = info.spec ?? ContainerSpec.create();
  return {
    ID: info.id,
    Names: spec.name,
    Image: spec.image,
    Command: spec.command.join(" "),
    CreatedAt: timeOrNull(info.createdAtMs),
    RunningFor: `${formatAge(nowMs - info.createdAtMs)} ago`,
    State: statusOf(info),
    Status: stateWord(info),
    Ports: spec.ports.map(portText).join(", "),
    Labels: labelText(spec.labels),
    Label: new Map(Object.entries(spec.labels)),
    Mounts: spec.volumes.map(({ name }) => name).join(),
    Networks: [...networksOf(info).keys()].join(),
    Node: info.node,
  };
}
