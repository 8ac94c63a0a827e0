/** Calculates with IPv4 addresses and their ranges. Pure. */

const IPV4 = /^(\d{1,3})\.(\d{1,3})\.(\d{1,3})\.(\d{1,3})$/;
export const isIpv4 = (text: string): boolean => {
  const match = IPV4.exec(text);
  return (
    match !== null && match.slice(1).every((part) => Number(part) <= 255 && String(Number(part)) === part)
  );
};

export const withoutPrefix = (address: string): string => address.split("/", 1)[0] ?? "";

/** @param address with or without prefix length */
export const numberOf = (address: string): number =>
  withoutPrefix(address)
    .split(".")
    .reduce((sum, octet) => sum * 256 + Number(octet), 0);

export const dotted = (number: number): string =>
  [24, 16, 8, 0].map((shift) => (number >>> shift) & 255).join(".");

/** Both ends belong to the range. */
export interface Range {
  readonly first: number;
  readonly last: number;
}

/** Parses "10.1.0.0/24" or "192.0.2.50-192.0.2.99". Returns undefined for anything else. */
export const parseRange = (text: string): Range | undefined => {
  const [, from = "", bits, to] = /^([\d.]+)(?:\/([1-9]\d?)|-([\d.]+))$/.exec(text) ?? [];
  if (!isIpv4(from)) return undefined;
  const first = numberOf(from);
  if (to !== undefined)
    return isIpv4(to) && numberOf(to) >= first ? { first, last: numberOf(to) } : undefined;
  const size = 2 ** (32 - Number(bits));
  return size >= 1 && first % size === 0 ? { first, last: first + size - 1 } : undefined;
};

const NOTHING: Range = { first: 1, last: 0 };
/** For ranges that were checked before. Any other text gives an empty range. */
export const rangeOf = (text: string): Range => parseRange(text) ?? NOTHING;

export const contains = ({ first, last }: Range, number: number): boolean =>
  number >= first && number <= last;
export const overlap = (a: Range, b: Range): boolean => a.first <= b.last && b.first <= a.last;
