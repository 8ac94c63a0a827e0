/** Collects the problems of a file by line and column. Pure. */

import { LineCounter } from "yaml";

export interface Problem {
  readonly offset: number;
  /** Counts from 1, as does the column. */
  readonly line: number;
  readonly column: number;
  readonly message: string;
}

/** No more problems than this are shown. */
export const MAX_SHOWN = 100;

export class Source {
  readonly name: string;
  readonly text: string;
  readonly counter = new LineCounter();
  readonly problems: Problem[] = [];

  constructor(name: string, text: string) {
    this.name = name;
    this.text = text;
  }

  lineOf(offset: number): number {
    return Math.max(1, this.counter.linePos(offset).line);
  }

  report(offset: number, message: string): void {
    const { col, line } = this.counter.linePos(Math.min(offset, this.text.length));
    this.problems.push({ offset, line: Math.max(1, line), column: Math.max(1, col), message });
  }
}
