/** Compares releases of CRIU. Pure. */

/** The newest release of CRIU whose dump format Godwit knows. */
const KNOWN = { major: 4, minor: 3 };

/** The releases for which Godwit's changes to CRIU are known to be right. Any other must pass a self-test on its host. */
export const KNOWN_CRIU = ["4.1.1", "4.2", "4.2.1", "4.2.2", "4.3", "4.3.1"];
export const isKnownCriu = (version: string): boolean => KNOWN_CRIU.includes(version);

const numbersOf = (version: string): number[] =>
  version.split(".").map((part) => Number.parseInt(part, 10) || 0);

/** Returns true if this version of CRIU, such as "4.2.1", may accept more in a dump than Godwit can check. */
export function isBeyondKnownCriu(version: string): boolean {
  const [major = 0, minor = 0] = numbersOf(version);
  return major > KNOWN.major || (major === KNOWN.major && minor > KNOWN.minor);
}

/** Orders versions such as "4.2" and "4.2.1", the older one first. */
export function compareCriu(a: string, b: string): number {
  const [first, second] = [numbersOf(a), numbersOf(b)];
  return [0, 1, 2].map((at) => (first[at] ?? 0) - (second[at] ?? 0)).find((gap) => gap !== 0) ?? 0;
}

const RELEASE = /^\d+\.\d+(\.\d+)?$/;

/**
 * Returns whether the CRIU of `restorer` can restore a dump that the CRIU of `dumper` made. CRIU keeps reading its
 * earlier formats, but an earlier release silently skips what it does not know. A version that is not a release's
 * number fits only itself.
 */
export const canRestore = (restorer: string, dumper: string): boolean =>
  restorer === dumper ||
  (RELEASE.test(restorer) && RELEASE.test(dumper) && compareCriu(dumper, restorer) <= 0);
