/** Creates the definitions that the cluster lacks, each before those that need it. It changes none that exists. */

import { GodwitError, messageOf } from "../../../../shared/error.ts";
import {
  applicationKey,
  componentKey,
  componentsWithout,
  isBind,
} from "../../../../proto/contract/applications.ts";
import { INGRESS_NAME } from "../../../../proto/contract/ingress.ts";
import { kindOf, secretKey } from "../../../../proto/contract/secrets.ts";
import type { ApplicationPart, ApplicationRecord } from "../../../../proto/gen/godwit/v1/application.ts";
import {
  type DefinitionOutcome,
  DefinitionResult,
  type Definitions,
  type SavedService,
} from "../../../../proto/gen/godwit/v1/definitions.ts";
import type { Protection } from "../../../../proto/gen/godwit/v1/failover.ts";
import type { Job } from "../../../../proto/gen/godwit/v1/job.ts";
import type { Project } from "../../../../proto/gen/godwit/v1/log.ts";
import type { Network } from "../../../../proto/gen/godwit/v1/network.ts";
import type { Secret } from "../../../../proto/gen/godwit/v1/secret.ts";
import type { ServiceSpec } from "../../../../proto/gen/godwit/v1/service.ts";
import { isLan, ownerOf, refsOf, sameValue, versionKey } from "../../../../scheduler/mod.ts";
import { demand } from "../../access/scope.ts";
import { mayBeBind } from "../../components/binds.ts";
import { seal, valueOf } from "../../secrets/seal.ts";
import { definedNetwork, merged } from "./content.ts";
import { replicaBackups } from "./replicas.ts";
import { restoreIngress } from "./restore-ingress.ts";
import { isSameJob, restoreJob } from "./restore-job.ts";
import { isSameService, restoreService, type Restoring } from "./restore-service.ts";
import type { StoredDefinitions } from "./store.ts";

export interface Source {
  readonly stored: StoredDefinitions;
  readonly definitions: Definitions;
}
interface Keys {
  readonly ofCluster: string | undefined;
  readonly ofRepository: string;
}
/** How to restore one definition. */
interface Step {
  /** Whether the cluster's definition equals the saved one. Undefined means that the cluster has none of this name. */
  readonly isSame: boolean | undefined;
  /** Returns notes for the user, if there are any. */
  create(): Promise<string[] | void>;
}

function ofProject({ scheduler }: Restoring, saved: Project): Step {
  const present = scheduler.state().projects[saved.name];
  const { name, noOutbound = false, ...limits } = saved;
  return {
    isSame: present && sameValue(present, saved),
    async create() {
      demand(undefined, "admin", "a project's limits");
      const set = Object.entries(limits).filter(([, value]) => value !== undefined);
      await scheduler.placement.setProject(name, Object.fromEntries(set), noOutbound);
    },
  };
}

function ofProtection({ scheduler }: Restoring, saved: Protection): Step {
  const present = scheduler.state().protections?.list.find(({ project }) => project === saved.project);
  return {
    isSame: present && sameValue(present, saved),
    async create() {
      demand(undefined, "admin", "the defaults for replicas and backups");
      await scheduler.failover.setProtection({ protection: saved });
    },
  };
}

function ofNetwork({ scheduler }: Restoring, saved: Network): Step {
  const present = scheduler.state().networks[saved.name];
  return {
    isSame: present && sameValue(definedNetwork(present), saved),
    async create() {
      if (isLan(saved)) demand(undefined, "hosts", "a range of the LAN");
      else demand(saved.project, "run");
      await scheduler.networks.create(saved);
    },
  };
}

function ofSecret(restoring: Restoring, saved: Secret, keys: Keys, { definitions }: Source): Step {
  const { scheduler } = restoring;
  const present = scheduler.state().secrets[secretKey(saved)];
  const value = valueOf(keys.ofRepository, saved);
  return {
    isSame: present && value !== undefined && valueOf(keys.ofCluster, present)?.equals(value) === true,
    async create() {
      const secret = forCluster(saved, keys);
      // Viewers could read a mounted file until its application owns it, so that comes first.
      const part = { kind: kindOf(saved), name: saved.name };
      const owner = definitions.applications.find(
        ({ parts, project }) => project === saved.project && componentsWithout([part], parts).length === 0,
      );
      if (saved.config && owner !== undefined && (owner.binds === undefined || isBind(owner, part)))
        await ofApplication(restoring, { ...owner, parts: [part] }, new Set()).create();
      await scheduler.secrets.set(secret);
    },
  };
}

/** Returns a secret of the backup as the log needs it. */
function forCluster(saved: Secret, keys: Keys): Secret {
  demand(saved.project, "secrets");
  const value = valueOf(keys.ofRepository, saved);
  if (value === undefined)
    throw new GodwitError(
      "refused",
      saved.sealed.length === 0
        ? "its value is not in the backup, because the API had another sealKey than its own: set it anew"
        : "it was sealed with another of the repository's passwords: give the API the one that the lost cluster had",
    );
  return { ...saved, sealed: seal(keys.ofCluster, saved, value) };
}

