/** Reads and writes the key `after` of services and jobs, such as `after: {db: healthy, migrate: succeeded}`. */

import { isFullName } from "../../proto/contract/full-names.ts";
import { CONDITIONS, conditionWord } from "../../proto/contract/order.ts";
import type { Dependency } from "../../proto/gen/godwit/v1/job.ts";
import { compact, type Fields } from "../../proto/settings/plain.ts";
import type { MapReader } from "./reader.ts";

const dependenciesOf = (map: MapReader): Dependency[] =>
  map.keys().flatMap((name) => {
    if (!isFullName(name)) map.report(name, `${JSON.stringify(name)} is not the name of a service or a job`);
    const condition = map.choice(name, CONDITIONS);
    return condition === undefined ? [] : { name, condition };
  });

export const afterOf = (map: MapReader): Dependency[] =>
  map.within("after", "a mapping such as {db: healthy, migrate: succeeded}", dependenciesOf) ?? [];

export const afterFields = (after: readonly Dependency[]): Fields | undefined =>
  compact(Object.fromEntries(after.map(({ condition, name }) => [name, conditionWord(condition)])));
