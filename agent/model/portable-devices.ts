/** Names the character devices that a container may have open when it moves. Source and target both ask here. */

/** By major number: null, zero, full, random and urandom; tty and ptmx; the terminals of /dev/pts. */
const DEVICES: Readonly<Record<number, (minor: number) => boolean>> = {
  1: (minor) => [3, 5, 7, 8, 9].includes(minor),
  5: (minor) => [0, 2].includes(minor),
  136: () => true,
};

export const isPortableDevice = (major: number, minor: number): boolean => DEVICES[major]?.(minor) === true;
