/**
 * Reduces a converted application to the services that version 0.2 made of the same compose file. They get no further
 * settings, because an unchanged file must not replace their containers. Pure.
 */

import { runsOnApply } from "../../../proto/contract/jobs.ts";
import { isLoopbackPort } from "../../../proto/contract/network.ts";
import { DEFAULT_PROJECT } from "../../../proto/contract/rights.ts";
import { kindOf } from "../../../proto/contract/secrets.ts";
import type { JobSpec } from "../../../proto/gen/godwit/v1/job.ts";
import { ServiceSpec } from "../../../proto/gen/godwit/v1/service.ts";
import { ContainerSpec, RestartPolicy, Sandbox } from "../../../proto/gen/godwit/v1/spec.ts";
import { sandboxFields } from "../../../proto/settings/declared/sandbox.ts";
import { type Application, type ComposeOrigin, EMPTY_APPLICATION } from "../model.ts";

export const VOLUME_BYTES = 10 * 2 ** 30;

function sandboxOf(
  { capAdd, capDrop, init, isolated, readOnly, tmpfs } = Sandbox.create(),
): Sandbox | undefined {
  const sandbox = Sandbox.fromPartial({ capAdd, capDrop, init, isolated, readOnly, tmpfs });
  return sandboxFields(sandbox) === undefined ? undefined : sandbox;
}

function plainService(spec: ServiceSpec | JobSpec, { implied, project, titles }: ComposeOrigin): ServiceSpec {
  const { name, template: all = ContainerSpec.create() } = spec;
  const isGiven = (setting: string): boolean => !implied.includes(`${name} ${setting}`);
  const { command, failover, health, hostname, keepEntrypoint, labels, migration, noHealthcheck } = all;
  const { stopGraceSeconds, stopSignal, user, workingDir } = all;
  const { cpuMillis = 0, memoryBytes = 0, pids = 0 } = all.limits ?? {};
  const restart = "retries" in spec && spec.retries > 0 ? RestartPolicy.ON_FAILURE : all.restart;
  const template = ContainerSpec.fromPartial({
    ...{ command, failover, hostname, keepEntrypoint, labels, migration, noHealthcheck },
    ...{ stopGraceSeconds, stopSignal, user, workingDir },
    image: isGiven("image") ? all.image : name,
    project: project === DEFAULT_PROJECT ? "" : project,
    restart: isGiven("restart") ? restart : RestartPolicy.ALWAYS,
    env: Object.fromEntries(Object.entries(all.env).filter(([key]) => isGiven(`env ${key}`))),
    limits: { cpuMillis, memoryBytes, pids },
    sandbox: sandboxOf(all.sandbox),
    health: health && {
      ...health,
      intervalMs: isGiven("health interval") ? health.intervalMs : 0,
      timeoutMs: isGiven("health timeout") ? health.timeoutMs : 0,
    },
    ports: all.ports.filter((port) => isGiven(`port ${port.hostPort}`) && !isLoopbackPort(port)),
    volumes: all.volumes.flatMap(({ name: own, path, readOnly }) => {
      const key = `volume ${own}`;
      return isGiven(key) ? { name: titles[key] ?? own, path, readOnly, sizeBytes: VOLUME_BYTES } : [];
    }),
    secrets: all.secrets.flatMap(({ config, name: own, path }) => {
      const key = `${kindOf({ config })} ${own}`;
      return isGiven(key)
        ? { name: titles[key] ?? own, config, path: path.startsWith("/run/") ? "" : path }
        : [];
    }),
  });
  // A job that waits for its time or for a person must not run at once.
  const replicas = "replicas" in spec ? spec.replicas : Number(runsOnApply(spec));
  return ServiceSpec.fromPartial({ name, replicas, template });
}

export const plainServices = ({ jobs, services }: Application, origin: ComposeOrigin): Application => ({
  ...EMPTY_APPLICATION,
  services: [...services, ...jobs].map((one) => ({
    ...one,
    build: undefined,
    spec: plainService(one.spec, origin),
  })),
});
