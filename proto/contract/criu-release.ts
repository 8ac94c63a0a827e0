/** The newest release of CRIU whose dumps Godwit can check. Pure. */

/** The newest release of CRIU whose dump format Godwit knows. */
const KNOWN = { major: 4, minor: 2 };

/** Returns true if this version of CRIU, such as "4.2.1", may accept more in a dump than Godwit can check. */
export function isBeyondKnownCriu(version: string): boolean {
  const [major = 0, minor = 0] = version.split(".").map((part) => Number.parseInt(part, 10) || 0);
  return major > KNOWN.major || (major === KNOWN.major && minor > KNOWN.minor);
}
