/** Collects the problems of a file by line and column, and shows them with the lines concerned. Pure. */

import { LineCounter } from "yaml";

export interface Problem {
  readonly offset: number;
  /** Counts from 1, as does the column. */
  readonly line: number;
  readonly column: number;
  readonly message: string;
}

/** Largest number of problems that are shown. */
const SHOWN = 20;
/** Longest part of a source line that is shown, in characters. */
const MAX_WIDTH = 160;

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

  /** Returns each problem as "web.yaml:7:3: …", followed by the source line and a mark under the column. */
  describe(): string[] {
    const lines = this.text.split("\n");
    const sorted = this.problems.toSorted((a, b) => a.line - b.line || a.column - b.column);
    const shown = sorted.slice(0, SHOWN).flatMap(({ column, line, message }) => {
      const before = `${String(line).padStart(5)} | `;
      const text = (lines[line - 1] ?? "").replaceAll("\t", " ").replace(/\r$/, "");
      const head = `${this.name}:${line}:${column}: ${message}`;
      if (column > MAX_WIDTH) return [head];
      return [head, `${before}${text.slice(0, MAX_WIDTH)}`, `${" ".repeat(5)} | ${" ".repeat(column - 1)}^`];
    });
    const rest = sorted.length - SHOWN;
    return rest > 0 ? [...shown, `and ${rest} more`] : shown;
  }
}
