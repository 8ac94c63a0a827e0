/**
 * Chooses the form in which a chunk is sent: uncompressed, or compressed at one of zstd's levels. Pure functions.
 *
 * A higher level does not always give a smaller result, so what each level makes of the data at hand is measured
 * (form-costs.ts). Two examples:
 * - 125 MiB of a Redis with text that repeats within a page: level -5 makes 1.8 MiB at 4.7 GB/s, level -1 makes
 *   15.7 MiB at 0.8 GB/s, level 1 makes 7.8 MiB at 0.7 GB/s, and level 3 makes 2.6 MiB at 1.1 GB/s.
 * - 88 MiB of records: level -5 makes 26.1 MiB; level 1 makes 14.4 MiB at two thirds of its speed.
 *
 * Level -1 was best for no data.
 */

export type Form = "stored" | CompressedForm;
export type CompressedForm = "light" | "dense" | "denser";
export const COMPRESSED_FORMS: readonly CompressedForm[] = ["light", "dense", "denser"];

/** Recently measured cost of a form. */
export interface FormCost {
  readonly msPerByte: number;
  /** Compressed bytes for each byte of content. */
  readonly ratio: number;
}

export type FormCosts = Readonly<Record<CompressedForm, FormCost>>;

export interface Outlook {
  readonly bytes: number;
  readonly costs: FormCosts;
  /** Number of threads that compress. With none, compression holds up the reading, and gets no TOLERANCE. */
  readonly threads: number;
  /** Time that the link takes for a byte; undefined means not known yet. */
  readonly linkMsPerByte: number | undefined;
  /** Bytes that queue for the link ahead of this chunk. */
  readonly backlogBytes: number;
  readonly before: Form;
  /** The container is frozen, so only the chunk's arrival time counts, not its size. */
  readonly urgent: boolean;
}

/**
 * While the container runs, a smaller form may take up to this multiple of the quickest form's arrival time,
 * because the link is shared with others and saved bytes are worth some delay. This also limits how much
 * compression may slow down a link that is much faster than zstd.
 */
const TOLERANCE = 2;
/** The form in use may take longer by this factor, so that the choice does not oscillate. */
const HYSTERESIS = 1.15;
/** Sizes within this factor of each other count as equal; the quickest of these forms is chosen. */
const SAME_SIZE = 1.05;

const STORED: FormCost = { msPerByte: 0, ratio: 1 };

/**
 * Returns the time until the chunk has passed the link. A chunk can be compressed while earlier ones are
 * still on their way. So compression costs nothing on a link with a backlog, and its whole time on an idle
 * one.
 */
function arrivalMs(
  { bytes, linkMsPerByte = 0, backlogBytes, threads, urgent }: Outlook,
  { msPerByte, ratio }: FormCost,
): number {
  // In a sequence of chunks the threads share the work; for a single urgent chunk the whole time of one
  // thread counts.
  const compressMs = (bytes * msPerByte) / (urgent ? 1 : Math.max(1, threads));
  return Math.max(backlogBytes * linkMsPerByte, compressMs) + bytes * ratio * linkMsPerByte;
}

/** Rounds sizes to steps of SAME_SIZE, so that noise does not decide between forms of nearly equal size. */
const sizeStep = (ratio: number): number => Math.floor(Math.log(ratio) / Math.log(SAME_SIZE));

/** Returns the smallest form among those that arrive in time. */
export function chooseForm(outlook: Outlook): Form {
  if (outlook.linkMsPerByte === undefined) return outlook.urgent ? "stored" : "dense";
  const { before, costs } = outlook;
  const forms = (["stored", ...COMPRESSED_FORMS] as const).map((form) => {
    const cost = form === "stored" ? STORED : costs[form];
    return { form, ...cost, step: sizeStep(cost.ratio), arrivalMs: arrivalMs(outlook, cost) };
  });
  const quickestMs = Math.min(...forms.map((one) => one.arrivalMs));
  const limitMs = quickestMs * (outlook.urgent || outlook.threads === 0 ? 1 : TOLERANCE);
  const inTime = forms.filter((one) => one.arrivalMs <= limitMs * (one.form === before ? HYSTERESIS : 1));
  return inTime.reduce((best, one) =>
    one.step < best.step || (one.step === best.step && one.msPerByte < best.msPerByte) ? one : best,
  ).form;
}
