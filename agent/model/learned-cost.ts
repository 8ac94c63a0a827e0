/** Costs that a host learns from measurements. No I/O; what was learned can be stored as JSON. */

/**
 * A cost as a sum of measures, each multiplied by a learned weight: for example a base cost for every dump,
 * and a cost for each process. The weights are learned by a Kalman filter in which they drift, so that old
 * measurements lose influence.
 */
export interface LearnedCost {
  readonly weights: readonly number[];
  /** Covariance matrix of the weights, row by row. */
  readonly covariance: readonly (readonly number[])[];
  /** The latest measurements, oldest first. */
  readonly latest: readonly Measurement[];
}

interface Measurement {
  readonly measures: readonly number[];
  readonly measured: number;
}

/** Assumption before the first measurement: each weight, and its standard deviation on a host of known speed. */
export type Prior = readonly { readonly weight: number; readonly deviation: number }[];

/** Expected scatter of a measurement: this share of the expected cost, plus the floor below. */
const SCATTER = 0.15;
const SCATTER_FLOOR_MS = 3;
/**
 * Limits the influence of outliers: one host that hung for a second does not mean that every move takes a
 * second longer.
 */
const OUTLIER_DEVIATIONS = 2.5;
/** Variance that a weight regains between two measurements, as a share of its initial variance. */
const DRIFT = 0.05;
/**
 * A slow host is slow at everything, so all weights deviate together by this share. Without that, a prediction error
 * would be blamed on the largest measure of one program, and spoil the forecast for the next.
 */
const SPEED_DEVIATION = 0.4;
/** A large prediction error shows that the prior is off. Weights regain up to this many times their variance. */
const MAX_DOUBT = 8;
const KEPT_MEASUREMENTS = 15;

export const firstGuess = (prior: Prior): LearnedCost => ({
  weights: prior.map(({ weight }) => weight),
  covariance: prior.map(({ deviation, weight }, row) =>
    prior.map(
      (other, column) => (row === column ? deviation ** 2 : 0) + SPEED_DEVIATION ** 2 * weight * other.weight,
    ),
  ),
  latest: [],
});

/** The cost for these measures. It is never negative, and never falls when a measure rises. */
export const expectedCost = (cost: LearnedCost, measures: readonly number[]): number =>
  cost.weights.reduce((sum, weight, index) => sum + weight * (measures[index] ?? 0), 0);

export function learn(
  cost: LearnedCost,
  measures: readonly number[],
  measured: number,
  prior: Prior,
): LearnedCost {
  if (!Number.isFinite(measured) || measures.some((measure) => !Number.isFinite(measure))) return cost;
  const drifted = cost.covariance.map((line, row) =>
    line.map((value, column) => {
      const limit = (prior[row]?.deviation ?? 0) ** 2;
      const ofSpeed = DRIFT * SPEED_DEVIATION ** 2 * (cost.weights[row] ?? 0) * (cost.weights[column] ?? 0);
      return ofSpeed + (row === column && value < limit ? Math.min(limit, value + DRIFT * limit) : value);
    }),
  );
  const spread = drifted.map((line) =>
    line.reduce((sum, value, column) => sum + value * (measures[column] ?? 0), 0),
  );
  const ofModel = measures.reduce((sum, measure, index) => sum + measure * (spread[index] ?? 0), 0);
  const expected = expectedCost(cost, measures);
  const ofMeasurement = (SCATTER * Math.max(0, expected) + SCATTER_FLOOR_MS) ** 2;
  const total = ofModel + ofMeasurement;
  const most = OUTLIER_DEVIATIONS * Math.sqrt(total);
  const surprise = Math.max(-most, Math.min(most, measured - expected));
  const gain = spread.map((value) => value / total);
  const doubt = Math.min(MAX_DOUBT, Math.max(0, (measured - expected) ** 2 / total - 1));
  return {
    weights: cost.weights.map((weight, index) => Math.max(0, weight + (gain[index] ?? 0) * surprise)),
    covariance: drifted.map((line, row) =>
      line.map(
        (value, column) =>
          value -
          (gain[row] ?? 0) * (spread[column] ?? 0) +
          (row === column && measures[row] !== 0 ? doubt * (prior[row]?.deviation ?? 0) ** 2 : 0),
      ),
    ),
    latest: [...cost.latest, { measures, measured }].slice(-KEPT_MEASUREMENTS),
  };
}

/**
 * Undoes the effect of a few unusually high measurements. If the weights expect too much of most of the latest
 * measurements, they are lowered until they fit the median one. They are never raised.
 */
export function usual(cost: LearnedCost): LearnedCost {
  const shares = cost.latest
    .map(({ measures, measured }) => measured / expectedCost(cost, measures))
    .filter((share) => Number.isFinite(share))
    .toSorted((a, b) => a - b);
  const share = shares[Math.floor(shares.length / 2)] ?? 1;
  return share < 1 ? { ...cost, weights: cost.weights.map((weight) => weight * share) } : cost;
}

/** Whether a value read from a file can be the result of `learn` with this prior. */
export const isLearnedCost = (value: unknown, prior: Prior): value is LearnedCost => {
  const { weights, covariance, latest } = (value ?? {}) as Partial<Record<string, unknown>>;
  const numbers = (list: unknown): list is number[] =>
    Array.isArray(list) && list.length === prior.length && list.every((one) => Number.isFinite(one));
  return (
    numbers(weights) &&
    weights.every((weight) => weight >= 0) &&
    Array.isArray(covariance) &&
    covariance.length === prior.length &&
    covariance.every(numbers) &&
    Array.isArray(latest) &&
    latest.every((one: Partial<Measurement> | null) => numbers(one?.measures) && (one.measured ?? -1) >= 0)
  );
};