/** Lists the values that a service used instead of the present ones, as it does after a rollback. */
function earlierSecretsOf({ spec }: SavedService, { definitions }: Source, keys: Keys): Secret[] {
  const used = new Set(refsOf(spec?.template).map(versionKey));
  return definitions.earlierSecrets
    .filter((one) => used.has(versionKey(one)))
    .map((one) => forCluster(one, keys));
}

/** @param strangers These have the name of a saved definition and differ from it, so they may be somebody else's. */
function ofApplication(
  { scheduler }: Restoring,
  saved: ApplicationRecord,
  strangers: ReadonlySet<string>,
): Step {
  const { down, name, project } = saved;
  const present = scheduler.state().applications[applicationKey(saved)];
  const isForeign = (component: ApplicationPart): boolean =>
    strangers.has(componentKey(component)) ||
    strangers.has(componentKey({ ...component, name: `${project}/${component.name}` })) ||
    ownerOf(scheduler.state(), project, component) !== undefined;
  const missing = componentsWithout(saved.parts, present?.parts ?? []);
  const parts = missing.filter((one) => !isForeign(one));
  return {
    // A repeated restore adds the components that an earlier one had to leave out.
    isSame: present !== undefined && parts.length === 0 ? missing.length === 0 : undefined,
    async create() {
      demand(project, "run");
      const set = { name, project, parts, expectedVersion: present?.version ?? 0, requestId: "" };
      // Neither record may vouch for components of the other whose kind is not known.
      const doubtful = { parts: parts.filter(({ kind }) => mayBeBind(kind)) };
      const binds = present === undefined ? saved.binds : present.binds && (saved.binds ?? doubtful);
      await scheduler.applications.set({ ...set, binds, down: present?.down ?? down });
      return missing
        .filter((one) => !parts.includes(one))
        .map((one) => `another ${componentKey(one)} exists, and is not made its part`);
    },
  };
}

/** @param sources where two have the same name, the earlier one counts */
export async function* restoreDefinitions(
  restoring: Restoring,
  sources: readonly Source[],
  keys: Keys,
): AsyncGenerator<DefinitionOutcome> {
  const strangers = new Set<string>();
  async function take(
    kind: string,
    name: string,
    { stored }: Source,
    step: Step,
  ): Promise<DefinitionOutcome> {
    const outcome = { kind, name, source: stored.id, notes: [], replicas: [] };
    if (step.isSame === false) strangers.add(componentKey({ kind, name }));
    if (step.isSame !== undefined)
      return { ...outcome, result: step.isSame ? DefinitionResult.SAME : DefinitionResult.DIFFERENT };
    try {
      return { ...outcome, result: DefinitionResult.RESTORED, notes: (await step.create()) ?? [] };
    } catch (error) {
      restoring.signal.throwIfAborted();
      return { ...outcome, result: DefinitionResult.FAILED, notes: [messageOf(error)] };
    }
  }
  const { applications, jobs, networks, projects, protections, secrets, services } = merged(sources);
  for (const { name, saved, source } of projects)
    yield await take("project", name, source, ofProject(restoring, saved));
  for (const { name, saved, source } of networks)
    yield await take("network", name, source, ofNetwork(restoring, saved));
  for (const { saved, source } of secrets)
    yield await take(
      kindOf(saved),
      `${saved.project}/${saved.name}`,
      source,
      ofSecret(restoring, saved, keys, source),
    );
  for (const { name, saved, source } of services) {
    const present = restoring.scheduler.state().services[name]?.spec as ServiceSpec | undefined;
    const outcome = await take("service", name, source, {
      isSame: present && isSameService(present, saved),
      create: () => restoreService(restoring, saved, source.stored, earlierSecretsOf(saved, source, keys)),
    });
    yield { ...outcome, replicas: replicaBackups(restoring.backups, saved).map((one) => one.container) };
  }
  // Jobs follow the services, so that none runs before the volumes of the services have their data.
  for (const { name, saved, source } of jobs) {
    const present = restoring.scheduler.state().jobs[name] as Job | undefined;
    yield await take("job", name, source, {
      isSame: present && isSameJob(present, saved),
      create: () => restoreJob(restoring, saved, source.stored),
    });
  }
  for (const { name, saved, source } of applications)
    yield await take("application", name, source, ofApplication(restoring, saved, strangers));
  const withIngress = sources.find(({ definitions }) => definitions.ingress !== undefined);
  if (withIngress?.definitions.ingress !== undefined) {
    const [saved, present] = [withIngress.definitions.ingress, restoring.scheduler.state().ingress];
    const outcome = await take("ingress", INGRESS_NAME, withIngress, {
      isSame: present && sameValue(present.settings, saved),
      create: () => restoreIngress(restoring, saved),
    });
    yield { ...outcome, replicas: [INGRESS_NAME] };
  }
  // These come last, so that no backup is scheduled for a service that has yet to get its data.
  for (const { name, saved, source } of protections)
    yield await take("protection", name, source, ofProtection(restoring, saved));
}
