/** Describes flags as plain data, of which the command makes its options (services/settings/options.ts). */

import { listOf } from "../../shared/text/shorten.ts";
import { invalid } from "./invalid.ts";

/** Values of the given flags, as commander returns them. */
export type GivenFlags = Readonly<Record<string, unknown>>;

/** Converts a flag's argument. It also gets the value so far of a repeated flag, and the command's variables. */
type Parse<V> = (text: string, before: V | undefined, variables: NodeJS.ProcessEnv) => V;

export interface FlagOption {
  /** Such as "-m, --memory <size>", whose `long` is "--memory". */
  readonly flags: string;
  readonly long: string;
  /** The option's key in `GivenFlags`. */
  readonly attribute: string;
  readonly description: string;
  readonly parse: Parse<unknown> | undefined;
}

export interface Flag<V> {
  /** The options that make up this flag, usually one. */
  readonly options: readonly FlagOption[];
  /** Returns undefined when the flag was not given. */
  readonly value: (given: GivenFlags) => V | undefined;
}

function optionOf(flags: string, description: string, parse?: Parse<unknown>): FlagOption {
  return { flags, long: /--\S+/.exec(flags)?.[0] ?? "", attribute: camelName(flags), description, parse };
}

export function flag<V>(flags: string, help: string, parse: Parse<V>): Flag<V> {
  const option = optionOf(flags, help, parse as Parse<unknown>);
  return { options: [option], value: (given) => given[option.attribute] as V | undefined };
}

/** A flag without an argument, which stands for `value`. */
export function bareFlag<V>(flags: string, help: string, value: V): Flag<V> {
  const option = optionOf(flags, help);
  // Commander stores `--no-NAME` as false under NAME.
  const stored = !option.long.startsWith("--no-");
  return { options: [option], value: (given) => (given[option.attribute] === stored ? value : undefined) };
}

export const listFlag = <T>(flags: string, help: string, parse: (text: string) => T): Flag<T[]> =>
  flag<T[]>(flags, `${help}; can be repeated`, (text, before = []) => [...before, parse(text)]);

/** Several flags of which one may be given. */
export const oneOf = <V>(...flags: readonly Flag<V>[]): Flag<V> => {
  const options = flags.flatMap((one) => one.options);
  return {
    options,
    value: (given) => {
      const values = flags.map((one) => one.value(given)).filter((value) => value !== undefined);
      const names = options.map(({ long }) => long);
      if (values.length > 1) throw invalid(`give only one of ${listOf(names, "and")}`);
      return values[0];
    },
  };
};

export const converted = <A, B>(
  { options, value }: Flag<A>,
  convert: (given: A) => B | undefined,
): Flag<B> => ({
  options,
  value: (given) => {
    const one = value(given);
    return one === undefined ? undefined : convert(one);
  },
});

/** Returns the flag's name in camel case, which is also the usual name of its key. */
export const camelName = (flags: string): string =>
  (/--(?:no-)?(\S+)/.exec(flags)?.[1] ?? "").replaceAll(/-(.)/g, (_, letter: string) => letter.toUpperCase());

export const isAnyGiven = (options: readonly FlagOption[], given: GivenFlags): boolean =>
  options.some(({ attribute }) => given[attribute] !== undefined);
