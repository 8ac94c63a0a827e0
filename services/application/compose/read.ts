/** Reads compose files as an application. */

import { basename, join } from "node:path";

import { isName } from "../../../proto/contract/ids.ts";
import { foreignKind } from "../../yaml/likely-cause.ts";
import type { Input, ReadOptions } from "../input.ts";
import { type Application, EMPTY_APPLICATION, type Reading } from "../model.ts";
import { Binds } from "./binds.ts";
import { Declarations, type SourcedValue } from "./declarations.ts";
import { type Files, localFiles, NO_FILES } from "./files.ts";
import { type Loaded, Loader } from "./load.ts";
import { KINDS_OF_WORKLOADS } from "./merge.ts";
import { plainName } from "../../../shared/text/path-name.ts";
import type { ComposeOptions } from "./options.ts";
import { Report, TooLarge } from "./report.ts";
import { Value } from "./section.ts";
import { servicesOf } from "./services.ts";
import { childOf, entriesOf, type Tree } from "../../yaml/tree.ts";
import { overridesOf } from "./usual-files.ts";

export interface ComposeApplication extends Application {
  readonly configs: readonly SourcedValue[];
  readonly secrets: readonly SourcedValue[];
}

export interface ComposeReading extends Reading {
  readonly application: ComposeApplication;
  /** This is false if the files are not YAML, have no services, or are too large. */
  readonly isReadable: boolean;
}

function applicationOf(
  tree: Tree,
  loaded: Loaded,
  options: ComposeOptions,
  files: Files,
  report: Report,
): ComposeApplication {
  const root = new Value(tree, { key: "", owner: "", origin: tree.origin, report });
  const top = root.section();
  top.ignore("version", "include");
  top.refuse(["models"], "Godwit runs no models");
  const name = plainName(loaded.name ?? "");
  if (!isName(name))
    top
      .get("name")
      .mistake(
        "the application needs a name of 1 to 63 letters, digits and dashes; give it one here, or with -p",
      );
  top.ignore("name");
  const declarations = new Declarations(top, files);
  const profiles =
    options.profiles ??
    loaded.variables
      .get("COMPOSE_PROFILES")
      ?.split(",")
      .map((one) => one.trim()) ??
    [];
  const binds = new Binds(declarations, tree.origin.file.folder);
  const { jobs, services } = servicesOf(top, {
    application: name,
    profiles,
    declarations,
    binds,
    servesLabels:
      top.within("x-godwit").get("traefikLabels").flag() === true || options.traefikLabels === true,
  });
  if (services.length + jobs.length === 0)
    top.get("services").mistake("no service is in an active profile; choose one with --profile");
  root.finish();
  const { configs, networks, secrets, volumes } = declarations;
  return {
    ...EMPTY_APPLICATION,
    name,
    services,
    jobs,
    volumes: volumes.all,
    networks: networks.all,
    configs: configs.all,
    secrets: secrets.all,
  };
}

/** As with Compose's flag -f, a file that the user names is read without its override file. */
function remarkOnOverride([first, second]: readonly Input[], files: Files, report: Report): void {
  if (first?.folder === undefined || second !== undefined) return;
  const { folder, name } = first;
  const override = overridesOf(basename(name)).find((one) => files.look(join(folder, one)).kind === "file");
  if (override !== undefined)
    report.remark({ file: name, line: 1 }, `${override} is not read; name it too, or name the folder`);
}

/**
 * Later inputs override earlier ones.
 * @param given Tests give files of their own.
 * @throws GodwitError if a file of variables cannot be read. Mistakes in the files are returned instead.
 */
export function readCompose(
  inputs: readonly Input[],
  options: ReadOptions = {},
  given?: Files,
): ComposeReading {
  const { compose = {}, environment = {} } = options;
  const files = given ?? (inputs[0]?.folder === undefined ? NO_FILES : localFiles(environment["HOME"]));
  const variables = new Map(
    Object.entries(environment).filter((entry): entry is [string, string] => entry[1] !== undefined),
  );
  const report = new Report(compose.waived ?? []);
  let application: ComposeApplication | undefined;
  try {
    const loaded = new Loader(files, report).load(inputs, variables, {
      ...compose,
      projectName: options.name ?? compose.projectName,
    });
    remarkOnOverride(inputs, files, report);
    const { tree } = loaded;
    if (tree !== undefined && KINDS_OF_WORKLOADS.some((kind) => entriesOf(childOf(tree, kind)).length > 0))
      application = report.hasInvalidYaml ? undefined : applicationOf(tree, loaded, compose, files, report);
    else if (report.mistakes.length === 0)
      report.mistakeAt(
        { file: inputs[0]?.name ?? "", line: 1 },
        foreignKind(tree) ?? 'this is not a compose file: it has no "services"',
      );
  } catch (error) {
    if (!(error instanceof TooLarge)) throw error;
  }
  return {
    application: { ...(application ?? EMPTY_APPLICATION), project: options.project, remarks: report.remarks },
    mistakes: report.mistakes,
    isReadable: application !== undefined,
  };
}
