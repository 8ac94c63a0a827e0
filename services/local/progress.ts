/** Shows a progress bar on standard error if that is a terminal, and nothing otherwise. */

import { formatBytes } from "../../shared/text/quantity.ts";

/** Returns true when a person watches standard error; progress and remarks are shown only then. */
export const isWatched = (): boolean => process.stderr.isTTY;

export interface Progress extends Disposable {
  /** Updates the bar; `totalBytes` is 0 when the total is unknown. */
  update(doneBytes: number, totalBytes: number, label: string): void;
}

const NONE: Progress = { update: () => undefined, [Symbol.dispose]: () => undefined };

export async function startProgress(): Promise<Progress> {
  if (!isWatched()) return NONE;
  const { default: progress } = await import("cli-progress");
  const bar = new progress.SingleBar(
    {
      stream: process.stderr,
      format: "{bar} {percentage}% {amount} {label}",
      barsize: 16,
      hideCursor: true,
      clearOnComplete: true,
      fps: 8,
    },
    progress.Presets.shades_classic,
  );
  let started = false;
  return {
    update(doneBytes, totalBytes, label) {
      const amount =
        totalBytes === 0 ? formatBytes(doneBytes) : `${formatBytes(doneBytes)} of ${formatBytes(totalBytes)}`;
      const total = Math.max(totalBytes, doneBytes, 1);
      if (!started) {
        bar.start(total, doneBytes, { amount, label });
        started = true;
      }
      bar.setTotal(total);
      bar.update(doneBytes, { amount, label });
    },
    [Symbol.dispose]() {
      if (started) bar.stop();
    },
  };
}
