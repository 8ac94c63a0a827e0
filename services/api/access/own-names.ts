/**
 * Scopes names to projects. Somebody who may only run things in some projects says "web" and gets "web.shop", so that
 * each team can have a "web". Those who may run things everywhere get the plain name that they ask for.
 */

import { projectInName, shortName } from "../../../proto/contract/full-names.ts";
import { DEFAULT_PROJECT, projectOfSpec } from "../../../proto/contract/rights.ts";
import { isVolume } from "../../../proto/contract/volumes.ts";
import type { ContainerSpec, Membership } from "../../../proto/gen/godwit/v1/spec.ts";
import type { Scheduler } from "../../../scheduler/mod.ts";
import type { StateContainer } from "../view/container.ts";
import { imageNameToRun } from "./images.ts";
import { may } from "./scope.ts";

export type Names = Pick<Scheduler, "idOf" | "state">;
type Kind = "container" | "service" | "job" | "volume" | "network";

/** Returns the project of the thing with this full name, or undefined if there is none. */
function ownerOf(names: Names, kind: Kind, name: string): string | undefined {
  const state = names.state();
  if (kind === "container") return projectOfSpec(state.containers[names.idOf(name) ?? ""]?.spec);
  if (kind === "service" || kind === "job") return projectOfSpec(state[`${kind}s`][name]?.spec?.template);
  return state[`${kind}s`][name]?.project;
}

/** Returns the full name of the project's resource with this name, or else the full name that a new resource would get. */
export function fullName(names: Names, kind: Kind, given: string, inProject: string): string {
  if (given === "" || given.split(".", 3).length > 2) return given;
  const [plain, project] = [shortName(given), projectInName(given) ?? (inProject || DEFAULT_PROJECT)];
  const own = `${plain}.${project}`;
  if (ownerOf(names, kind, plain) === project && (given === plain || ownerOf(names, kind, own) === undefined))
    return plain;
  return may("run") && ownerOf(names, kind, own) === undefined ? given : own;
}

/** Images have their project before their name, as in registries. */
export const ownImageName = (given: string, project: string | undefined): string =>
  project === undefined || may("run") || given.startsWith(`${project}/`) ? given : `${project}/${given}`;

/**
 * Expands the names by which a specification refers to other resources. An update keeps the references that it had before.
 * @param isTemplate only the shared volumes of a service's template have names of their own
 */
export function withFullNames(
  names: Names,
  spec: ContainerSpec,
  before: StateContainer["spec"],
  isTemplate: boolean,
  isJob = false,
): ContainerSpec {
  const project = spec.project || DEFAULT_PROJECT;
  const { networks } = names.state();
  const ofNetwork = (one: Membership): Membership =>
    one.network === "default" ||
    networks[one.network]?.project === "" ||
    networks[one.network]?.guests?.projects.includes(project)
      ? one
      : { ...one, network: fullName(names, "network", one.network, project) };
  const ofRule = (from: string): string => {
    const [, kind, name = ""] = /^(container|service):(.*)$/s.exec(from) ?? [];
    const isKept = !isTemplate && before?.networking?.allow.some((one) => one.from === from) === true;
    return kind === undefined || isKept ? from : `${kind}:${fullName(names, kind as Kind, name, project)}`;
  };
  const isNew = isTemplate || before === undefined;
  return {
    ...spec,
    name: fullName(names, "container", spec.name, project),
    image: isNew ? imageNameToRun(names.state(), spec.image, project) : spec.image,
    volumes: spec.volumes.map((one) =>
      isVolume(one) && (!isTemplate || isJob || one.shared)
        ? { ...one, name: fullName(names, "volume", one.name, project) }
        : one,
    ),
    networking: spec.networking && {
      ...spec.networking,
      networks: spec.networking.networks.map(ofNetwork),
      lan: spec.networking.lan && ofNetwork(spec.networking.lan),
      allow: spec.networking.allow.map((rule) => ({ ...rule, from: ofRule(rule.from) })),
    },
  };
}
