/** Translates the common part of a docker-compose file into Godwit's services, and lists the rest. Pure. */

import { GodwitError } from "../../../shared/error.ts";
import { commandWords } from "../command-words.ts";
import { addPort } from "../placement-flags.ts";

type Mapping = Readonly<Record<string, unknown>>;

export interface Converted {
  readonly services: readonly object[];
  /** Each names a place in the file, and says what became of it. */
  readonly remarks: readonly string[];
}

/** Compose's volumes have no size, and Godwit's need one. */
const VOLUME_SIZE = "10g";
const RESTARTS: Mapping = { no: "never", none: "never", any: "always", "unless-stopped": "always" };
const WHY_NOT: Mapping = {
  build: "build the image, and import it",
  container_name: "a service's containers are named after it",
  depends_on: "services start side by side, and one that fails is restarted",
  env_file: "its variables are missing; 'docker compose config' puts them into the file",
  networks: "all services of a project reach each other by name",
  privileged: "capAdd gives single capabilities",
};

const isMapping = (value: unknown): value is Mapping =>
  typeof value === "object" && value !== null && !Array.isArray(value);
const listOf = (value: unknown): unknown[] => (value === undefined || value === null ? [] : [value].flat());
const isEmpty = (value: unknown): boolean =>
  value === undefined || (typeof value === "object" && Object.keys(value ?? {}).length === 0);
const compact = (fields: Mapping): Mapping =>
  Object.fromEntries(Object.entries(fields).filter(([, one]) => !isEmpty(one)));
const nameOf = (given: string): string =>
  given
    .toLowerCase()
    .replace(/[^a-z0-9]+/g, "-")
    .replace(/^-|-$/g, "");

/** One mapping of the file. It remembers which keys were used, so that none is dropped silently. */
class Section {
  readonly #fields: Mapping;
  readonly #path: string;
  readonly #remarks: string[];
  readonly #used = new Set<string>();
  readonly #inner: Section[] = [];

  constructor(fields: unknown, path: string, remarks: string[]) {
    this.#fields = isMapping(fields) ? fields : {};
    this.#path = path;
    this.#remarks = remarks;
  }

