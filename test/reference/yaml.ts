/** Describes every key of service files, by noting what the real reader asks for. */

import assert from "node:assert/strict";

import type { Option } from "commander";
import { parseDocument, YAMLMap } from "yaml";

import { MapReader } from "../../services/cli/manifest/reader.ts";
import { serviceOf } from "../../services/cli/manifest/service.ts";
import { Source } from "../../services/cli/manifest/source.ts";
import { CONTAINER } from "../../services/cli/settings/container.ts";
import { code, table } from "./markdown.ts";

/** The meanings of keys that have no flag of `run`, or whose flag's help does not fit them. */
const MEANINGS: Readonly<Record<string, string>> = {
  name: "the service's name: 1 to 56 lower-case letters, digits and dashes (required)",
  replicas: "how many containers the scheduler keeps running (default 1)",
  after:
    "services that must have `started` or be `healthy`, and jobs that must have `succeeded`, before a new revision [starts](../jobs.md#order)",
  update: "how containers are replaced when the template changes",
  "update.batch": "how many containers are replaced at a time (default 1)",
  "update.pause": "time between two batches",
  "update.order": "whether the old container stops (the default) or the new one starts first",
  "update.onFailure": "whether a failed update returns to the last good revision (the default) or stops",
  "update.monitor":
    "how long a new container must stay up and healthy before it counts (default: 5s for the first one, and no time for the others)",
  "update.timeout": "a new container that is not up and healthy within this time has failed (default 5m)",
  disruption: "the disruption budget for planned changes (default: one container)",
  "disruption.maxUnavailable": "how many containers may be unavailable at a time; a share is rounded up",
  spread: "rules for spreading the containers",
  "spread[].over": "what they are spread over (required)",
  "spread[].maxSkew":
    "largest difference between the counts of two places; without it, spreading is a preference",
  container: "the template of the containers (required): see below",
  "container.image": "the image that they are made from (required)",
  "container.command": "the command and its arguments (default: the image's)",
  "container.keepEntrypoint": "pass `command` to the image's entrypoint instead of replacing it",
  "container.restart": "when it is restarted; a single word stands for `policy`",
  "container.limits": "its [limits](../limits.md)",
  "container.limits.disk": "quota for the files that it writes",
  "container.health": "its health check, with one of `command`, `tcp` and `http`",
  "container.health.http.port": "the port to check (required)",
  "container.health.http.path": "the path to request (default /)",
  "container.env": "environment variables",
  "container.labels": "labels, which `affinity` and `antiAffinity` can ask for",
  "container.noNewPrivileges": "setuid programs and file capabilities have no effect",
  "container.outbound": "false lets it open no connections to the outside",
  "container.cures":
    "false leaves its programs as they are: io_uring, multipath TCP and inode numbers are not adapted to moves",
  "container.strategy":
    "place it on the emptiest node or on the fullest that has room (default: the cluster's)",
  "container.failover":
    "if its node is lost, `auto` (the default) restarts it elsewhere from its image, and `never` makes it wait for that node",
};

interface Key {
  readonly path: string;
  readonly expected: string;
}

/** Reads an empty mapping, and notes each key that is asked for, also those of nested mappings. */
class Recorder extends MapReader {
  readonly #keys: Key[];
  readonly #prefix: string;

  constructor(keys: Key[], prefix = "") {
    super(new Source("", ""), parseDocument(""), new YAMLMap());
    this.#keys = keys;
    this.#prefix = prefix;
  }
  override value(key: string, expected: string): undefined {
    // Errors begin a number's description with its meaning, which has a column of its own here.
    const value = expected.replace(/^.*, (?=a whole number)/, "");
    this.#keys.push({ path: `${this.#prefix}${key}`, expected: value });
  }
  override parsedList(key: string, expected: string): undefined {
    this.value(key, expected.startsWith("a list") ? expected : `a list, in which each item is ${expected}`);
  }
  #nested(key: string, expected: string, read: (map: MapReader) => unknown, suffix = ""): undefined {
    this.value(key, expected);
    read(new Recorder(this.#keys, `${this.#prefix}${key}${suffix}.`));
  }
  override within<T>(key: string, _: string, read: (map: MapReader) => T): undefined {
    this.#nested(key, "a mapping", read);
  }
  override wordOrWithin<T>(key: string, _: string, __: unknown, read: (map: MapReader) => T): undefined {
    this.#nested(key, "a word or a mapping", read);
  }
  override each<T>(key: string, expected: string, read: (map: MapReader) => T): undefined {
    this.#nested(key, expected, read, "[]");
  }
}

/** Finds the flags of `run` for each key. A setting with several keys has their flags in the same order. */
function flagsByPath(keys: readonly Key[]): Map<string, readonly Option[]> {
  const pairs = Object.values(CONTAINER).flatMap(({ flag, key }) => {
    if (flag === undefined || key === undefined) return [];
    const own = key.names.map((name) => `container.${name}`);
    const nested = keys
      .map(({ path }) => path)
      .filter((path) => path.replace(/\.\w+$/, "") === own[0] && path !== own[0]);
    const paths = nested.length > 0 ? nested : own;
    if (paths.length > 1)
      assert.equal(paths.length, flag.options.length, `${paths.join(", ")} do not have one flag each`);
    return paths.map(
      (path, at) => [path, paths.length > 1 ? flag.options.slice(at, at + 1) : flag.options] as const,
    );
  });
  return new Map(pairs);
}

export function yamlPage(): string[] {
  const keys: Key[] = [];
  serviceOf(new Recorder(keys));
  const gone = Object.keys(MEANINGS).filter((path) => !keys.some((key) => key.path === path));
  assert.deepEqual(gone, [], "test/reference/yaml.ts has meanings of keys that do not exist");
  const flags = flagsByPath(keys);
  const rowOf = ({ expected, path }: Key): string[] => {
    const meaning = MEANINGS[path] ?? flags.get(path)?.[0]?.description.replace("; can be repeated", "");
    assert(meaning !== undefined, `give the key ${path} a meaning in test/reference/yaml.ts`);
    return [code(path.replace(/^container\./, "")), meaning, expected === meaning ? "as its flag" : expected];
  };
  const isOfContainer = ({ path }: Key): boolean => path.startsWith("container.");
  const flagCell = ({ path }: Key): string =>
    (flags.get(path) ?? []).map(({ long = "" }) => code(long)).join(", ");
  return [
    "# Keys of service files",
    "`godwit apply` and `godwit diff` read one service from each YAML document of a file; [services](../services.md) has an example. Below, `a.b` is the\nkey `b` in the mapping `a`, and `a[].b` is that key in each item of the list `a`. Top-level keys that begin with `x-` are ignored, and any other\nunknown key is an error.",
    "## The service",
    table(["key", "meaning", "value"], keys.filter((key) => !isOfContainer(key)).map(rowOf)),
    "## Its containers",
    "These keys go under `container`. Where a flag can be repeated, its key takes a list or a mapping.",
    table(
      ["key", "meaning", "value", "flag of `run`"],
      keys.filter(isOfContainer).map((key) => [...rowOf(key), flagCell(key)]),
    ),
  ];
}
