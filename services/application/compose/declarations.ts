/** Reads the volumes, networks, configs and secrets at the top of a compose file, as far as services use them. */

import { isFullName } from "../../../proto/contract/full-names.ts";
import { MAX_SECRET_BYTES } from "../../../proto/contract/secrets.ts";
import { DEFAULT_NETWORK } from "../../../proto/contract/network.ts";
import { formatBytes } from "../../../shared/text/quantity.ts";
import type { BuildSecret, DeclaredNetwork, DeclaredValue, DeclaredVolume } from "../model.ts";
import { type Files, pathOf, whyMissing } from "./files.ts";
import { digestOf, plainName } from "../../../shared/text/path-name.ts";
import { Register } from "./register.ts";
import type { Section, Value } from "./section.ts";
import { childOf } from "../../yaml/tree.ts";

/** `convert` writes where a value comes from, and not the value. */
export interface SourcedValue extends DeclaredValue {
  readonly from?: { readonly file: string } | { readonly environment: string };
}

export interface UsedNetwork {
  /** DEFAULT_NETWORK stands for the project's own network. */
  readonly name: string;
  readonly isInternal: boolean;
}

type Kind = "volume" | "network" | "config" | "secret";

/** The file's default network gets this name if it has to be a private one. */
const PRIVATE_DEFAULT = "default-network";

/** Reads the extension with which a compose file gives a volume the settings that only Godwit has. */
export function volumeSettings(of: Section): Pick<DeclaredVolume, "sizeBytes" | "copies" | "fileSystem"> {
  const own = of.within("x-godwit");
  return {
    sizeBytes: own.get("size").bytes() ?? 0,
    copies: own.get("copies").count() ?? 0,
    fileSystem: own.get("fs").text(),
  };
}

const externalName = (given: string): string => (isFullName(given) ? given : plainName(given));

function identityOf(title: string, declared: Section): { name: string; external: boolean } {
  const external = declared.get("external");
  const older = external.tree?.kind === "map" ? external.section().get("name") : undefined;
  declared.ignore("labels");
  return {
    name: declared.get("name").text() || older?.text() || title,
    external: older !== undefined || external.flag() === true,
  };
}

export class Declarations {
  readonly files: Files;
  readonly volumes = new Register<DeclaredVolume>();
  readonly networks = new Register<DeclaredNetwork>();
  readonly configs = new Register<SourcedValue>();
  readonly secrets = new Register<SourcedValue>();
  readonly #declared = new Map<string, Value>();

  constructor(top: Section, files: Files) {
    this.files = files;
    for (const kind of ["volume", "network", "config", "secret"])
      for (const [title, one] of top.get(`${kind}s`).entries())
        this.#declared.set(`${kind} ${title}`, one.child(one.tree, "", `${kind} ${title}`));
  }

