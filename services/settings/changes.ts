/** The flags of `update`, most of which are those of `run`, and what they make of a container's spec. Pure. */

import type { Option } from "commander";
import { GodwitError } from "../../shared/error.ts";
import type { ContainerSpec, PublishedPort } from "../../proto/gen/godwit/v1/spec.ts";
import { rangeText } from "../text/port-range.ts";
import { parseRestart } from "../text/words.ts";
import { CONTAINER } from "./container.ts";
import { bareFlag, flag, type Flag, type GivenFlags, oneOf } from "./field.ts";
import { changedLimits } from "./limits.ts";
import { changedNetworking, networkingChanges } from "./networking.ts";
import { isIsolated, withIsolation } from "../../proto/contract/isolation.ts";
import { changedRouting, UNROUTE } from "./routes.ts";

/** A flag for one of these replaces the setting. */
const REPLACED = [
  "workingDir", "user", "health", "migration", "blackoutBudgetMs", "stopGraceSeconds", "stopSignal", "priority",
  "preemption", "failover", "checkpointEverySeconds", "backupEverySeconds", "backupKeep", "verifyMoves",
  "sleepAfterSeconds",
] as const; // prettier-ignore
/** A flag for one of these changes or adds one entry. */
const MERGED = ["limits", "env", "labels", "ports", "networking", "routing"] as const;

const names = (flags: string, help: string): Flag<string[]> =>
  flag<string[]>(flags, `${help}; can be repeated`, (text, before = []) => [...before, text]);
const OWN = {
  unsetEnv: names("--unset-env <name>", "remove an environment variable"),
  unsetLabel: names("--unset-label <name>", "remove a label"),
  unpublish: names("--unpublish <port>", "stop forwarding this port, such as 8080, 5353/udp or 10000-12000"),
  unroute: UNROUTE,
  unsetVerify: bareFlag("--unset-verify-moves", "verify its moves as the cluster's setting says", true),
  isolated: oneOf(
    bareFlag("--isolated", "give it user ids of its own and the seccomp filter; it keeps its files", true),
    bareFlag("--no-isolated", "end its isolation", false),
  ),
  policy: flag("--restart-policy <policy>", "when to restart it: always, on-failure or never", parseRestart),
};

export const changeOptions: readonly Option[] = [
  // If --no-outbound came before --outbound, Commander would take the latter as given by default.
  ...networkingChanges.flatMap(({ options }) => options),
  ...[...MERGED, ...REPLACED].flatMap((name) => CONTAINER[name].flag?.options ?? []),
  ...Object.values(OWN).flatMap(({ options }) => options),
];

function merged<T>(
  what: string,
  before: Record<string, T>,
  added: Record<string, T> = {},
  removed: readonly string[] = [],
): Record<string, T> {
  const unknown = removed.find((name) => !Object.hasOwn(before, name));
  if (unknown !== undefined) throw new GodwitError("not-found", `the container has no ${what} ${unknown}`);
  return {
    ...Object.fromEntries(Object.entries(before).filter(([name]) => !removed.includes(name))),
    ...added,
  };
}

const byHostPort = (ports: readonly PublishedPort[] = []): Record<string, PublishedPort> =>
  Object.fromEntries(
    ports.map((port) => [`${rangeText(port.hostPort, port)}/${port.protocol || "tcp"}`, port]),
  );

/** Returns the spec with the changes that the flags ask for. Everything else stays as it is. */
export function changedSpec(before: ContainerSpec, given: GivenFlags): ContainerSpec {
  if (changeOptions.every((option) => given[option.attributeName()] === undefined))
    throw new GodwitError("invalid", "no change given; see 'godwit update --help'");
  const { env, labels, ports } = CONTAINER;
  const unpublished = OWN.unpublish
    .value(given)
    ?.map((port) => (port.includes("/") ? port.toLowerCase() : `${port}/tcp`));
  const isolated = OWN.isolated.value(given) ?? isIsolated(before);
  return {
    ...before,
    ...(isolated !== isIsolated(before) && { sandbox: withIsolation(before.sandbox, isolated) }),
    ...Object.fromEntries(REPLACED.map((name) => [name, CONTAINER[name].flag?.value(given) ?? before[name]])),
    ...(OWN.unsetVerify.value(given) && { verifyMoves: undefined }),
    ...(CONTAINER.sleepAfterSeconds.flag?.value(given) === 0 && { sleepAfterSeconds: undefined }),
    restart: OWN.policy.value(given) ?? before.restart,
    limits: changedLimits(before.limits, given),
    networking: changedNetworking(before.networking, given),
    routing: changedRouting(before.routing, given),
    env: merged("variable", before.env, env.flag?.value(given), OWN.unsetEnv.value(given)),
    labels: merged("label", before.labels, labels.flag?.value(given), OWN.unsetLabel.value(given)),
    ports: Object.values(
      merged("published port", byHostPort(before.ports), byHostPort(ports.flag?.value(given)), unpublished),
    ),
  };
}
