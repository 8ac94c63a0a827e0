/** Commands about the containers of services. */

import {
  DesiredState,
  type ServiceContainerAmended,
  type ServiceContainerCreated,
  type ServiceContainerRetired,
} from "../../../proto/gen/godwit/v1/log.ts";
import { templateChange } from "../../model/service-policy.ts";
import { containerCreated, containerDesiredSet, touch } from "./containers.ts";
import { nameOf, reindex, type Cluster } from "../cluster.ts";
import { hasEnded } from "../ended.ts";
import { isGated } from "../order.ts";
import { reject, type ApplyContext, type Outcome } from "../rejection.ts";
import { asMadeOfTemplate, awaitedReplica } from "../restored-replicas.ts";
import { sameValue } from "../../../shared/same-value.ts";

const overtaken = (service: string): Outcome =>
  reject("refused", `the service ${service} was changed meanwhile`);

export const serviceContainerCreated = (
  cluster: Cluster,
  { id, name, revision, service: serviceName }: ServiceContainerCreated,
  context: ApplyContext,
): Outcome => {
  const service = cluster.state.services[serviceName];
  if (service === undefined) return reject("not-found", `there is no service ${serviceName}`);
  if (service.removing || service.revision !== revision || isGated(service)) return overtaken(serviceName);
  const template = service.spec?.template;
  if (template === undefined) return reject("invalid", `the service ${serviceName} has no template`);
  const restored = awaitedReplica(cluster, service, name);
  const spec = { ...template, name, imageDigest: (restored ?? template).imageDigest };
  const refused = containerCreated(cluster, { id, spec }, context, { service: serviceName, revision });
  if (refused === undefined && restored !== undefined) restored.created = true;
  return refused;
};

export const serviceContainerRetired = (cluster: Cluster, { id }: ServiceContainerRetired): Outcome => {
  const container = cluster.state.containers[id];
  if (container === undefined) return reject("not-found", `there is no container ${id}`);
  if (container.service === "") return reject("refused", `${nameOf(container)} belongs to no service`);
  if (container.removing || container.retiring)
    return reject("refused", `${nameOf(container)} is being removed already`);
  if (container.migrationId !== "") return reject("refused", `${nameOf(container)} is being moved`);
  reindex(cluster, container, () => {
    container.retiring = true;
    container.desired = DesiredState.STOPPED;
  });
  touch(cluster, container);
  return undefined;
};

export const serviceContainerAmended = (
  cluster: Cluster,
  { amendsVolumes, id, revision }: ServiceContainerAmended,
  context: ApplyContext,
): Outcome => {
  const container = cluster.state.containers[id];
  if (container === undefined) return reject("not-found", `there is no container ${id}`);
  const service = cluster.state.services[container.service];
  const template = service?.spec?.template;
  if (template === undefined || container.spec === undefined)
    return reject("refused", `${nameOf(container)} belongs to no service`);
  if (service?.revision !== revision) return overtaken(container.service);
  if (container.removing || container.retiring)
    return reject("refused", `${nameOf(container)} is being removed`);
  if (container.migrationId !== "") return reject("refused", `${nameOf(container)} is being moved`);
  const { imageDigest, limits, name, node, sandbox } = container.spec;
  const hasOtherVolumes = !amendsVolumes && !sameValue(container.spec.volumes, template.volumes);
  const made = asMadeOfTemplate(service, container.serviceRevision, container.spec);
  if (hasOtherVolumes || templateChange(made, template) === "rolling")
    return reject("refused", `${nameOf(container)} must be replaced to take over the change`);
  reindex(cluster, container, () => {
    // The container keeps what the rule of its project has added to the template.
    container.spec = cluster.index.templates.compact({
      ...template,
      imageDigest,
      limits,
      name,
      node,
      sandbox,
    });
    container.serviceRevision = revision;
  });
  const { allocation, restartGeneration } = container;
  const revives = service.spec?.likeCompose === true && hasEnded(container);
  if (allocation !== undefined && (revives || allocation.restartsWhenRevived !== undefined))
    allocation.restartsWhenRevived = revives ? allocation.restarts : undefined;
  const start = { id, desired: DesiredState.RUNNING, restartGeneration: restartGeneration + 1 };
  return revives ? containerDesiredSet(cluster, start, context) : undefined;
};