  #find(kind: Kind, title: string, by: Value): Section {
    const declared = this.#declared.get(`${kind} ${title}`);
    if (declared === undefined && !(kind === "network" && title === DEFAULT_NETWORK))
      by.lose(
        `${title} is not among the ${kind}s at the top of the file`,
        kind === "volume" || kind === "network" ? "it is created" : "it must exist in the project",
      );
    return (declared ?? by.child(undefined)).section();
  }

  /** Returns the name in Godwit. */
  volume(title: string, by: Value): string {
    const declared = this.#find("volume", title, by);
    const { external, name: given } = identityOf(title, declared);
    const name = external ? externalName(given) : plainName(given);
    return this.volumes.claim(name, given, by, () => {
      declared.refuse(["driver", "driver_opts"], "volumes are Godwit's own file systems", ["local"]);
      if (!external && declared.get("name").isGiven)
        declared
          .get("name")
          .remark("the volume belongs to this application, and no other project can mount it");
      return {
        name,
        external,
        ...volumeSettings(declared),
        fillFrom: undefined,
        place: declared.value.place,
      };
    }).name;
  }

  network(title: string, by: Value): UsedNetwork {
    const declared = this.#find("network", title, by);
    const { external, name: given } = identityOf(title, declared);
    const isInternal = declared.get("internal").flag() === true;
    const isDefault = title === DEFAULT_NETWORK && !external;
    const name = isDefault ? PRIVATE_DEFAULT : external ? externalName(given) : plainName(given);
    const describe = (): DeclaredNetwork => ({
      name,
      external,
      ...rangesOf(name, declared),
      place: declared.value.place,
    });
    if (isDefault && !declared.get("ipam").isGiven && declared.get("enable_ipv6").flag() !== true) {
      describe();
      return { name: DEFAULT_NETWORK, isInternal };
    }
    return { name: this.networks.claim(name, given, by, describe).name, isInternal };
  }

  /** Returns the name in Godwit. */
  value(kind: "config" | "secret", title: string, by: Value): string {
    const declared = this.#find(kind, title, by);
    const { external, name } = identityOf(title, declared);
    return this[`${kind}s`].claim(name, name, by, () => {
      const content = external ? undefined : this.#contentOf(declared, kind);
      return { name, value: "external", ...content, place: declared.value.place };
    }).name;
  }

  /** Says where a build finds a secret. That does not make it a secret of the application. */
  secretSource(title: string): Omit<BuildSecret, "id"> | undefined {
    const [file, env] = ["file", "environment"].map((key) =>
      childOf(this.#declared.get(`secret ${title}`)?.tree, key),
    );
    if (file?.kind === "text") return { file: pathOf(this.files, file.origin, file.text) };
    return env?.kind === "text"
      ? { env: env.text, value: env.origin.file.variables.get(env.text) }
      : undefined;
  }

  #contentOf(declared: Section, kind: Kind): Pick<SourcedValue, "value" | "from"> | undefined {
    declared.refuse(["driver", "driver_opts", "template_driver"], "Godwit has no drivers for these");
    const keys = ["file", "environment", ...(kind === "config" ? ["content"] : [])];
    const [source, second] = keys.map((key) => declared.get(key)).filter(({ isGiven }) => isGiven);
    second?.mistake(`give only one of ${keys.join(", ")}`);
    const instead = "it must exist in the project";
    const text = source?.text();
    if (source === undefined || text === undefined)
      return declared.value.isGiven
        ? declared.value.mistake(`give ${keys.join(", ")} or external`)
        : undefined;
    if (source.key === "content") return { value: Buffer.from(text) };
    if (source.key === "environment") {
      const value = source.origin.file.variables.get(text);
      if (value === undefined) return source.lose(`the variable ${text} is not set`, instead);
      source.report.spend(source.place, value.length);
      return { value: Buffer.from(value), from: { environment: text } };
    }
    const file = pathOf(this.files, source.origin, text);
    const found = source.attempt(() => this.files.look(file));
    if (found?.kind === "missing") return source.lose(whyMissing(this.files, text), instead);
    if (found?.kind !== "file") return found && source.mistake(`${text} is not a file`);
    if (found.bytes > MAX_SECRET_BYTES)
      return source.mistake(`${text} is larger than ${formatBytes(MAX_SECRET_BYTES)}`);
    return this.fileContent(file, source);
  }

  fileContent(file: string, by: Value): Pick<SourcedValue, "value" | "from"> {
    const value = by.attempt(() => this.files.read(file)) ?? Buffer.alloc(0);
    by.report.spend(by.place, value.length);
    return { value, from: { file } };
  }
}

function rangesOf(name: string, network: Section): Pick<DeclaredNetwork, "range" | "range6"> {
  network.ignore("attachable");
  network.refuse(["driver", "driver_opts"], "networks are Godwit's own, and span all nodes", [
    "bridge",
    "overlay",
  ]);
  network.refuse(["enable_ipv4"], "every network has IPv4", ["true"]);
  const ipam = network.within("ipam");
  ipam.refuse(["driver", "options"], "Godwit assigns the addresses", ["default"]);
  const ranges = { range: "", range6: "" };
  for (const pool of ipam
    .get("config")
    .items()
    .map((one) => one.section())) {
    const subnet = pool.get("subnet").text() ?? "";
    const family = subnet.includes(":") ? "range6" : "range";
    if (ranges[family] === "") ranges[family] = subnet;
    else pool.get("subnet").lose("a network has one range of IPv4 and one of IPv6");
    pool.refuse(["ip_range", "aux_addresses"], "containers get any free address of the subnet");
    if (pool.get("gateway").isGiven)
      pool.get("gateway").remark("a private network has no gateway, so nothing answers there");
  }
  // Docker chooses a unique local prefix, too.
  const digest = digestOf(name);
  if (network.get("enable_ipv6").flag() === true)
    ranges.range6 ||= `fd${digest.slice(0, 2)}:1${digest.slice(2, 5)}::/64`;
  return ranges;
}
