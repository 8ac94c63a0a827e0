/**
 * A container's specification in the form in which the state keeps it: its name, and a template that it shares with
 * all containers whose specifications differ only in their names. It can be read like the message and is immutable.
 */

import { ContainerSpec, type DefaultLimits } from "../../proto/gen/godwit/v1/spec.ts";
import { SETTING_NAMES } from "../../proto/settings/all.ts";

interface Template {
  /** The specification without a name; its maps are sorted by key. */
  readonly spec: ContainerSpec;
  readonly key: string;
  /** Number of indexed containers that use the template. */
  users: number;
}

export const sorted = <T>(map: { [key: string]: T }): { [key: string]: T } =>
  Object.fromEntries(Object.entries(map).toSorted(([a], [b]) => (a < b ? -1 : 1)));

const frozen = <T>(value: T): T => {
  if (typeof value !== "object" || value === null || Object.isFrozen(value)) return value;
  Object.values(value).forEach(frozen);
  return Object.freeze(value);
};

// oxlint-disable-next-line typescript/no-unsafe-declaration-merging -- The static block defines the getters.
export interface CompactSpec extends Readonly<ContainerSpec> {}
export class CompactSpec {
  readonly name: string;
  readonly #template: Template;

  constructor(name: string, template: Template) {
    this.name = name;
    this.#template = template;
  }

  static templateOf(spec: CompactSpec): Template {
    return spec.#template;
  }
  /** The shared specification, without a name. */
  get template(): ContainerSpec {
    return this.#template.spec;
  }

  static {
    for (const setting of SETTING_NAMES.filter((one) => one !== "name")) {
      // Closures would share one inline cache in V8, which makes each read several times slower.
      // oxlint-disable-next-line typescript/no-implied-eval
      const get = new Function(`return this.template.${setting}`) as () => unknown;
      Object.defineProperty(this.prototype, setting, { get });
    }
  }
}

export class Templates {
  readonly #byKey = new Map<string, Template>();
  /**
   * Shared default limits, by their content. There is one for each setting that an operator has made and each
   * memory size of hosts.
   */
  readonly #limits = new Map<string, DefaultLimits>();

  /** Yields the specification of each template, without a name. */
  *specs(): Generator<ContainerSpec> {
    for (const { spec } of this.#byKey.values()) yield spec;
  }

  /** Leaves out the templates that only a plan has made, which other schedulers do not have. */
  *usedSpecs(): Generator<ContainerSpec> {
    for (const { spec, users } of this.#byKey.values()) if (users > 0) yield spec;
  }

  /** Returns the compact form of a specification. Register it with `count` when its container enters the index. */
  compact(given: ContainerSpec): CompactSpec {
    return given instanceof CompactSpec ? given : new CompactSpec(given.name, this.#template(given));
  }
  /**
   * Returns a function that makes the specification for a name. Use it for a template that many containers have.
   */
  compactor(template: ContainerSpec): (name: string) => CompactSpec {
    const shared = this.#template(template);
    return (name) => new CompactSpec(name, shared);
  }

  /** Returns the one object that all containers with these defaults share. */
  limits<T extends DefaultLimits | undefined>(given: T): T {
    if (given === undefined) return given;
    const { logBytes, memoryBytes, memoryPercent, openFiles, pids } = given;
    const key = `${memoryBytes} ${memoryPercent} ${pids} ${openFiles} ${logBytes}`;
    const known = this.#limits.get(key);
    if (known !== undefined) return known as T;
    this.#limits.set(key, Object.freeze(given));
    return given;
  }

  #template(given: ContainerSpec): Template {
    // The maps keep their given order in the key, so only specifications with the same order share a template.
    const key = JSON.stringify({ ...given, name: "" });
    let template = this.#byKey.get(key);
    if (template === undefined) {
      const { env, labels, ...rest } = ContainerSpec.fromPartial(given);
      const spec = { ...rest, name: "", env: sorted(env), labels: sorted(labels) };
      this.#byKey.set(key, (template = { spec: frozen(spec), key, users: 0 }));
    }
    return template;
  }

  /**
   * Adds a container to the users of its template, or removes it. A template is kept for as long as it has
   * users.
   */
  count(spec: ContainerSpec | undefined, sign: 1 | -1): void {
    if (!(spec instanceof CompactSpec)) return;
    const template = CompactSpec.templateOf(spec);
    template.users += sign;
    if (template.users > 0) this.#byKey.set(template.key, template);
    else this.#byKey.delete(template.key);
  }
}
