/**
 * The messages on the WebSocket between the web UI and its server, as JSON. The first one from the web UI is a `Hello`,
 * and it sends another after each refresh of its login. Bytes travel to the web UI in base64.
 */

export const UI_CALLS = [
  ...["whoAmI", "overview", "history", "why", "events", "logs", "exec"],
  ...["move", "setDesired", "setSchedulable", "setNodePower", "drain", "cancelDrain"],
  ...["containerHistory", "inspectVolume", "inspectService", "readServiceFailure", "rollBackService"],
  ...["inspectJob", "jobLogs", "runJob", "stopJob"],
  ...["scaleService", "restartService", "whatIf", "listRoutes", "acknowledgeLosses"],
  ...["listBackups", "createBackup", "restoreBackup", "restoreVolumeSnapshot"],
] as const;
export type UiCall = (typeof UI_CALLS)[number];

/** The JSON of a `FilesRequest` may have this many characters. It is sent in pieces, because messages are short. */
export const MAX_UPLOAD_LENGTH = 512 * 1024;

/** Asks for the diff of an application's files, or applies them. */
export interface FilesRequest {
  readonly files: readonly { readonly name: string; readonly text: string }[];
  /** The text of a .env file. The files see these variables and no others. */
  readonly variables: string;
  /** If the name or the project is empty, it is taken from the files. */
  readonly name: string;
  readonly project: string;
  readonly profiles: readonly string[];
  readonly waived: readonly string[];
  readonly adopt: boolean;
  readonly prune: boolean;
  /** The digest of a `FilesAnswer`. The files are applied only if their diff still has this digest. */
  readonly confirmed?: string;
}

export interface FilesAnswer {
  /**
   * "outdated" means that the confirmed diff no longer holds, and that this is the new one. After "pruning", the changes
   * are made, and another answer follows the removals.
   */
  readonly outcome: "refused" | "unchanged" | "planned" | "outdated" | "pruning" | "applied";
  readonly mistakes: readonly string[];
  readonly remarks: readonly string[];
  readonly diff: readonly string[];
  readonly digest: string;
}

export interface Hello {
  readonly token: string;
}

/** The web UI posts a `RefreshRequest` to these. A refusal by the provider has the status 401, and its reason as text. */
export const REFRESH_PATH = "/login/refresh";
export const LOGOUT_PATH = "/login/end";

export interface RefreshRequest {
  /** If absent, the server takes the token from the login's cookie. Without that cookie, it answers 204. */
  readonly refreshToken?: string | undefined;
}

export interface Refreshed {
  readonly idToken: string;
  readonly lifetimeMs: number;
  readonly refreshToken: string;
}

/** The web UI chooses the id of each call. Pieces make up a `FilesRequest`, which gets a `FilesAnswer`. */
export type FromUi = { readonly id: number } & (
  | { readonly call: UiCall; readonly request: object }
  | { readonly piece: string; readonly isLast: boolean }
  | { readonly input: string }
  | { readonly resize: { readonly rows: number; readonly columns: number } }
  | { readonly cancel: true }
);

export interface Failure {
  readonly code: string;
  readonly message: string;
}

/** The id 0 stands for the `Hello`. A call has any number of messages, and then its end. */
export type ToUi = { readonly id: number } & (
  { readonly message: unknown } | { readonly end: true; readonly error?: Failure }
);
