/** Completes a user's specification with what depends on its image and on the cluster. Pure functions. */

import { routePort } from "../../proto/contract/routes.ts";
import { Feature } from "../../proto/contract/sandbox.ts";
import type { State } from "../../proto/gen/godwit/v1/log.ts";
import {
  type ContainerSpec,
  type Image,
  ImageConfig,
  type PublishedPort,
  type Routing,
  Sandbox,
} from "../../proto/gen/godwit/v1/spec.ts";
import { invalid, quoted } from "../../proto/settings/invalid.ts";
import { checkUnconfined } from "../../proto/settings/check/sandbox.ts";
import { isWithin } from "../../proto/contract/volumes.ts";
import { checkSubpath } from "../../proto/settings/check/volumes.ts";

const INIT = "/sbin/init";
const INITS = /^(\/usr)?(\/sbin\/(init|openrc-init|runit-init)|\/lib\/systemd\/systemd)$/;
/** A whole server takes longer to shut down than a single program. */
const SYSTEM_STOP_GRACE_SECONDS = 90;

export const runsInit = (
  command: readonly string[],
  image?: Record<"cmd" | "entrypoint", readonly string[]>,
): boolean => INITS.test(command[0] ?? image?.entrypoint[0] ?? image?.cmd[0] ?? "");

/** Returns the ports that the image exposes and the container does not publish yet. */
const exposedPortsOf = ({ image, ports }: ContainerSpec, { exposedPorts }: ImageConfig): PublishedPort[] => {
  if (exposedPorts.length === 0)
    throw invalid(`the image ${image} exposes no ports: name them with --publish`);
  return exposedPorts.flatMap((text) => {
    const [, digits, protocol = "tcp"] = /^(\d{1,5})(?:\/(tcp|udp))?$/.exec(text) ?? [];
    if (digits === undefined)
      throw invalid(`cannot publish the image's port ${quoted(text)}: name ports with --publish`);
    const port = Number(digits);
    const isGiven = ports.some((one) => one.containerPort === port && (one.protocol || "tcp") === protocol);
    return isGiven ? [] : { hostPort: port, containerPort: port, protocol };
  });
};

const HTTP_PORT = 80;

/** Returns the routes as they go into the log, each with a port. */
export function resolveRouting(
  { ports, routing }: ContainerSpec,
  image: Image | undefined,
): Routing | undefined {
  if (routing === undefined || routing.routes.length === 0) return undefined;
  const offered = [
    ...ports.map(({ containerPort, protocol }) => `${containerPort}/${protocol || "tcp"}`),
    ...(image?.config?.exposedPorts ?? []),
  ];
  return {
    routes: routing.routes.map((route) => ({
      ...route,
      port: routePort(route, offered, routing.fromLabels) ?? HTTP_PORT,
    })),
  };
}

/** Applies the image's configuration, and clears the fields that only control how it is applied. */
const withImage = (given: ContainerSpec, { config = ImageConfig.create(), digest }: Image): ContainerSpec => {
  const hasCommand = given.command.length > 0;
  // The image's health check tests the image's own program. Another command would fail it and be restarted repeatedly.
  const fitsCheck = given.keepEntrypoint || !hasCommand || given.keepUnhealthy === true;
  const isChecked = !given.noHealthcheck && given.sandbox?.system !== true && fitsCheck;
  return {
    ...given,
    imageDigest: digest,
    command: given.keepEntrypoint && hasCommand ? [...config.entrypoint, ...given.command] : given.command,
    health: given.health ?? (isChecked ? config.health : undefined),
    ports: [...given.ports, ...(given.publishExposed ? exposedPortsOf(given, config) : [])],
    keepEntrypoint: false,
    noHealthcheck: false,
    publishExposed: false,
  };
};

/** Refuses a read-only root if the image says that it writes there, because its program would fail later. */
const checkVolumes = (
  { readOnly, tmpfs }: Sandbox,
  spec: ContainerSpec,
  volumes: readonly string[],
): void => {
  const mounts = [...tmpfs, ...spec.volumes];
  const unwritable = volumes.find((volume) => !mounts.some(({ path }) => isWithin(volume, path)));
  if (readOnly && unwritable !== undefined)
    throw invalid(
      `the image writes to its volume ${quoted(unwritable)}: leave out --read-only, add a --volume there, or a --tmpfs if those files need not outlast a restart`,
    );
};

/**
 * Returns the specification as it goes into the log.
 *
 * @param getsSandbox false keeps a service as it is whose containers have none
 */
export const resolveSpec = (given: ContainerSpec, image: Image, getsSandbox = true): ContainerSpec => {
  const { volumes = [] } = image.config ?? {};
  const spec = { ...withImage(given, image), routing: resolveRouting(given, image) };
  const { command } = spec;
  if (given.sandbox === undefined && !getsSandbox) return spec;

  const sandbox = given.sandbox ?? Sandbox.create();
  checkVolumes(sandbox, given, volumes);
  const isInit = runsInit(command, image.config);
  const suitsSystem = !sandbox.init && !given.noCures && given.user === "";
  if (!sandbox.system && !(isInit && suitsSystem)) return { ...spec, sandbox };
  const resolved = {
    ...spec,
    command: command.length === 0 && !isInit ? [INIT] : command,
    stopGraceSeconds: given.stopGraceSeconds || SYSTEM_STOP_GRACE_SECONDS,
    sandbox: { ...sandbox, system: true },
  };
  // Check this now, because it may be the image and not the request that makes this a system container.
  checkUnconfined(resolved.sandbox);
  for (const mount of resolved.volumes) checkSubpath(mount, resolved);
  return resolved;
};

/** Gives a system container lxcfs without being asked, unless that would keep it off some node. */
export const withLxcfs = (spec: ContainerSpec, nodes: State["nodes"]): ContainerSpec => {
  if (spec.sandbox?.system !== true) return spec;
  const all = Object.values(nodes);
  const isEverywhere = all.length > 0 && all.every(({ info }) => info?.features.includes(Feature.lxcfs));
  return isEverywhere ? { ...spec, sandbox: { ...spec.sandbox, lxcfs: true } } : spec;
};
