/** Makes the cluster match an application, with components in dependency order. Every step is idempotent. */

import { applicationKey, componentsWithout, componentKey } from "../../../proto/contract/applications.ts";
import { secretKey } from "../../../proto/contract/secrets.ts";
import {
  type ApplicationNetwork,
  type ApplicationValue,
  SetProjectRequest,
} from "../../../proto/gen/godwit/v1/api.ts";
import { Network } from "../../../proto/gen/godwit/v1/network.ts";
import { formatBytes } from "../../../scheduler/mod.ts";
import { GodwitError } from "../../../shared/error.ts";
import { demand, may } from "../access/scope.ts";
import { unseal } from "../secrets/seal.ts";
import { SecretService } from "../service/secrets.ts";
import { mayBeBind, newBinds } from "../components/binds.ts";
import { checkReplicaVolumes, isAdopted, versionOf } from "../components/ownership.ts";
import { type Pass, WHOLE } from "./pass.ts";
import { convergeVolumes } from "./volumes.ts";
import { isOfReplicas, componentsOf, type Component } from "../components/wanted.ts";
import { assumeImages, convergeWorkloads } from "./workloads.ts";

export async function converge(pass: Pass, requestId: string): Promise<void> {
  const { networks, values } = pass.wanted;
  await checkOwners(pass);
  await pass.attempt({ kind: "quota", given: "" }, () => setQuota(pass));
  const before = { ...pass.target.state().networks };
  // A removed network leaves the application, so this comes before the claim.
  for (const component of networks) await pass.attempt(component, () => removeIfOutdated(pass, component));
  await pass.attempt(WHOLE, () => claim(pass, requestId));
  assumeImages(pass);
  for (const component of networks)
    await pass.attempt(component, () => createNetwork(pass, component, before[component.name]));
  for (const component of values) await pass.attempt(component, () => setValue(pass, component));
  await convergeVolumes(pass);
  await convergeWorkloads(pass);
}

async function checkOwners(pass: Pass): Promise<void> {
  const { target, wanted } = pass;
  const seen = new Set<string>();
  for (const component of componentsOf(wanted))
    await pass.attempt(component, () => {
      const key = componentKey(component);
      if (seen.has(key)) throw new GodwitError("invalid", `the ${key} is given twice`);
      seen.add(key);
      if (!component.external) {
        // The volumes of replicas are not listed as components, and are checked below.
        const isOfReplica = "earlier" in component && isOfReplicas(wanted, component.name);
        if (!isOfReplica && isAdopted(target.state(), wanted, component)) pass.adopted.add(key);
        return;
      }
      if (component.kind !== "network" && versionOf(target.state(), wanted.project, component) === undefined)
        throw new GodwitError(
          "not-found",
          `the external ${component.kind} ${component.given} does not exist in the project ${wanted.project}: create it first`,
        );
    });
  for (const component of [...wanted.jobs, ...wanted.services])
    await pass.attempt(component, () => {
      const { template } = component.spec;
      if (template?.project !== wanted.project)
        throw new GodwitError(
          "invalid",
          `${component.given} names another project than ${wanted.project}, which is that of its application`,
        );
      if (component.kind === "service") checkReplicaVolumes(target.state(), wanted, component.name, template);
    });
}

/** Lists the components as the application's before they are created, so that none is orphaned if this process dies. */
export async function claim(pass: Pass, requestId: string): Promise<void> {
  const { target, wanted } = pass;
  const parts = componentsOf(wanted)
    .filter((one) => !one.external && !pass.isRefused(one))
    .map(({ kind, name }) => ({ kind, name }));
  const record = target.state().applications[applicationKey(wanted)];
  const expectedVersion = record?.version ?? 0;
  const { name, project } = wanted;
  const binds = newBinds(target.state(), wanted);
  const added = componentsWithout(parts, record?.parts ?? []);
  const forgetsBinds = (wanted.binds === undefined && added.some(({ kind }) => mayBeBind(kind))) || undefined;
  await target.applications.set({
    name,
    project,
    parts,
    binds,
    forgetsBinds,
    expectedVersion,
    down: false,
    requestId,
  });
}

