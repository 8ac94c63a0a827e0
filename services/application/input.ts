/** The readers of applications take these inputs. */

import type { ComposeOptions } from "./compose/options.ts";

export interface Input {
  /** Messages call the file by this name. */
  readonly name: string;
  /** The text has no byte order mark, and its lines end with "\n". */
  readonly text: string;
  /**
   * Relative paths in the text start at this absolute path. A text without a folder, such as one from the web UI,
   * must not read any file.
   */
  readonly folder: string | undefined;
}

export interface ReadOptions {
  /** These replace the name and the project that the files give. */
  readonly name?: string | undefined;
  readonly project?: string | undefined;
  /** Readers see these variables and no others. */
  readonly environment?: Readonly<Record<string, string | undefined>>;
  readonly compose?: ComposeOptions;
}

/** Removes a byte order mark, and makes all line ends "\n". */
export const cleanText = (text: string): string => text.replace(/^\uFEFF/, "").replaceAll(/\r\n?/g, "\n");
