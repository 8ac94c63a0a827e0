/** Reads the image of a service, and how it is built. It looks at none of the build's files. */

import type { Build, BuildSecret } from "../model.ts";
import type { Declarations } from "./declarations.ts";
import { pathOf } from "./files.ts";
import type { Section, Value } from "./section.ts";

function secretOf(item: Value, declarations: Declarations): BuildSecret | [] {
  const long = item.tree?.kind === "map" ? item.section() : undefined;
  long?.refuse(["uid", "gid", "mode"], "RUN --mount sets this for a secret of a build");
  const title = (long?.get("source") ?? item).text() ?? "";
  const id = long?.get("target").text() || title;
  const source = declarations.secretSource(title);
  if (source !== undefined) return { id, ...source };
  return (
    item.lose(`a build needs the secret ${title} with a file or a variable at the top of the file`) ?? []
  );
}

function buildOf(value: Value, declarations: Declarations): Build {
  const isShort = value.tree?.kind === "text";
  const section = (isShort ? value.child(undefined) : value).section();
  const context = isShort ? value : section.get("context");
  const path = context.text() || ".";
  if (/^(\w+:\/\/|git@|github\.com\/)/.test(path))
    context.mistake("the context must be a folder, so clone or unpack it first");
  const [dockerfile, dockerfileInline] = [
    section.get("dockerfile").text(),
    section.get("dockerfile_inline").text(),
  ];
  if (dockerfile && dockerfileInline) value.mistake("give only one of dockerfile and dockerfile_inline");
  section.ignore("cache_from", "cache_to", "labels", "platforms", "provenance", "sbom", "tags");
  for (const flag of [section.get("no_cache"), section.get("pull")])
    if (flag.flag() === true) flag.remark("only 'godwit apply --no-cache' builds an image afresh");
  const stages = section.get("no_cache_filter");
  if (stages.items().length > 0) stages.remark("only 'godwit apply --no-cache' builds a stage afresh");
  section.refuse(
    [
      "additional_contexts",
      "entitlements",
      "extra_hosts",
      "isolation",
      "privileged",
      "shm_size",
      "ssh",
      "ulimits",
    ],
    "Godwit's builds have no such setting",
    ["false"],
  );
  section.refuse(["network"], "a build has the network host or none", ["default", "host", "none"]);
  const args = section
    .get("args")
    .entries()
    .flatMap(([name, one]) => {
      const text = one.isGiven ? one.text() : one.origin.file.variables.get(name);
      one.report.spend(one.place, text?.length ?? 0);
      return text === undefined ? [] : [[name, text] as const];
    });
  const secrets = section
    .get("secrets")
    .items()
    .flatMap((item) => secretOf(item, declarations));
  const build = {
    context: pathOf(declarations.files, context.origin, path),
    dockerfile: dockerfile || undefined,
    dockerfileInline: dockerfileInline || undefined,
    args: Object.fromEntries(args),
    target: section.get("target").text() || undefined,
    network: (["host", "none"] as const).find((word) => word === section.get("network").text()),
    secrets: [...new Map(secrets.map((one) => [one.id, one])).values()],
  };
  value.finish();
  return build;
}

/** @param usual The default image name, for a service without `image`. */
export function imageOf(
  service: Section,
  usual: string,
  declarations: Declarations,
): { image: string; build?: Build } {
  const [given, value, policy] = [
    service.get("image").text(),
    service.get("build"),
    service.get("pull_policy"),
  ];
  const [image, when] = [given || usual, policy.text() || "missing"];
  if (!given && !value.isGiven) service.value.mistake('"image" is missing');
  if (!["missing", "if_not_present", "build"].includes(when))
    policy.remark("an image is pulled if the cluster lacks it, and 'godwit image pull' renews it");
  if (!value.isGiven) return { image };
  const { mistakes } = value.report;
  const before = mistakes.length;
  const build = buildOf(value, declarations);
  if ((!given || when === "build") && !value.report.waives("build")) return { image, build };
  // This service can run without its build, so errors in `build` are not fatal.
  const obstacles = mistakes.splice(before);
  for (const { message, place } of obstacles)
    value.report.remark(
      place,
      `${image} is not built, and must be in the cluster or in its registry: ${message}`,
    );
  return obstacles.length > 0 ? { image } : { image, build: { ...build, fallback: true } };
}
