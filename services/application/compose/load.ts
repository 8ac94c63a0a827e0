/** Makes one tree of compose files: it replaces variables, follows `extends` and `include`, and merges. */

import { basename, dirname, join, resolve } from "node:path";

import { GodwitError } from "../../../shared/error.ts";
import { blameOddCharacters } from "../../yaml/likely-cause.ts";
import { TreeParser } from "../../yaml/parser.ts";
import { type Origin, Source, type Variables } from "../../yaml/source.ts";
import { findingsOf, placeOf } from "../findings.ts";
import type { Input } from "../input.ts";
import { parseEnvFile } from "./env-file.ts";
import { type Files, pathOf, readTextFile, whyMissing } from "./files.ts";
import { KINDS_OF_WORKLOADS, merged } from "./merge.ts";
import type { ComposeOptions } from "./options.ts";
import { BYTES_OF_A_VALUE, type Report } from "./report.ts";
import { Value } from "./section.ts";
import { childOf, entriesOf, startOf, type Tree } from "../../yaml/tree.ts";
import { interpolate } from "./variables.ts";

/** No more files than this are read for `extends` and `include`. */
const MAX_FILES = 100;
const MAX_EXTENDS = 32;
/** Aliases can nest values more deeply than the text does. */
const MAX_LEVELS = 64;
const KINDS_OF_THINGS = [...KINDS_OF_WORKLOADS, "volumes", "networks", "configs", "secrets"];

export interface Loaded {
  /** This is undefined if no file could be parsed, or all are empty. */
  readonly tree: Tree | undefined;
  /** The name is as the user has spelled it. */
  readonly name: string | undefined;
  readonly variables: Variables;
}

const withEntries = (tree: Tree, changes: Iterable<readonly [string, Tree]>): Tree =>
  tree.kind === "map" ? { ...tree, entries: new Map([...tree.entries, ...changes]) } : tree;

/** Copies a tree, passing each text through `change`, and reports its faults. Each use of an alias counts against the limit. */
function mapTexts(tree: Tree, report: Report, change: (text: string, at: Origin) => string, level = 0): Tree {
  const place = placeOf(tree.origin);
  if (level > MAX_LEVELS) report.stop(place, `nested more than ${MAX_LEVELS} levels deep`);
  report.spend(place, BYTES_OF_A_VALUE + (tree.kind === "text" ? tree.text.length : 0));
  const inner = (one: Tree): Tree => mapTexts(one, report, change, level + 1);
  if (tree.kind === "text") return { ...tree, text: change(tree.text, tree.origin) };
  if (tree.kind === "list") return { ...tree, items: tree.items.map(inner) };
  const { file } = tree.origin;
  if (tree.kind === "null") {
    if (tree.unknownAlias !== undefined)
      report.mistake({ file, offset: startOf(tree) }, `*${tree.unknownAlias} is not defined above`);
    return tree;
  }
  for (const { message, offset } of tree.faults ?? []) report.mistake({ file, offset }, message);
  for (const key of tree.entries.keys()) report.spend(place, key.length);
  return { ...tree, entries: new Map(Array.from(tree.entries, ([key, one]) => [key, inner(one)])) };
}

export class Loader {
  readonly #parser = new TreeParser("compose");
  readonly #files: Files;
  readonly #report: Report;
  /** The files that `extends` names, for each set of variables. */
  readonly #bases = new Map<Variables, Map<string, Tree | undefined>>();
  #opened = 0;

  constructor(files: Files, report: Report) {
    this.#files = files;
    this.#report = report;
  }

