/** Decides which images of an application have to be built. It needs no builder, and asks no registry. */

import { isDeepStrictEqual } from "node:util";
import {
  imageCalled,
  isBuildableName,
  shortestImageName,
  withCaseOnlyInTag,
} from "../../../proto/contract/image-name.ts";
import type { ImageInfo } from "../../../proto/gen/godwit/v1/api.ts";
import { GodwitError, messageOf } from "../../../shared/error.ts";
import type { ApiClient } from "../../client/api-client.ts";
import type { Application, Place } from "../model.ts";
import type { PlanOptions, Refusal } from "../plan.ts";
import { usableImages } from "../pull-place.ts";
import { mayPull } from "../pull.ts";
import { baseCalled, hasBaseChanged, siblingCalled, type Target } from "./bases.ts";
import { hasInputs, readDockerfile } from "./inputs.ts";

export interface PlannedBuild extends Target {
  /** Why the cluster's image is replaced; undefined if the cluster has no such image yet. */
  readonly reason: string | undefined;
  /** The image is built only if its registry does not supply it. */
  readonly pullsFirst: boolean;
}

export interface BuildPlan {
  readonly builds: PlannedBuild[];
  readonly refusals: Refusal[];
  readonly notices: string[];
}

interface Wish extends Target {
  readonly place: Place;
  /** False for the generated name of a compose service without `image`, which no registry has. */
  readonly hasOwnName: boolean;
}

const wishesOf = (application: Application, project: string): Wish[] =>
  [...application.jobs, ...application.services].flatMap(({ build, imagePlace: place, spec }) => {
    const name = withCaseOnlyInTag(spec.template?.image ?? "");
    const hasOwnName = name !== `${application.name}-${spec.name}`;
    return build === undefined
      ? []
      : { name, storedName: `${project}/${name}`, project, build, place, hasOwnName };
  });

/** Returns the names of the image's bases, and the reason if `present` is outdated. */
async function compare(wish: Wish, present: ImageInfo | undefined, images: readonly ImageInfo[]) {
  if (!isBuildableName(wish.storedName))
    throw new GodwitError("invalid", "a built image cannot have this name");
  const dockerfile = readDockerfile(wish.build);
  // The ONBUILD of a base may have needed further stages.
  const bases = [...dockerfile.images, ...(present?.build?.bases ?? []).map(({ name }) => name)];
  if (present?.build === undefined)
    return { bases, reason: present && "the cluster's was not built from these files" };
  if (!(await hasInputs(wish.build, dockerfile, present.build.inputs)))
    return { bases, reason: "its files or settings have changed" };
  const changed = bases.find((name) => {
    const base = baseCalled(images, name, wish);
    return base !== undefined && base !== present && hasBaseChanged(present, name, base);
  });
  return { bases, reason: changed && `${changed} has changed` };
}

export async function planBuilds(
  api: ApiClient,
  application: Application,
  project: string,
  { builds: mode }: PlanOptions,
): Promise<BuildPlan> {
  const plan: BuildPlan = { builds: [], refusals: [], notices: [] };
  const wishes = wishesOf(application, project);
  if (wishes.length === 0 || mode === "none") return plan;
  const [listed, { grants }] = await Promise.all([api.call("listImages", {}), api.call("whoAmI", {})]);
  const images = usableImages(listed.images, grants, project);
  const unchanged = new Map<Wish, readonly string[]>();
  for (const [wish, ...twins] of Map.groupBy(wishes, ({ name }) => shortestImageName(name)).values()) {
    if (wish === undefined) continue;
    const { build, name, place } = wish;
    const present = imageCalled(images, name, [project]);
    if (mode === undefined) {
      if (present !== undefined)
        plan.notices.push(`the image ${name} is used as it is: only "godwit apply" builds images`);
      continue;
    }
    const isOptional = build.fallback === true && mode !== "all";
    const isOurs = present?.build !== undefined && present.project === project;
    if (isOptional && present !== undefined && !isOurs) {
      plan.notices.push(
        `the cluster's image ${present.name} is used; --build builds it from the files instead`,
      );
      continue;
    }
    try {
      if (twins.some((twin) => !isDeepStrictEqual({ ...twin.build, fallback: 0 }, { ...build, fallback: 0 })))
        throw new GodwitError(
          "invalid",
          "several services build it in different ways; give each its own image",
        );
      const { bases, reason = present && mode === "all" ? "a flag asks for it" : undefined } = await compare(
        wish,
        present,
        images,
      );
      const pullsFirst = isOptional && present === undefined && wish.hasOwnName && mayPull(name);
      if (present !== undefined && reason === undefined) unchanged.set(wish, bases);
      else plan.builds.push({ ...wish, reason, pullsFirst });
    } catch (error) {
      const message = `cannot build ${name}: ${messageOf(error)}`;
      // A file that names an image also works on a machine without the sources.
      const lacksSources = error instanceof GodwitError && error.code === "not-found";
      if (isOptional && (isOurs ? lacksSources : mayPull(name)))
        plan.notices.push(`${message}; ${isOurs ? "the cluster's image is used" : "it is pulled"}`);
      else plan.refusals.push({ place, message, byRule: false });
    }
  }
  // The loop also visits the builds that it adds.
  for (const base of plan.builds)
    for (const [wish, bases] of unchanged)
      if (bases.some((name) => siblingCalled([base], name, wish)) && unchanged.delete(wish))
        plan.builds.push({ ...wish, reason: `${base.name} is built`, pullsFirst: false });
  return plan;
}
