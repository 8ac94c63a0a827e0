/**
 * The table of resources. Each declares its commands of the log, their events, and its operations. The state machine,
 * the events and the scheduler's interface are derived from this table.
 */

import type { CommandName, ValueOf } from "../plan/command.ts";
import type { Cluster } from "../state/cluster.ts";
import type { ApplyContext, Outcome } from "../state/rejection.ts";
import type { Events } from "./event.ts";
import type { OperationsContext } from "./operations.ts";
import { access } from "./access/resource.ts";
import { applications } from "./applications/resource.ts";
import { backups } from "./backups/resource.ts";
import { balancing } from "./balancing/resource.ts";
import { checkpoints } from "./checkpoints/resource.ts";
import { containers } from "./containers/resource.ts";
import { failover } from "./failover/resource.ts";
import { images } from "./images/resource.ts";
import { ingress } from "./ingress/resource.ts";
import { invitations } from "./invitations/resource.ts";
import { jobs } from "./jobs/resource.ts";
import { kept } from "./kept/resource.ts";
import { leaving } from "./leaving/resource.ts";
import { limits } from "./limits/resource.ts";
import { maintenance } from "./maintenance/resource.ts";
import { migrations } from "./migrations/resource.ts";
import { networks } from "./networks/resource.ts";
import { nodes } from "./nodes/resource.ts";
import { placement } from "./placement/resource.ts";
import { power } from "./power/resource.ts";
import { secrets } from "./secrets/resource.ts";
import { services } from "./services/resource.ts";
import { sleep } from "./sleep/resource.ts";
import { volumes } from "./volumes/resource.ts";

export const RESOURCES = {
  access,
  applications,
  backups,
  balancing,
  checkpoints,
  containers,
  failover,
  images,
  ingress,
  invitations,
  jobs,
  kept,
  leaving,
  limits,
  maintenance,
  migrations,
  networks,
  nodes,
  placement,
  power,
  secrets,
  services,
  sleep,
  volumes,
};

type Resources = typeof RESOURCES;
type Intersection<U> = (U extends unknown ? (one: U) => void : never) extends (all: infer I) => void
  ? I
  : never;

/** Changes the state, or rejects the command without any change. */
export type Apply<V> = (cluster: Cluster, value: V, context: ApplyContext) => Outcome;

const all = Object.values(RESOURCES);

/** This fails to compile if log.proto has a command that no resource declares. */
export const COMMANDS: { readonly [C in Exclude<CommandName, "leaderElected">]: Apply<ValueOf<C>> } =
  Object.assign({}, ...all.map(({ commands }) => commands)) as Intersection<
    Resources[keyof Resources]["commands"]
  >;

export const EVENTS: Events = Object.assign({}, ...all.map(({ events }) => events));

export type ResourceOperations = {
  readonly [R in keyof Resources]: InstanceType<Resources[R]["Operations"]>;
};

export const operationsOf = (context: OperationsContext): ResourceOperations =>
  Object.fromEntries(
    Object.entries(RESOURCES).map(([name, { Operations }]) => [name, new Operations(context)]),
  ) as ResourceOperations;
