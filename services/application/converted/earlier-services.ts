/**
 * Finds out whether a converted file already runs as services of no application. Nothing in the cluster names a service's
 * file, and many files have a "db". A false match would overwrite somebody's service, and a missed match would start a
 * second one without the data, so ambiguous cases are refused.
 */

import { isDeepStrictEqual } from "node:util";
import { shortName } from "../../../proto/contract/full-names.ts";
import { programOf } from "../../../proto/contract/image-name.ts";
import { DEFAULT_PROJECT, projectOfSpec, projectsWith } from "../../../proto/contract/rights.ts";
import type { ContainerSpec } from "../../../proto/gen/godwit/v1/spec.ts";
import type { ApiClient } from "../../client/api-client.ts";
import { GRPC, isCallFailure } from "../../client/call-failure.ts";
import type { Application } from "../model.ts";
import { plainServices, VOLUME_BYTES } from "./plain-services.ts";

/** A service of the file, and the cluster's service of that name. */
interface Pair {
  readonly name: string;
  readonly wanted: ContainerSpec;
  readonly present: ContainerSpec;
}

const hasSameProgram = ({ present, wanted }: Pair): boolean =>
  programOf(present.image) === programOf(wanted.image);
const hasSameVariables = ({ present, wanted }: Pair): boolean => isDeepStrictEqual(present.env, wanted.env);

/** `convert` never printed these settings, so somebody has written or edited that service. */
const isEdited = ({ present: { constraints, networking, volumes } }: Pair): boolean =>
  constraints.length > 0 ||
  networking?.networks[0] !== undefined ||
  volumes.some(({ sizeBytes }) => sizeBytes !== VOLUME_BYTES);

const claimsOf = ({ ports, volumes }: ContainerSpec): string[] => [
  ...ports.map(({ hostPort, protocol }) => `port ${hostPort}/${protocol}`),
  ...volumes.map(({ name, shared }) => `${shared === true ? "shared " : ""}volume ${name}`),
];
const sharesClaim = ({ present, wanted }: Pair): boolean =>
  claimsOf(present).some((claim) => claimsOf(wanted).includes(claim));

/** @param isWhole Every service of the file has a pair. */
function verdictOn(pairs: readonly Pair[], isWhole: boolean): "same" | "other" | "doubt" {
  const [isAlike, isUnchanged] = [
    pairs.every(hasSameProgram) && !pairs.some(isEdited),
    pairs.every(hasSameVariables),
  ];
  if (pairs.some(sharesClaim)) return isAlike && (isWhole || isUnchanged) ? "same" : "doubt";
  const isSameWorker = ({ present, wanted }: Pair): boolean =>
    claimsOf(present).length === 0 && isDeepStrictEqual(present.command, wanted.command);
  return isWhole && isAlike && pairs.every(isSameWorker) ? "same" : "other";
}

async function applicationsIn(api: ApiClient) {
  try {
    return (await api.call("listApplications", {})).applications;
  } catch (error) {
    // A leader of version 0.2 has no applications.
    if (isCallFailure(error) && error.code === GRPC.unimplemented) return [];
    throw error;
  }
}

/** If neither field is set, the file is applied as an application. */
interface Earlier {
  /** The plain services to apply instead of the application. */
  readonly services?: Application;
  /** Says why the case is ambiguous, so that nothing may be applied. */
  readonly doubt?: string;
}

export async function earlierServices(api: ApiClient, application: Application): Promise<Earlier> {
  const { name, origin, project } = application;
  if (origin === undefined || project !== undefined) return {};
  // If the caller has only one project, the API uses it for requests that name none.
  const projects = projectsWith((await api.call("whoAmI", {})).grants, "run");
  const only = projects.length === 1 ? projects[0] : undefined;
  const ofServices = origin.project === DEFAULT_PROJECT && only ? only : origin.project;
  const applications = await applicationsIn(api);
  if (applications.some((one) => one.name === name && one.project === (only || name))) return {};
  const owned = applications.flatMap(({ parts }) => parts.filter(({ kind }) => kind === "service"));
  const { services } = await api.call("listServices", {});
  const free = services.filter(
    (one) =>
      one.state !== "removing" &&
      projectOfSpec(one.spec?.template) === ofServices &&
      !owned.some(({ name }) => name === one.name),
  );
  const plain = plainServices(application, origin);
  const pairs = plain.services.flatMap(({ spec: { name: own, template: wanted } }) => {
    const present = free.find((one) => shortName(one.name) === own)?.spec?.template;
    return present && wanted ? { name: own, present, wanted } : [];
  });
  const verdict = verdictOn(pairs, pairs.length === plain.services.length);
  if (verdict !== "doubt") return verdict === "same" ? { services: plain } : {};
  return {
    doubt: `the service ${pairs.find(sharesClaim)?.name} may come from an earlier version of this compose file, and nothing was changed: use "convert --services" to update it, or "convert -p ${name}" for an application beside it`,
  };
}
