/**
 * Passes arguments to a script so that Node does not act on them. Node looks for some of its own flags in the whole command
 * line: for --env-file behind the script's name, and for --experimental-config-file even behind "--". Both can make it run
 * the code of an application that was meant for a container. So each argument gets a prefix, which the script removes.
 * deploy/launch.sh does the same for the `godwit` command.
 */

const PREFIX = "+";

/** Returns Node's arguments for a script that calls `ownArguments`. */
export const scriptWith = (script: string, args: readonly string[]): string[] => [
  script,
  ...args.map((word) => PREFIX + word),
];

/** Returns this script's arguments, and restores them in `process.argv`. They have no prefix if somebody ran Node by hand. */
export function ownArguments(): string[] {
  const given = process.argv.slice(2);
  if (!given.every((word) => word.startsWith(PREFIX))) return given;
  const words = given.map((word) => word.slice(PREFIX.length));
  process.argv = [...process.argv.slice(0, 2), ...words];
  return words;
}
