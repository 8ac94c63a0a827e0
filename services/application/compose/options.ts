/** These options change how compose files are read. */

export interface ComposeOptions {
  /** Services of these profiles are used too. "*" stands for all. */
  readonly profiles?: readonly string[] | undefined;
  /** The variables of these files replace those of the .env beside the compose file. */
  readonly envFiles?: readonly string[] | undefined;
  /** This replaces the name that the files, COMPOSE_PROJECT_NAME or the folder give. */
  readonly projectName?: string | undefined;
  /** Godwit leaves these keys out with a remark if it cannot keep their meaning. */
  readonly waived?: readonly string[] | undefined;
}

/** Waives every key. Commands that start nothing, such as `down`, use it. */
export const WAIVE_ALL = "all";
