/** Finds the compose files of a folder by their usual names. Pure. */

const NAMES = ["compose.yaml", "compose.yml", "docker-compose.yml", "docker-compose.yaml"];
const OVERRIDES = ["compose", "docker-compose"].flatMap((name) => [
  `${name}.override.yml`,
  `${name}.override.yaml`,
]);

/** Returns the names of the main file and of its override file, as far as the folder has them. */
export function composeFilesAmong(names: readonly string[]): string[] {
  const [main, override] = [NAMES, OVERRIDES].map((usual) => usual.find((name) => names.includes(name)));
  return main === undefined ? [] : override === undefined ? [main] : [main, override];
}

/** Returns the names that an override file beside this file could have. */
export const overridesOf = (name: string): readonly string[] => (NAMES.includes(name) ? OVERRIDES : []);
