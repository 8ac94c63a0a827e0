/** What the user may say about compose files, besides naming them. */

export interface ComposeOptions {
  /** Services of these profiles are used too. "*" stands for all. */
  readonly profiles?: readonly string[] | undefined;
  /** The variables of these files replace those of the .env beside the compose file. */
  readonly envFiles?: readonly string[] | undefined;
  /** This replaces the name that the files, COMPOSE_PROJECT_NAME or the folder give. */
  readonly projectName?: string | undefined;
  /** What these keys say is left out with a remark if Godwit cannot keep it. */
  readonly waived?: readonly string[] | undefined;
}

/** Waives every key. Commands that start nothing, such as `down`, use it. */
export const WAIVE_ALL = "all";
