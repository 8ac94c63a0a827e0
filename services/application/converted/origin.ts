/**
 * `convert` of version 0.2 printed services that belong to no application, and scripts still pass its output to
 * `apply`. So a converted file notes how those services differ from its application. Pure.
 */

import { DEFAULT_PROJECT } from "../../../proto/contract/rights.ts";
import { kindOf } from "../../../proto/contract/secrets.ts";
import type { ContainerSpec } from "../../../proto/gen/godwit/v1/spec.ts";
import type { MapReader } from "../../manifest/reader.ts";
import { compact, type Fields } from "../../../proto/settings/plain.ts";
import { plainName } from "../../../shared/text/path-name.ts";
import { asMapping, childOf, entriesOf, itemsOf, type Tree } from "../../yaml/tree.ts";
import type { Application, ComposeOrigin } from "../model.ts";

/** Version 0.3 ignores keys that begin with "x-", so it can still apply the file. */
export const ORIGIN_KEY = "x-godwit-converted";

const textOf = (tree: Tree | undefined): string | undefined =>
  tree?.kind === "text" ? tree.text : undefined;
const textAt = (tree: Tree | undefined, ...path: string[]): string | undefined =>
  textOf(path.reduce((above, key) => childOf(above, key), tree));

function titlesOf(file: Tree): ComposeOrigin["titles"] {
  const titles: Record<string, string> = {};
  for (const kind of ["volume", "config", "secret"])
    for (const [title, declared] of entriesOf(childOf(file, `${kind}s`))) {
      const name = textAt(declared, "name") ?? textAt(declared, "external", "name");
      const spelled = kind === "volume" ? plainName : String;
      if (name) titles[`${kind} ${spelled(name)}`] = spelled(title);
    }
  return titles;
}

function impliedOf(service: Tree, template: ContainerSpec, titles: ComposeOrigin["titles"]): string[] {
  const isMounted = (kind: string, name: string): boolean =>
    itemsOf(childOf(service, `${kind}s`)).some((entry) => {
      const source = textAt(entry, "source") ?? textOf(entry)?.split(":", 1)[0] ?? "";
      return /^\w/.test(source) && plainName(source) === plainName(titles[`${kind} ${name}`] ?? name);
    });
  const ports = itemsOf(childOf(service, "ports")).flatMap(
    (entry) => (textAt(entry, "published") ?? textOf(entry))?.split(/\D/) ?? [],
  );
  const environment = childOf(service, "environment");
  const variables = environment && asMapping(environment);
  const settings: (readonly [setting: string, isGiven: unknown])[] = [
    ["image", textAt(service, "image")],
    ["restart", textAt(service, "restart") ?? textAt(service, "deploy", "restart_policy", "condition")],
    ...["interval", "timeout"].map(
      (key) => [`health ${key}`, !template.health || textAt(service, "healthcheck", key)] as const,
    ),
    ...Object.keys(template.env).map(
      (name) => [`env ${name}`, textAt(variables, name) !== undefined] as const,
    ),
    ...template.ports.map(({ hostPort }) => [`port ${hostPort}`, ports.includes(String(hostPort))] as const),
    ...template.volumes.map(({ name }) => [`volume ${name}`, isMounted("volume", name)] as const),
    ...template.secrets.map(
      (one) => [`${kindOf(one)} ${one.name}`, isMounted(kindOf(one), one.name)] as const,
    ),
  ];
  return settings.flatMap(([setting, isGiven]) => (isGiven ? [] : setting));
}

export function originOf(file: Tree, { jobs, services }: Application): ComposeOrigin {
  const titles = titlesOf(file);
  const templates = new Map([...services, ...jobs].map(({ spec }) => [spec.name, spec.template]));
  const implied = entriesOf(childOf(file, "services")).flatMap(([title, service]) => {
    const template = templates.get(plainName(title));
    return template ? impliedOf(service, template, titles).map((one) => `${plainName(title)} ${one}`) : [];
  });
  return { project: plainName(textAt(file, "name") ?? DEFAULT_PROJECT), titles, implied };
}

export const originFields = ({ implied, project, titles }: ComposeOrigin): Fields => ({
  project,
  titles: compact(titles),
  implied: implied.length === 0 ? undefined : [...implied],
});

export const readOrigin = (document: MapReader): ComposeOrigin | undefined =>
  document.within(ORIGIN_KEY, "the mapping that convert has printed", (map) => ({
    project: map.text("project") ?? DEFAULT_PROJECT,
    titles: map.assignments("titles") ?? {},
    implied: map.texts("implied") ?? [],
  }));
