/**
 * Keeps measurements of what compressing a chunk costs in each form, and says when a form should be measured again.
 */

import { COMPRESSED_FORMS, type CompressedForm, type FormCost, type FormCosts } from "./form-choice.ts";

/**
 * Costs assumed before the first measurement. The ratios make `dense` the first choice on a link slow enough
 * for compression, and keep the others from being chosen unmeasured.
 */
const ASSUMED: FormCosts = {
  light: { msPerByte: 1000 / 800e6, ratio: 0.5 },
  dense: { msPerByte: 1000 / 500e6, ratio: 0.4 },
  denser: { msPerByte: 1000 / 400e6, ratio: 0.4 },
};
/**
 * Weight of a new measurement of at least WHOLE_BYTES; a smaller one counts for less. If other forms were
 * measured in between, the data may have changed, so the new measurement counts as several, up to MAX_TIMES.
 */
const WEIGHT = 0.2;
const MAX_TIMES = 6;
const WHOLE_BYTES = 128 * 1024;
/**
 * A measured time counts as at most this multiple of the known one, because a measurement that was
 * interrupted says nothing about the form.
 */
const MAX_GROWTH = 2;
/** Largest share of the time that is spent on trials. */
const TRIAL_SHARE = 1 / 32;
/** Smallest chunk that is used for a trial; less data would not be conclusive. */
const MIN_TRIAL_BYTES = 32 * 1024;

interface Known extends FormCost {
  /** When the form was last measured, as a count of measurements; 0 means never. */
  readonly seen: number;
}

/** Tracks the recent costs of the forms on this host with this data. Has no clock of its own. */
export class FormBook {
  readonly #known: Record<CompressedForm, Known>;
  #seen = 0;
  #triedAtMs = -Infinity;

  constructor() {
    const unseen = (form: CompressedForm): Known => ({ ...ASSUMED[form], seen: 0 });
    this.#known = { light: unseen("light"), dense: unseen("dense"), denser: unseen("denser") };
  }

  get costs(): FormCosts {
    return this.#known;
  }

  measured(form: CompressedForm, bytes: number, length: number, ms: number): void {
    const known = this.#known[form];
    this.#seen += 1;
    const part = Math.min(1, bytes / WHOLE_BYTES);
    const weight = 1 - (1 - WEIGHT) ** (Math.min(this.#seen - known.seen, MAX_TIMES) * part);
    const msPerByte = Math.min(ms / bytes, known.msPerByte * MAX_GROWTH);
    const ratio = Math.min(1, length / bytes);
    this.#known[form] = {
      msPerByte: known.msPerByte + (msPerByte - known.msPerByte) * weight,
      ratio: known.ratio + (ratio - known.ratio) * (known.seen === 0 ? part : weight),
      seen: this.#seen,
    };
  }

  /**
   * Returns the form that was measured longest ago if a trial is due, else undefined. The time since the last
   * trial must be long enough to keep trials within TRIAL_SHARE.
   */
  trial(bytes: number, nowMs: number): CompressedForm | undefined {
    if (bytes < MIN_TRIAL_BYTES) return undefined;
    const form = COMPRESSED_FORMS.reduce((oldest, one) =>
      this.#known[one].seen < this.#known[oldest].seen ? one : oldest,
    );
    if (nowMs - this.#triedAtMs < (bytes * this.#known[form].msPerByte) / TRIAL_SHARE) return undefined;
    this.#triedAtMs = nowMs;
    return form;
  }
}
