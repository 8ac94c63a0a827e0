/** Writes what compose files mean as one of Godwit's own files. Pure. */

import { stringify } from "yaml";

import { serviceFields } from "../../manifest/document.ts";
import { jobFields } from "../../manifest/job.ts";
import { compact, type Fields, sizeText, unlessEmpty, unlessZero } from "../../../proto/settings/plain.ts";
import type { Build, DeclaredNetwork, DeclaredVolume } from "../model.ts";
import { buildFields } from "../native/build.ts";
import type { SourcedValue } from "./declarations.ts";
import type { ComposeApplication } from "./read.ts";

const EXTERNAL = { external: true };

const byName = <T extends { readonly name: string }>(list: readonly T[], fieldsOf: (one: T) => Fields) =>
  compact(Object.fromEntries(list.map((one) => [one.name, fieldsOf(one)])));

function workloadFields(all: Fields, build: Build | undefined): Fields {
  const { name: _, ...rest } = all;
  const fields = { build: build && buildFields(build), ...rest };
  const container = rest["container"] as Fields;
  const { policy, ...delays } = (container["restart"] ?? {}) as Fields;
  return compact(delays) === undefined ? { ...fields, container: { ...container, restart: policy } } : fields;
}

const volumeFields = ({
  bind,
  copies,
  external,
  fileSystem,
  fillFrom,
  follows,
  sizeBytes,
}: DeclaredVolume): Fields =>
  external
    ? EXTERNAL
    : {
        size: sizeText(sizeBytes),
        copies: unlessZero(copies),
        fs: fileSystem,
        from: fillFrom,
        follow: follows,
        bind,
      };

const networkFields = ({ external, range, range6 }: DeclaredNetwork): Fields =>
  external ? EXTERNAL : { range: unlessEmpty(range), range6: unlessEmpty(range6) };

function valueFields({ bind, from, value }: SourcedValue, isSecret: boolean): Fields {
  if (value === "external") return EXTERNAL;
  if (from !== undefined && "file" in from) return { ...from, bind };
  return isSecret ? { env: from?.environment } : { text: value.toString() };
}

/** The paths in the result are absolute, so it means the same wherever it is saved. It holds no secret's value. */
export function applicationText({
  configs,
  jobs,
  name,
  networks,
  secrets,
  services,
  volumes,
}: ComposeApplication): string {
  const fields = {
    application: name,
    services: byName(
      services.map((one) => ({ ...one, name: one.spec.name })),
      ({ build, spec }) => workloadFields(serviceFields(spec), build),
    ),
    jobs: byName(
      jobs.map((one) => ({ ...one, name: one.spec.name })),
      ({ build, spec }) => workloadFields(jobFields(spec), build),
    ),
    volumes: byName(volumes, volumeFields),
    networks: byName(networks, networkFields),
    configs: byName(configs, (config) => valueFields(config, false)),
    secrets: byName(secrets, (secret) => valueFields(secret, true)),
  };
  return stringify(fields, { lineWidth: 0, aliasDuplicateObjects: false });
}
