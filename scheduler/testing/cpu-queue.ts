/** Models how tasks wait for the CPUs of a host, for tests and simulations. The balancer's own model is a different one. */

/**
 * Returns the mean number of tasks that wait. The number of tasks that want to run is taken to follow Poisson's
 * distribution, and those beyond the number of cores wait. The result is a convex function of `wantedCores`.
 */
export function waitingTasks(wantedCores: number, cores: number): number {
  let idleCores = 0;
  let chance = Math.exp(-wantedCores);
  for (let tasks = 0; tasks < cores; tasks += 1) {
    idleCores += (cores - tasks) * chance;
    chance *= wantedCores / (tasks + 1);
  }
  return Math.max(0, wantedCores - cores + idleCores);
}

/** Advances the kernel's ten-second average of a pressure, which is in percent, by a time with this share of waiting. */
export const averaged = (percent: number, share: number, elapsedMs: number): number =>
  percent + (1 - Math.exp(-elapsedMs / 10_000)) * (100 * Math.min(1, share) - percent);
