/** Makes the command's options of the declared flags, and a container's spec of what they were given. */

import { Option } from "commander";
import { ContainerSpec } from "../../proto/gen/godwit/v1/spec.ts";
import { SETTINGS } from "../../proto/settings/all.ts";
import { type FlagOption, type GivenFlags, isAnyGiven } from "../../proto/settings/flag.ts";
import { invalid } from "../../proto/settings/invalid.ts";
import { inOrder } from "../../proto/settings/order.ts";
import { fromFlags, optionsOf, updateOf } from "../../proto/settings/table.ts";

export function commandOption({ description, flags, parse }: FlagOption): Option {
  const option = new Option(flags, description);
  return parse ? option.argParser((text, before) => parse(text, before, process.env)) : option;
}

// Settings may share a flag.
export const containerOptions = [...new Set(optionsOf(SETTINGS))].map(commandOption);
export const specFromFlags = (given: GivenFlags): ContainerSpec =>
  ContainerSpec.create(fromFlags(SETTINGS, given));

const UPDATE = updateOf<ContainerSpec>(SETTINGS);
export const changeOptions = inOrder("update", UPDATE.options.map(commandOption), (option) => option.name());

/** Returns the spec with the changes that the flags of `update` ask for. Everything else stays as it is. */
export function changedSpec(before: ContainerSpec, given: GivenFlags): ContainerSpec {
  if (!isAnyGiven(UPDATE.options, given)) throw invalid("no change given; see 'godwit update --help'");
  return UPDATE.apply(before, given);
}
