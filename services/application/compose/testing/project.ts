/** Reads compose files from a folder that exists only in memory, for tests. */

import type { ContainerSpec } from "../../../../proto/gen/godwit/v1/spec.ts";
import { cleanText } from "../../input.ts";
import type { Files } from "../files.ts";
import type { ComposeOptions } from "../options.ts";
import { type ComposeApplication, readCompose } from "../read.ts";

const FOLDER = "/srv/My_Shop";

export interface Beside extends ComposeOptions {
  /** The paths are absolute or start at the folder. A file that begins with "#!" is executable. */
  readonly files?: Readonly<Record<string, string | Buffer>>;
  readonly environment?: Readonly<Record<string, string>>;
}

export interface Project extends ComposeApplication {
  /** Each finding is "FILE:LINE: MESSAGE". */
  readonly mistakes: readonly string[];
  readonly said: readonly string[];
  readonly containers: Readonly<Record<string, ContainerSpec | undefined>>;
}

function filesOf(given: NonNullable<Beside["files"]>): Files {
  const all = new Map(
    Object.entries(given).map(([path, content]) => [
      path.startsWith("/") ? path : `${FOLDER}/${path}`,
      Buffer.from(content),
    ]),
  );
  return {
    home: "/home/me",
    look(path) {
      const file = all.get(path);
      if (file !== undefined)
        return {
          kind: "file",
          bytes: file.length,
          access: { mode: file.indexOf("#!") === 0 ? 0o755 : 0o644, uid: 0, gid: 0 },
        };
      return { kind: all.keys().some((one) => one.startsWith(`${path}/`)) ? "folder" : "missing" };
    },
    realPath: (path) => path,
    read: (path) => all.get(path) ?? Buffer.alloc(0),
  };
}

/** Further texts are override files. */
export function project(
  texts: string | readonly string[],
  { environment = {}, files = {}, ...compose }: Beside = {},
): Project {
  const inputs = [texts].flat().map((text, at) => ({
    name: at === 0 ? "compose.yaml" : `${at}.yaml`,
    text: cleanText(text),
    folder: FOLDER,
  }));
  const { application, mistakes } = readCompose(inputs, { environment, compose }, filesOf(files));
  const lines = (findings: typeof mistakes): string[] =>
    findings.map(({ message, place }) => `${place.file}:${place.line}: ${message}`);
  const containers = Object.fromEntries(
    [...application.services, ...application.jobs].map(({ spec }) => [spec.name, spec.template]),
  );
  return { ...application, mistakes: lines(mistakes), said: lines(application.remarks), containers };
}

/** Reads a file whose only service is "web", with these keys besides its image. */
export const web = (keys: string, beside?: Beside): Project =>
  project(`services: {web: {image: a, ${keys}}}`, beside);
