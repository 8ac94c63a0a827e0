/** Holds a file with all that its values depend on, and collects its problems by line and column. Pure. */

import { LineCounter } from "yaml";

export interface Fault {
  readonly offset: number;
  readonly message: string;
}

/** A value remembers its file, because merging brings those of several files together. */
export interface Origin {
  readonly file: Source;
  readonly offset: number;
}

export type Variables = Map<string, string>;

export const quoted = (text: string): string =>
  JSON.stringify(text.length > 60 ? `${text.slice(0, 60)}…` : text);

/** No more problems than this are shown. */
export const MAX_SHOWN = 100;

export class Source {
  readonly name: string;
  readonly text: string;
  /** Relative paths start here. A text without a folder cannot refer to files. */
  readonly folder: string | undefined;
  readonly variables: Variables;
  readonly counter = new LineCounter();
  readonly problems: (Fault & ReturnType<Source["positionOf"]>)[] = [];

  constructor(name: string, text: string, folder?: string, variables: Variables = new Map()) {
    this.name = name;
    this.text = text;
    this.folder = folder;
    this.variables = variables;
  }

  /** Lines and columns count from 1. */
  positionOf(offset: number): { readonly line: number; readonly column: number } {
    const { col, line } = this.counter.linePos(Math.min(offset, this.text.length));
    return { line: Math.max(1, line), column: Math.max(1, col) };
  }

  report(offset: number, message: string): void {
    this.problems.push({ offset, ...this.positionOf(offset), message });
  }
}
