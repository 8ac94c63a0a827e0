/** Fuzzes service files as people write them. */

import { readFileSync } from "node:fs";
import { stringify } from "yaml";

import type { ServiceSpec } from "../../../proto/gen/godwit/v1/service.ts";
import { serviceFields } from "../../../services/manifest/document.ts";
import { readManifest } from "../../../services/manifest/service.ts";
import { holds, sameText, type Target } from "../target.ts";

const EXAMPLE = new URL("../../compat/spoken/v4/service.yaml", import.meta.url);

/** Leaves out the "update" section if nothing is set in it, because that means the same as having none. */
const withoutDefaults = ({ update, ...rest }: ServiceSpec): object =>
  serviceFields({ ...rest, update })["update"] === undefined ? rest : { ...rest, update };

export const target: Target = {
  check: (input) => {
    const { services, source } = readManifest("web.yaml", input.toString("utf8"));
    for (const { line } of services) holds(line > 0, "a service stands in a line");
    if (source.problems.length > 0) return;
    for (const { spec } of services) {
      const text = stringify(JSON.parse(JSON.stringify(serviceFields(spec))));
      const again = readManifest("again.yaml", text);
      sameText(
        again.services.map((one) => withoutDefaults(one.spec)),
        [withoutDefaults(spec)],
        `what is written of a service is the same service:\n${text}`,
      );
    }
  },
  seeds: () => {
    const whole = readFileSync(EXAMPLE, "utf8");
    const small = "name: web\nreplicas: 3\ncontainer:\n  image: nginx\n";
    return [
      whole,
      small,
      `${small}---\n${small.replace("web", "db")}`,
      "name: &a web\ncontainer: {image: *a, limits: {memory: 1.5g, cpus: 250m}, restart: never}\n",
      "name: web\ndisruption: {maxUnavailable: 25%}\nspread: [{over: zone, maxSkew: 1}]\ncontainer: {image: a, health: {tcp: 80, interval: 1m30s}}\n",
    ].map((text) => Buffer.from(text));
  },
};