async function setQuota(pass: Pass): Promise<void> {
  const { project, quota } = pass.wanted;
  if (quota === undefined) return;
  const { domains, name: _, noOutbound, ...given } = SetProjectRequest.fromPartial(quota);
  if (domains !== undefined)
    throw new GodwitError("invalid", `an application cannot set domains: use "godwit project set --domain"`);
  const limits = Object.fromEntries(Object.entries(given).filter(([, value]) => value !== undefined));
  const present: Record<string, unknown> = { ...pass.target.state().projects[project] };
  const settings = Object.entries({ ...limits, noOutbound })
    .filter(
      ([key, value]) => value !== undefined && value !== (present[key] ?? (typeof value === "number" && 0)),
    )
    .map(([name, value]) => ({ name, before: String(Number(present[name]) || ""), after: String(value) }));
  if (settings.length > 0) {
    demand(undefined, "admin", "a project's quota");
    await pass.target.placement.setProject(project, limits, noOutbound);
  }
  pass.change({ kind: "quota", name: project }, settings.length > 0 ? "update" : "none", { settings });
}

type Ranges = Pick<Network, "range" | "range6">;

/** A network keeps its IPv4 range if the file names none. */
const rangeChanges = (before: Ranges | undefined, after: Ranges) =>
  (["range", "range6"] as const)
    .map((name) => ({ name, before: before?.[name] ?? "", after: after[name] }))
    .filter((one) => one.before !== one.after && (one.after !== "" || one.name === "range6"));

async function removeIfOutdated({ target }: Pass, component: Component<ApplicationNetwork>): Promise<void> {
  const present = target.state().networks[component.name];
  if (component.external || present === undefined || rangeChanges(present, component.spec).length === 0)
    return;
  try {
    await target.networks.remove(component.name);
  } catch (error) {
    const { code, message } = GodwitError.from(error);
    if (code !== "refused") throw error;
    throw new GodwitError(code, `${message}, so its range cannot change: take the application down first`);
  }
}

/** If an admin applies the file, another project's network is shared with the application's project. */
async function joinNetwork(pass: Pass, component: Component): Promise<void> {
  const { project } = pass.wanted;
  const network = pass.target.state().networks[component.name];
  if (network && (["", project].includes(network.project) || network.guests?.projects.includes(project)))
    return;
  if (network === undefined || !may("admin"))
    throw new GodwitError(
      "not-found",
      `the external network ${component.given} does not exist in the project ${project}: create it first, or have an admin run "godwit network share NETWORK ${project}"`,
    );
  await pass.target.networks.share({ name: component.name, project, ends: false });
  pass.change(component, "update", { settings: [{ name: "shared with", before: "", after: project }] });
}

async function createNetwork(
  pass: Pass,
  component: Component<ApplicationNetwork>,
  before: Ranges | undefined,
): Promise<void> {
  if (component.external) return await joinNetwork(pass, component);
  const { target, wanted } = pass;
  if (target.state().networks[component.name] !== undefined) return pass.change(component, "none");
  const { name, range, range6 } = component.spec;
  await target.networks.create(Network.fromPartial({ name, range, range6, project: wanted.project }));
  pass.change(component, before === undefined ? "create" : "update", {
    settings: rangeChanges(before, component.spec),
  });
}

/** The plan shows only whether a secret changes, never its value. */
async function setValue(pass: Pass, component: Component<ApplicationValue>): Promise<void> {
  if (component.external) return;
  const { means, target, wanted } = pass;
  const { config, name, value } = component.spec;
  const secret = { project: wanted.project, name, config };
  // Even "no change" would confirm a guess of a secret.
  if (!config) demand(wanted.project, "secrets", `the secret ${name.slice(0, 127)}`);
  const present = target.state().secrets[secretKey(secret)];
  if (present !== undefined && hasValue(() => unseal(means.sealKey, secret, present.sealed), value))
    return pass.change(component, "none");
  demand(wanted.project, "secrets", `the config ${name.slice(0, 127)}`);
  await new SecretService(target, means.sealKey).set({ secret, value });
  const before = present === undefined ? "" : formatBytes(present.sizeBytes);
  const after = formatBytes(value.length);
  pass.change(component, present === undefined ? "create" : "update", {
    settings: config && before !== after ? [{ name: "size", before, after }] : [],
  });
}

/** A value that was sealed with a lost key is replaced. */
function hasValue(open: () => Buffer, value: Buffer): boolean {
  try {
    return open().equals(value);
  } catch (error) {
    if (GodwitError.from(error).code === "corrupt") return false;
    throw error;
  }
}
