/**
 * An application as plain data, whichever kind of file it came from. All names are as the files give them, without
 * the project's suffix.
 */

import type { SetProjectRequest } from "../../proto/gen/godwit/v1/api.ts";
import type { JobSpec } from "../../proto/gen/godwit/v1/job.ts";
import type { ServiceSpec } from "../../proto/gen/godwit/v1/service.ts";

export interface Place {
  /** The file as the user has named it, or "standard input". */
  readonly file: string;
  /** Lines count from 1. */
  readonly line: number;
}

export interface Application {
  /** Service files have no name. They belong to no application, and their services keep their exact names. */
  readonly name: string | undefined;
  /** This is undefined unless the files or the options name a project. */
  readonly project: string | undefined;
  readonly quota?: DeclaredQuota;
  readonly services: readonly Declared<ServiceSpec>[];
  readonly jobs: readonly Declared<JobSpec>[];
  readonly volumes: readonly DeclaredVolume[];
  readonly networks: readonly DeclaredNetwork[];
  readonly configs: readonly DeclaredValue[];
  readonly secrets: readonly DeclaredValue[];
  /** Warnings for the user, which do not prevent an apply. */
  readonly remarks: readonly Finding[];
}

/** A service or a job. */
export interface Declared<Spec> {
  readonly spec: Spec;
  readonly place: Place;
  readonly imagePlace: Place;
  readonly build?: Build | undefined;
  /** Traefik's labels would give the service routes, and nobody has consented to that. */
  readonly withholdsRoutes?: boolean | undefined;
}

export interface Build {
  /** The absolute path of a folder. */
  readonly context: string;
  /** A relative path starts at the context. */
  readonly dockerfile?: string | undefined;
  readonly dockerfileInline?: string | undefined;
  readonly args: Readonly<Record<string, string>>;
  readonly target?: string | undefined;
  readonly network?: "host" | "none" | undefined;
  readonly secrets: readonly BuildSecret[];
  /** If true, an imported or pullable image of that name is used instead of a build. */
  readonly fallback?: boolean | undefined;
}

/** Either the absolute path of a file, or a variable with its value. A build secret never reaches the cluster. */
export interface BuildSecret {
  readonly id: string;
  readonly file?: string | undefined;
  readonly env?: string | undefined;
  readonly value?: string | undefined;
}

/** The limits of the project that the files set. The others stay as they are. */
export interface DeclaredQuota {
  readonly limits: Partial<Omit<SetProjectRequest, "name">>;
  readonly place: Place;
}

export interface DeclaredVolume {
  readonly name: string;
  /** An external volume must exist. The application neither creates nor changes it. */
  readonly external: boolean;
  /** For the size and the copies, 0 means that the files do not say. */
  readonly sizeBytes: number;
  readonly copies: number;
  readonly fileSystem: string | undefined;
  /** The absolute path of a local folder or file that is copied into a new volume. A file keeps its name. */
  readonly fillFrom: string | undefined;
  /** If true, each apply also copies later changes of `fillFrom` into the volume. */
  readonly follows?: boolean | undefined;
  /** It stands for a mounted file or folder, as each volume that follows does; see Binds in application.proto. */
  readonly bind?: boolean | undefined;
  /** Says why the volume must not be created. If it exists, it is used. */
  readonly refusal?: string | undefined;
  readonly place: Place;
}

export interface DeclaredNetwork {
  readonly name: string;
  /** An external network must exist. The application neither creates nor removes it. */
  readonly external: boolean;
  /** An empty range means a free /24, and an empty IPv6 prefix means no IPv6. */
  readonly range: string;
  readonly range6: string;
  readonly place: Place;
}

/** A config or a secret. */
export interface DeclaredValue {
  readonly name: string;
  /** "external" means that the config or secret must already exist in the project. */
  readonly value: Buffer | "external";
  /** The config stands for a mounted file, so it cannot be read back. */
  readonly bind?: boolean | undefined;
  readonly place: Place;
}

/** A mistake in a file, or a remark about it. */
export interface Finding {
  readonly place: Place;
  readonly message: string;
  /** Columns count from 1. */
  readonly column?: number;
  /** The text of the line, which is shown with a mark under the column. */
  readonly excerpt?: string;
}

/** The result of a reader. The application must not be used while there are mistakes. */
export interface Reading {
  readonly application: Application;
  readonly mistakes: readonly Finding[];
}

export const EMPTY_APPLICATION: Application = {
  name: undefined,
  project: undefined,
  services: [],
  jobs: [],
  volumes: [],
  networks: [],
  configs: [],
  secrets: [],
  remarks: [],
};
