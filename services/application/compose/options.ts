/** These options change how compose files are read. */

export interface ComposeOptions {
  /** Services of these profiles are used too. "*" stands for all. */
  readonly profiles?: readonly string[] | undefined;
  /** The variables of these files replace those of the .env beside the compose file. */
  readonly envFiles?: readonly string[] | undefined;
  /** This replaces the name that the files, COMPOSE_PROJECT_NAME or the folder give. */
  readonly projectName?: string | undefined;
  /** If Godwit cannot support one of these keys, it ignores the key with a remark instead of failing. */
  readonly waived?: readonly string[] | undefined;
  /** Traefik's labels become routes, even if the file does not ask for that. */
  readonly traefikLabels?: boolean | undefined;
}

/** The two ways to let Traefik's labels become routes. No waiver does that. */
export const CONSENT = "--traefik-labels, or x-godwit: {traefikLabels: true} at the top of the file";

/** Waives every key. Commands that start nothing, such as `down`, use it. */
export const WAIVE_ALL = "all";
