/** Reads and writes the key `build` of a service or a job. It looks at none of the build's files. Pure. */

import { resolve } from "node:path";
import type { MapReader } from "../../manifest/reader.ts";
import { compact, type Fields } from "../../../proto/settings/plain.ts";
import type { Build, BuildSecret } from "../model.ts";

function secretOf(map: MapReader): BuildSecret {
  map.require("id", "what RUN --mount calls the secret");
  if (map.has("file") === map.has("env")) map.report("env", "give one of file and env");
  return {
    id: map.text("id", "a name") ?? "",
    file: map.text("file", "the path of a file"),
    env: map.text("env", "the name of an environment variable"),
  };
}

function longForm(map: MapReader): Build {
  if (map.has("dockerfile") && map.has("dockerfileInline"))
    map.report("dockerfileInline", "give only one of dockerfile and dockerfileInline");
  return {
    context: map.text("context", "the path of a folder") ?? ".",
    dockerfile: map.text("dockerfile", "the path of a file"),
    dockerfileInline: map.text("dockerfileInline"),
    args: map.assignments("args") ?? {},
    target: map.text("target", "the name of a stage"),
    network: map.choice("network", { host: "host", none: "none" }),
    secrets: map.each("secrets", "a list such as [{id: token, env: TOKEN}]", secretOf) ?? [],
    fallback: map.flag("fallback"),
  };
}

/** The result must still be passed through `located`. */
export const buildOf = (map: MapReader): Build | undefined =>
  map.wordOrWithin(
    "build",
    "a folder, or a mapping with context, dockerfile, args, …",
    (context) => ({ context, args: {}, secrets: [] }),
    longForm,
  );

/** Makes the paths absolute, and looks up the variables of secrets. */
export const located = (build: Build, folder = "/", environment: NodeJS.Dict<string> = {}): Build => ({
  ...build,
  context: resolve(folder, build.context),
  secrets: build.secrets.map(({ env = "", file, id }) =>
    file === undefined
      ? { id, env, value: Object.hasOwn(environment, env) ? environment[env] : undefined }
      : { id, file: resolve(folder, file) },
  ),
});

export const buildFields = (build: Build): Fields => ({
  ...build,
  args: compact(build.args),
  secrets:
    build.secrets.length === 0 ? undefined : build.secrets.map(({ env, file, id }) => ({ id, file, env })),
});
