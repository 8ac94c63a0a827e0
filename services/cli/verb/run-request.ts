/** Makes a container's spec of the arguments of `run`, in either order. */

import { randomBytes } from "node:crypto";
import { impliedProject, projectInName, shortName } from "../../../proto/contract/full-names.ts";
import { DEFAULT_PROJECT, projectsWith } from "../../../proto/contract/rights.ts";
import { isVolume } from "../../../proto/contract/volumes.ts";
import { type ContainerSpec, RestartPolicy, Sandbox } from "../../../proto/gen/godwit/v1/spec.ts";
import { GodwitError } from "../../../shared/error.ts";
import { missingImages } from "../../application/pull.ts";
import type { ApiClient } from "../../client/api-client.ts";
import { MAX_ENV_FILE_BYTES, parseEnvFile } from "../docker/env-file.ts";
import { generatedName, type Reading, settleOrder } from "../docker/run-order.ts";
import type { OutputFormat } from "../output.ts";
import { formatBytes } from "../../../shared/text/quantity.ts";
import { inputName, readText } from "../../local/read-input.ts";
import { remark } from "../../local/say.ts";

export interface RunFlags {
  readonly api?: string;
  readonly output: OutputFormat;
  readonly detach: boolean;
  readonly attach: boolean;
  readonly dryRun: boolean;
  readonly name?: string;
  readonly entrypoint?: string;
  readonly envFile: readonly string[];
  readonly pull: "missing" | "always" | "never";
  readonly restart?: RestartPolicy;
}

export interface RunArguments {
  /** The spec as far as the flags of settings give it. */
  readonly settings: ContainerSpec;
  readonly reading: Reading;
  readonly operands: readonly string[];
}

export interface RunRequest {
  readonly spec: ContainerSpec;
  readonly isDockers: boolean;
}

const RUN_VOLUME_BYTES = 10 * 2 ** 30;

const invalid = (message: string): GodwitError => new GodwitError("invalid", message);

async function orderOf(api: ApiClient, { operands, reading, settings }: RunArguments) {
  if (reading.order !== "unsure") return reading.order;
  const missing = await missingImages(api, operands.slice(0, 2), settings.project);
  const order = settleOrder(reading, operands, (name) => !missing.includes(name));
  const flag = operands.find((word) => /^-./.test(word));
  if (order === "godwit" && flag !== undefined)
    throw invalid(`cannot tell what '${flag}' belongs to; put flags before the name, and a command after --`);
  return order;
}

async function variablesOf(files: readonly string[]): Promise<Record<string, string>> {
  let variables = {};
  for (const file of files) {
    const text = await readText(file, MAX_ENV_FILE_BYTES).catch((cause: unknown) => {
      if (cause instanceof GodwitError) throw cause;
      throw invalid(`cannot read --env-file ${file}: ${(cause as NodeJS.ErrnoException).code}`);
    });
    variables = { ...variables, ...parseEnvFile(text, inputName(file), process.env) };
  }
  return variables;
}

/** A name without a project means a volume of the container's project, whichever others the caller can see. */
async function hasVolume(api: ApiClient, spec: ContainerSpec, name: string): Promise<boolean> {
  const { volumes } = await api.call("listVolumes", {});
  const namesakes = volumes.filter(({ volume }) => shortName(volume?.name ?? "") === shortName(name));
  if (namesakes.length === 0) return false;
  const project =
    projectInName(name) ||
    spec.project ||
    impliedProject(projectsWith((await api.call("whoAmI", {})).grants, "run"), spec.name);
  return namesakes.some(({ volume }) => volume?.project === (project || DEFAULT_PROJECT));
}

/** As in Docker, a missing volume is created. This gives its mount the size that is needed for that. */
async function withNewVolumes(api: ApiClient, spec: ContainerSpec): Promise<ContainerSpec> {
  const volumes = spec.volumes.map(async (mount) => {
    if (!isVolume(mount) || mount.sizeBytes > 0 || (await hasVolume(api, spec, mount.name))) return mount;
    remark(
      `notice: the new volume ${mount.name} gets ${formatBytes(RUN_VOLUME_BYTES)}; ':size=' sets another size`,
    );
    return { ...mount, sizeBytes: RUN_VOLUME_BYTES };
  });
  return { ...spec, volumes: await Promise.all(volumes) };
}

export async function requestOf(api: ApiClient, given: RunArguments, flags: RunFlags): Promise<RunRequest> {
  const { operands, settings } = given;
  const isDockers = (await orderOf(api, given)) === "docker";
  if (!isDockers && flags.name !== undefined) throw invalid("with --name, all flags stand before the image");
  const [image, ...rest] = operands.slice(isDockers ? 0 : 1);
  if (image === undefined)
    throw invalid(
      "missing required argument 'image'; use 'run NAME IMAGE', or -d, --rm or --name before an image",
    );
  const name = isDockers ? (flags.name ?? generatedName(image, randomBytes(3).toString("hex"))) : operands[0];
  const words = isDockers && rest[0] === "--" ? rest.slice(1) : rest;
  const { autoRemove = false, sandbox } = settings;
  const isOneOff = isDockers || flags.attach || autoRemove || Boolean(sandbox?.tty ?? sandbox?.interactive);
  const attached = isOneOff && !flags.detach;
  if (attached && flags.output === "json" && !flags.dryRun)
    throw invalid("an attached container prints its own output; add -d to -o json");
  const spec: ContainerSpec = {
    ...settings,
    name: name ?? "",
    image,
    command: flags.entrypoint ? [flags.entrypoint, ...words] : [...words],
    keepEntrypoint: settings.keepEntrypoint || (isDockers && flags.entrypoint === undefined),
    env: { ...(await variablesOf(flags.envFile)), ...settings.env },
    restart: flags.restart ?? (isDockers || attached || autoRemove ? RestartPolicy.NEVER : settings.restart),
    sandbox: attached ? { ...(sandbox ?? Sandbox.create()), attached } : sandbox,
  };
  if (autoRemove && spec.restart !== RestartPolicy.NEVER)
    throw invalid("--rm removes the container when it ends, so it cannot have --restart");
  if (flags.entrypoint === "" && words.length === 0) throw invalid("an empty --entrypoint needs a command");
  return { spec: isDockers ? await withNewVolumes(api, spec) : spec, isDockers };
}