  remark(key: string, text: string): [] {
    this.#remarks.push(`${this.#path}${key}: ${text}`);
    return [];
  }
  take(key: string): unknown {
    this.#used.add(key);
    return this.#fields[key] ?? undefined;
  }
  /** Compose writes a dollar sign twice, and replaces variables. */
  plain(key: string, value: unknown): string {
    const text = typeof value === "string" ? value : JSON.stringify(value);
    if (/\$[{a-z_]/i.test(text.replaceAll("$$", "")))
      this.remark(key, "a variable is not replaced; 'docker compose config' does that");
    return text.replaceAll("$$", () => "$");
  }
  text(key: string): string | undefined {
    const value = this.take(key);
    return value === undefined ? undefined : this.plain(key, value);
  }
  texts(key: string): string[] {
    return listOf(this.take(key)).map((one) => this.plain(key, one));
  }
  flag(key: string): true | undefined {
    return this.text(key) === "true" || undefined;
  }
  within(key: string, fields = this.take(key)): Section {
    const section = new Section(fields, `${this.#path}${key}.`, this.#remarks);
    this.#inner.push(section);
    return section;
  }
  finish(): void {
    for (const key of Object.keys(this.#fields)) {
      if (this.#used.has(key) || key.startsWith("x-")) continue;
      this.remark(key, Object.hasOwn(WHY_NOT, key) ? `left out; ${String(WHY_NOT[key])}` : "left out");
    }
    for (const section of this.#inner) section.finish();
  }
}

function assignments(service: Section, key: string): Mapping {
  const given = service.take(key);
  const pairs = isMapping(given)
    ? Object.entries(given)
    : listOf(given).map((one) => String(one).split(/=(.*)/s));
  return Object.fromEntries(
    pairs.flatMap(([name = "", value]) =>
      value === undefined || value === null
        ? service.remark(`${key}.${name}`, "left out; it takes its value from the shell")
        : [[name, service.plain(`${key}.${name}`, value)]],
    ),
  );
}

function words(service: Section, key: string): string[] {
  const given = service.texts(key);
  if (typeof service.take(key) !== "string" || !given[0]) return given.filter(Boolean);
  // Compose splits the text without a shell, so the shell's signs are ordinary letters in it.
  const quoted = given[0].replace(/'[^']*'|"(?:[^"\\]|\\.)*"|\\.|([$`|&;<>*?()])/gs, (all, sign) =>
    sign ? `\\${all}` : all,
  );
  try {
    return commandWords(quoted);
  } catch {
    return service.remark(key, "left out; a quote is not closed");
  }
}

function port(service: Section, given: unknown): string | [] {
  const long = isMapping(given) ? service.within("ports", given) : undefined;
  const sides = ["host_ip", "published", "target"].flatMap((key) => long?.text(key) ?? []);
  const text = long ? `${sides.join(":")}/${long.text("protocol") ?? "tcp"}` : service.plain("ports", given);
  if (text.startsWith("127."))
    return service.remark("ports", `${text} is left out; a cluster has no single localhost`);
  try {
    addPort(text, []);
    return text;
  } catch {
    return service.remark("ports", `${text} is left out; write it as HOST:CONTAINER`);
  }
}

function volume(service: Section, given: unknown): string | [] {
  const long = isMapping(given) ? service.within("volumes", given) : undefined;
  long?.take("type");
  const [source = "", path = "", mode] = long
    ? [long.text("source"), long.text("target"), long.flag("read_only") && "ro"]
    : service.plain("volumes", given).split(":");
  if (!/^\w/.test(source) || path === "")
    return service.remark(
      "volumes",
      `${source || path} is left out; use a named volume, or 'godwit config set' for a file`,
    );
  service.remark(
    "volumes",
    `each replica gets its own ${source} of ${VOLUME_SIZE}, which other services cannot share`,
  );
  return `${nameOf(source)}:${path}:${mode?.split(",").includes("ro") ? "ro," : ""}size=${VOLUME_SIZE}`;
}

function files(service: Section, kind: "secret" | "config"): string[] {
  return listOf(service.take(`${kind}s`)).map((given) => {
    const long = isMapping(given) ? service.within(`${kind}s`, given) : undefined;
    const name = long?.text("source") ?? service.plain(`${kind}s`, given);
    const path = long?.text("target") ?? (kind === "config" ? `/${name}` : "");
    service.remark(`${kind}s`, `store ${name} first, with 'godwit ${kind} set ${name} FILE'`);
    if (path.startsWith("/") && !path.startsWith("/run/")) return `${name}:${path}`;
    if (path !== "" && path.split("/").at(-1) !== name)
      service.remark(`${kind}s`, `${name} keeps its name, and is not ${path}`);
    return name;
  });
}

function health(check: Section): Mapping {
  const isText = typeof check.take("test") === "string";
  const [form, ...rest] = isText ? ["CMD-SHELL", ...check.texts("test")] : check.texts("test");
  if (check.flag("disable") || form === "NONE") return { noHealthcheck: true };
  if (form === undefined) return {};
  const command = form === "CMD-SHELL" ? ["/bin/sh", "-c", rest.join(" ")] : rest;
  const [interval, timeout, retries, startPeriod] = ["interval", "timeout", "retries", "start_period"].map(
    (key) => check.text(key),
  );
  return {
    health: compact({ command, interval, timeout, retries: retries && Number(retries), startPeriod }),
  };
}

function container(service: Section, deploy: Section, name: string, project: string | undefined): Mapping {
  const limits = deploy.within("resources").within("limits");
  const [entrypoint, command] = [words(service, "entrypoint"), words(service, "command")];
  const restart = (service.text("restart") ?? deploy.within("restart_policy").text("condition"))?.split(
    ":",
  )[0];
  return compact({
    image: service.text("image") ?? name,
    command: [...entrypoint, ...command],
    keepEntrypoint: (service.take("entrypoint") === undefined && command.length > 0) || undefined,
    project,
    env: assignments(service, "environment"),
    workdir: service.text("working_dir"),
    user: service.text("user"),
    hostname: service.text("hostname"),
    labels: assignments(service, "labels"),
    publish: listOf(service.take("ports")).flatMap((one) => port(service, one)),
    volumes: listOf(service.take("volumes")).flatMap((one) => volume(service, one)),
    secrets: files(service, "secret"),
    configs: files(service, "config"),
    limits: compact({
      memory: service.text("mem_limit") ?? limits.text("memory"),
      cpus: service.text("cpus") ?? limits.text("cpus"),
      pids: service.text("pids_limit") ?? limits.text("pids"),
    }),
    ...health(service.within("healthcheck")),
    restart: restart !== undefined && Object.hasOwn(RESTARTS, restart) ? RESTARTS[restart] : restart,
    stopGrace: service.text("stop_grace_period"),
    stopSignal: service.text("stop_signal"),
    init: service.flag("init"),
    readOnly: service.flag("read_only"),
    tmpfs: service.texts("tmpfs"),
    capAdd: service.texts("cap_add"),
    capDrop: service.texts("cap_drop"),
  });
}

export function convertCompose(file: unknown): Converted {
  const remarks: string[] = [];
  const top = new Section(file, "", remarks);
  const given = top.take("services");
  if (!isMapping(given))
    throw new GodwitError("invalid", 'this is not a docker-compose file: it has no "services"');
  // The services' own mounts say what these declare.
  for (const key of ["version", "volumes", "secrets", "configs"]) top.take(key);
  const project = top.text("name");
  const services = Object.entries(given).map(([title, fields]) => {
    const [service, name] = [top.within(`services.${title}`, fields), nameOf(title)];
    if (name !== title)
      top.remark(`services.${title}`, `renamed to ${name}, which the other services must now use`);
    // These ports are open to the rest of the project anyway.
    service.take("expose");
    const deploy = service.within("deploy");
    const replicas = Number(deploy.text("replicas") ?? service.text("scale") ?? 1);
    return { name, replicas, container: container(service, deploy, name, project && nameOf(project)) };
  });
  top.finish();
  return { services, remarks: [...new Set(remarks)] };
}
