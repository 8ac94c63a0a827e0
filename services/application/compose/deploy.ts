/** Reads how a service is placed, restarted and updated. Pure. */

import {
  OnFailure,
  type SpreadRule,
  UpdateOrder,
  UpdatePolicy,
} from "../../../proto/gen/godwit/v1/service.ts";
import { type Constraint, type HealthCheck, RestartPolicy } from "../../../proto/gen/godwit/v1/spec.ts";
import { quoted } from "../../yaml/source.ts";
import type { Section, Value } from "./section.ts";

const POLICIES = {
  ...{ no: RestartPolicy.NEVER, false: RestartPolicy.NEVER, none: RestartPolicy.NEVER },
  ...{ always: RestartPolicy.ALWAYS, "unless-stopped": RestartPolicy.ALWAYS, any: RestartPolicy.ALWAYS },
  "on-failure": RestartPolicy.ON_FAILURE,
};
const ATTRIBUTES = new Map([
  ["node.hostname", "node.name"],
  ["node.platform.arch", "arch"],
]);
const ARCHITECTURES = new Map([
  ["x86_64", "amd64"],
  ["aarch64", "arm64"],
]);
/** Godwit gives a new container this long to become healthy, unless the service says otherwise. */
const USUAL_TIMEOUT_MS = 300_000;

export interface Restarts {
  readonly policy: RestartPolicy;
  /** This is 0 if there is no limit. */
  readonly attempts: number;
  readonly delayMs: number;
  /** The key that the policy comes from: `restart` or `deploy.restart_policy`. */
  readonly value: Value;
}

export function restartsOf(service: Section): Restarts {
  const [short, long] = [service.get("restart"), service.within("deploy").within("restart_policy")];
  const attempts = /^on-failure:(\d{1,6})$/.exec(short.text() ?? "")?.[1];
  const policy = attempts === undefined ? short.choice(POLICIES) : RestartPolicy.ON_FAILURE;
  if (!long.value.isGiven)
    return {
      policy: policy ?? RestartPolicy.NEVER,
      attempts: Number(attempts ?? 0),
      delayMs: 0,
      value: short,
    };
  if (long.get("window").isGiven) long.get("window").remark("a restart counts as a success after a minute");
  return {
    policy: long.get("condition").choice(POLICIES) ?? RestartPolicy.ALWAYS,
    attempts: long.get("max_attempts").count() ?? 0,
    delayMs: long.get("delay").durationMs() ?? 0,
    value: long.value,
  };
}

export function replicasOf(service: Section): number {
  const [scale, replicas] = [service.get("scale"), service.within("deploy").get("replicas")];
  const [one, other] = [scale.count(), replicas.count()];
  if (one !== undefined && other !== undefined && one !== other)
    replicas.mistake("scale says something else");
  return one ?? other ?? 1;
}

function constraintOf(value: Value): Constraint | undefined {
  const text = value.text() ?? "";
  const [left = "", sign, right = ""] = text.split(/(==|!=)/).map((part) => part.trim());
  if (sign === undefined) return value.mistake(`expected NAME==VALUE or NAME!=VALUE, found ${quoted(text)}`);
  if (left === "node.platform.os" && sign === "==" && right === "linux") return undefined;
  const key = ATTRIBUTES.get(left) ?? /^(?:node|engine)\.labels\.(.+)$/.exec(left)?.[1];
  if (key === undefined) return value.lose(`nodes have no attribute ${quoted(left)}`);
  return { key, value: (key === "arch" && ARCHITECTURES.get(right)) || right, unequal: sign === "!=" };
}

export function constraintsOf(service: Section): Constraint[] {
  const platform = service.get("platform");
  const [system, arch] = (platform.text() || "linux").split("/");
  if (system !== "linux") platform.lose("all nodes run Linux");
  const given = service.within("deploy").within("placement").get("constraints").items();
  return [
    ...(system === "linux" && arch
      ? [{ key: "arch", value: ARCHITECTURES.get(arch) ?? arch, unequal: false }]
      : []),
    ...given.flatMap((one) => constraintOf(one) ?? []),
  ];
}

export function spreadOf(placement: Section): SpreadRule[] {
  placement.refuse(["max_replicas_per_node"], "Godwit spreads replicas, but has no limit for each node");
  return placement
    .get("preferences")
    .items()
    .flatMap((value) => {
      const label = /^(?:node|engine)\.labels\.(.+)$/.exec(value.section().get("spread").text() ?? "")?.[1];
      return label === undefined
        ? (value.lose("replicas are spread only over labels of nodes") ?? [])
        : { label, maxSkew: 0 };
    });
}

export function updateOf(
  deploy: Section,
  replicas: number,
  health: HealthCheck | undefined,
): UpdatePolicy | undefined {
  const update = deploy.within("update_config");
  deploy.refuse(["rollback_config"], "a rollback follows update_config");
  update.refuse(["max_failure_ratio"], "the first failure ends an update", ["0"]);
  const [parallelism, action] = [update.get("parallelism").count(), update.get("failure_action")];
  const onFailure = action.choice({
    rollback: OnFailure.ROLLBACK,
    pause: OnFailure.PAUSE,
    continue: OnFailure.UNSPECIFIED,
  });
  if (onFailure === OnFailure.UNSPECIFIED) action.lose("the first failure ends an update");
  // An update must not give up on a container that its own health check still waits for.
  const healthyMs = health
    ? health.startPeriodMs + (health.retries || 3) * (health.intervalMs + health.timeoutMs)
    : 0;
  const policy = UpdatePolicy.fromPartial({
    batch: parallelism === undefined ? 0 : Math.min(parallelism || replicas, 10_000),
    pauseMs: update.get("delay").durationMs() ?? 0,
    order:
      update
        .get("order")
        .choice({ "stop-first": UpdateOrder.UNSPECIFIED, "start-first": UpdateOrder.START_FIRST }) ??
      UpdateOrder.UNSPECIFIED,
    onFailure: onFailure === OnFailure.PAUSE ? onFailure : OnFailure.UNSPECIFIED,
    monitorMs: update.get("monitor").durationMs() ?? 0,
    timeoutMs: healthyMs > USUAL_TIMEOUT_MS ? Math.min(healthyMs, 86_400_000) : 0,
  });
  return UpdatePolicy.encode(policy).finish().length === 0 ? undefined : policy;
}
