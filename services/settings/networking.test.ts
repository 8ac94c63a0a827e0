import { Command } from "commander";
import { expect, test } from "vitest";

import { parsePort, portText } from "../../proto/settings/parse/placement.ts";
import { networking } from "../../proto/settings/declared/networking.ts";
import type { Networking } from "../../proto/gen/godwit/v1/spec.ts";
import { changeOptions } from "./options.ts";

const networkingFields = (given: Networking | undefined) => given && networking.key?.write(given);
const parsed = (name: string, ...texts: string[]): unknown => {
  const option = networking.flag?.options.find((one) => one.attribute === name);
  return texts.reduce<unknown>((before, text) => option?.parse?.(text, before, {}), undefined);
};

test.each([
  "from=any",
  "from=project:web,port=5432",
  "from=service:api,port=53/udp",
  "to=hosts,port=8000-8100",
])("the rule %s is shown as it was given", (text) =>
  expect(networkingFields(networking.flag?.value({ allow: parsed("allow", text) }))).toEqual({
    allow: [text],
  }),
);

test.each(["", "from=web", "port=80", "from=any,port=0", "from=any,to=hosts", "from=any,port=80/icmp"])(
  "the rule '%s' is refused",
  (text) => expect(() => parsed("allow", text)).toThrow("invalid rule"),
);

test("an update adds rules, and leaves a container of an earlier version as it is unless it is asked", () => {
  expect(networking.update?.apply(undefined, {})).toBeUndefined();
  const before = networking.flag?.value({
    allow: parsed("allow", "from=any,port=1"),
    network: parsed("network", "back"),
  });
  const after = networking.update?.apply(before, {
    allow: parsed("allow", "from=any,port=2"),
    outbound: false,
  });
  expect(networkingFields(after)).toEqual({
    networks: ["back"],
    outbound: false,
    allow: ["from=any,port=1", "from=any,port=2"],
  });
});

test("an update gives no setting a value that was not asked for", () => {
  const given = (...words: string[]): object => {
    const update = new Command();
    for (const option of changeOptions) update.addOption(option);
    return update.parse(words, { from: "user" }).opts();
  };
  expect(given()).toEqual({});
  expect([given("--outbound"), given("--no-outbound")]).toEqual([{ outbound: true }, { outbound: false }]);
});

test.each([
  ["8080:80", "8080:80"],
  ["10000-12000/udp", "10000-12000:10000-12000/udp"],
  ["192.0.2.1:100-102:200-202", "192.0.2.1:100-102:200-202"],
  ["0.0.0.0:80:80", "80:80"],
])("the published port %s is shown as %s", (text, shown) => expect(portText(parsePort(text))).toBe(shown));

test.each(["80", "100-102:200", "100:200-202", "host:80:80"])("the published port %s is refused", (text) =>
  expect(() => parsePort(text)).toThrow("invalid port"),
);
