/** Tells which published security holes a version of runc has. deploy/setup.sh uses this file too. */

interface Hole {
  readonly id: string;
  /**
   * The first release with the fix on each branch that got one. Branches after the last of them have the fix
   * from the start.
   */
  readonly fixedIn: readonly string[];
  /**
   * Debian's packages of older releases that have the fix: the beginning of their version, and the first
   * update with the fix.
   */
  readonly backports: readonly (readonly [beginning: string, update: number])[];
}

const NOVEMBER_2025 = ["1.2.8", "1.3.3", "1.4.0-rc.3"];
const TRIXIE = ["1.1.15+ds1-2+deb13u", 1] as const;

/**
 * Taken from runc's CHANGELOG.md, up to 1.6.1, and the changelogs of Debian's packages. Three more do not concern Godwit: it
 * uses neither `runc restore` (CVE-2026-119101) nor tmpcopyup (CVE-2026-151720), and always sets HOME (CVE-2026-135844).
 */
const HOLES: readonly Hole[] = [
  { id: "CVE-2024-21626", fixedIn: ["1.1.12"], backports: [["1.1.5+ds1-1+deb12u", 1]] },
  { id: "CVE-2025-31133", fixedIn: NOVEMBER_2025, backports: [TRIXIE] },
  { id: "CVE-2025-52565", fixedIn: NOVEMBER_2025, backports: [TRIXIE] },
  { id: "CVE-2025-52881", fixedIn: NOVEMBER_2025, backports: [] },
  { id: "CVE-2026-41579", fixedIn: ["1.3.6", "1.4.3", "1.5.0-rc.3"], backports: [TRIXIE] },
];

/**
 * Converts a version to comparable numbers: "1.4.0-rc.3" and Debian's "1.4.0~rc3+ds1-1" become [1, 4, 0, 3].
 * A release sorts after its candidates.
 */
function numbersOf(version: string): readonly number[] | undefined {
  const [, major, minor, patch, candidate] = /^(\d+)\.(\d+)\.(\d+)(?:[-~]rc\.?(\d+))?/.exec(version) ?? [];
  if (major === undefined) return undefined;
  return [
    Number(major),
    Number(minor),
    Number(patch),
    candidate === undefined ? Infinity : Number(candidate),
  ];
}

const compare = (a: readonly number[], b: readonly number[]): number =>
  a.map((number, at) => (number === b[at] ? 0 : number < (b[at] ?? 0) ? -1 : 1)).find((sign) => sign !== 0) ??
  0;

function isReleasedWithFix(numbers: readonly number[], { fixedIn }: Hole): boolean {
  const fixes = fixedIn.map((version) => numbersOf(version) ?? []);
  const onBranch = fixes.find(([major, minor]) => major === numbers[0] && minor === numbers[1]);
  const reference = onBranch ?? fixes.at(-1) ?? [];
  return compare(numbers, reference) >= 0;
}

/**
 * Whether Debian has backported the fix to this version. Agents of earlier Godwit versions omit the package's
 * own part ("1.1.5+ds1"); these get the benefit of the doubt.
 */
const isBackported = (version: string, { backports }: Hole): boolean =>
  backports.some(([beginning, update]) =>
    version.startsWith(beginning)
      ? Number.parseInt(version.slice(beginning.length), 10) >= update
      : beginning.startsWith(`${version}-`),
  );

/**
 * Returns the known holes of a runc version; none for a version that cannot be read.
 * @param version the package's version where there is one, else that of the release
 */
export function openHoles(version: string): readonly string[] {
  const numbers = numbersOf(version);
  if (numbers === undefined) return [];
  return HOLES.filter((hole) => !isReleasedWithFix(numbers, hole) && !isBackported(version, hole)).map(
    ({ id }) => id,
  );
}