  /**
   * Relative paths of all inputs start at the folder of the first.
   * @throws GodwitError if a file of variables cannot be read
   */
  load(inputs: readonly Input[], environment: Variables, { envFiles, projectName }: ComposeOptions): Loaded {
    const folder = inputs[0]?.folder;
    const variables = this.#variables(environment, folder, envFiles?.map((path) => resolve(path)) ?? []);
    const trees = inputs.flatMap(({ name, text }) => this.#parse(new Source(name, text, folder, variables)));
    const given = trees.map((tree) => childOf(tree, "name")).findLast(Boolean);
    const name =
      projectName ||
      variables.get("COMPOSE_PROJECT_NAME") ||
      (given && this.#value(this.#interpolated(given), "name").text()) ||
      (folder && basename(folder));
    if (name) variables.set("COMPOSE_PROJECT_NAME", name.toLowerCase().replaceAll(/^[\W_]+|[^\w-]/g, ""));
    return { tree: this.#combined(trees, []), name, variables };
  }

  #value(tree: Tree, key: string, owner = ""): Value {
    return new Value(tree, { key, owner, origin: tree.origin, report: this.#report });
  }

  /** The outer variables override those of the files. If no file is given, the folder's .env is read. */
  #variables(outer: Variables, folder: string | undefined, paths: readonly string[]): Variables {
    const own: Variables = new Map();
    const usual = folder === undefined ? [] : [join(folder, ".env")];
    // .env may be a folder, such as a Python virtual environment.
    for (const path of paths.length > 0
      ? paths
      : usual.filter((one) => this.#files.look(one).kind === "file")) {
      const file = readTextFile(this.#files, path);
      if (file === undefined) throw new GodwitError("not-found", whyMissing(this.#files, path));
      parseEnvFile(file, (name) => outer.get(name), own, this.#report);
    }
    return new Map([...own, ...outer]);
  }

  /** Returns a tree for each document that is not empty, and none if the file is not valid YAML. */
  #parse(file: Source): Tree[] {
    const trees = [...this.#parser.parse(file)].flatMap(({ tree }) => tree ?? []);
    if (file.problems.length === 0)
      return trees.filter(
        ({ kind, origin }) =>
          kind === "map" || this.#report.mistake(origin, 'expected a mapping with "services"'),
      );
    this.#report.hasInvalidYaml = true;
    blameOddCharacters(file);
    for (const finding of findingsOf(file)) this.#report.mistakes.push(finding);
    return [];
  }

  #open(by: Value, path: string, folder: string, variables: Variables): Tree[] {
    this.#opened += 1;
    if (this.#opened > MAX_FILES)
      this.#report.stop(by.place, `more than ${MAX_FILES} files are extended or included`);
    const found = by.attempt(
      () => readTextFile(this.#files, path) ?? by.lose(whyMissing(this.#files, by.text() ?? "")),
    );
    if (found === undefined) return [];
    this.#report.spend(by.place, found.text.length);
    return this.#parse(new Source(found.name, found.text, folder, variables));
  }

  #interpolated(tree: Tree): Tree {
    return mapTexts(tree, this.#report, (text, origin) =>
      text.includes("$")
        ? interpolate(text, (name) => origin.file.variables.get(name), placeOf(origin), this.#report)
        : text,
    );
  }

  /** @param including The chain of files that include these trees. */
  #combined(trees: readonly Tree[], including: readonly string[]): Tree | undefined {
    let result: Tree | undefined;
    for (const given of trees) {
      const tree = this.#withIncluded(this.#withExtended(this.#interpolated(given)), including);
      result = merged(result, tree);
      // Each merge copies the mappings that it changes, so their entries count against the size limit.
      const things = KINDS_OF_THINGS.flatMap((kind) => entriesOf(childOf(result, kind)));
      this.#report.spend(placeOf(tree.origin), things.length);
    }
    return result;
  }

  #withExtended(root: Tree): Tree {
    return KINDS_OF_WORKLOADS.reduce((result, kind) => {
      const list = childOf(root, kind);
      const all = entriesOf(list).map(
        ([name, tree]) => [name, this.#extended(root, kind, tree, name, [])] as const,
      );
      return list === undefined ? result : withEntries(result, [[kind, withEntries(list, all)]]);
    }, root);
  }

  /** @param chain The services that extend this one. */
  #extended(root: Tree, kind: string, service: Tree, owner: string, chain: readonly Tree[]): Tree {
    const given = childOf(service, "extends");
    if (given === undefined) return service;
    const value = this.#value(given, "extends", owner);
    const long = given.kind === "text" ? undefined : value.section();
    const [name, file] = [(long?.get("service") ?? value).text(), long?.get("file")];
    value.finish();
    const other = file?.text() ? this.#baseFile(file) : root;
    if (other === undefined) return service;
    const base = entriesOf(childOf(other, kind)).find(([one]) => one === name)?.[1];
    if (base === undefined)
      value.mistake(name === undefined ? '"service" is missing' : `there is no ${kind.slice(0, -1)} ${name}`);
    else if (chain.includes(base)) value.mistake(`${name} extends itself in the end`);
    else if (chain.length >= MAX_EXTENDS)
      value.mistake(`more than ${MAX_EXTENDS} services extend each other`);
    else {
      const whole = this.#extended(other, kind, base, name ?? "", [...chain, service]);
      return merged(mapTexts(whole, this.#report, String), service, [kind, owner]);
    }
    return service;
  }

  #baseFile(file: Value): Tree | undefined {
    const { variables } = file.origin.file;
    const path = pathOf(this.#files, file.origin, file.text() ?? "");
    const known = this.#bases.get(variables) ?? new Map<string, Tree | undefined>();
    this.#bases.set(variables, known);
    if (!known.has(path)) {
      const trees = this.#open(file, path, dirname(path), variables).map((tree) => this.#interpolated(tree));
      known.set(
        path,
        trees.reduce<Tree | undefined>((base, over) => merged(base, over), undefined),
      );
    }
    return known.get(path);
  }

  #withIncluded(root: Tree, including: readonly string[]): Tree {
    const given = childOf(root, "include");
    if (given === undefined) return root;
    const value = this.#value(given, "include");
    let result: Tree = { kind: "map", entries: new Map(), origin: root.origin };
    for (const item of value.items()) {
      const included = item.attempt(() => this.#included(item, including));
      const things = entriesOf(included).filter(([kind]) => KINDS_OF_THINGS.includes(kind));
      result = merged(result, { kind: "map", entries: new Map(things), origin: root.origin });
    }
    value.finish();
    return merged(result, root);
  }

  #included(item: Value, including: readonly string[]): Tree | undefined {
    const long = item.tree?.kind === "map" ? item.section() : undefined;
    const located = (one: Value): string => pathOf(this.#files, one.origin, one.text() ?? "");
    const paths = long?.get("path").items() ?? [item];
    const [directory, envFiles] = [long?.get("project_directory"), long?.get("env_file").items() ?? []];
    if (paths[0] === undefined) return item.mistake('"path" is missing');
    const first = located(paths[0]);
    if (including.includes(first)) return item.mistake(`${paths[0].text()} includes itself in the end`);
    const folder = directory?.isGiven ? located(directory) : dirname(first);
    const variables = this.#variables(item.origin.file.variables, folder, envFiles.map(located));
    const trees = paths.flatMap((path) => this.#open(path, located(path), folder, variables));
    return this.#combined(trees, [...including, first]);
  }
}
