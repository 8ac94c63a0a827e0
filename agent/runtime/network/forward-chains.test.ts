import { describe, expect, test } from "vitest";

import { forwardChains, openingOf } from "./forward-chains.ts";

const chain = (rest: object) => ({
  chain: {
    family: "ip",
    table: "filter",
    name: "FORWARD",
    type: "filter",
    hook: "forward",
    prio: 0,
    ...rest,
  },
});

test("only other firewalls' chains that containers' packets pass are checked", () => {
  const json = JSON.stringify({
    nftables: [
      { metainfo: { version: "1.0.6" } },
      chain({ policy: "drop" }),
      chain({ family: "inet", table: "firewalld", name: "filter_FORWARD", policy: "accept" }),
      chain({ table: "godwit-publish", name: "through", policy: "accept" }),
      chain({ family: "ip6", policy: "drop" }),
      chain({ family: "ip6", hook: "input", name: "INPUT", policy: "drop" }),
      chain({ hook: "input", name: "INPUT", policy: "drop" }),
      chain({ hook: "output", name: "OUTPUT", policy: "drop" }),
      chain({ hook: undefined, name: "DOCKER" }),
      chain({ table: "filter; flush ruleset", policy: "drop" }),
    ],
  });
  expect(forwardChains(json, "godwit-publish")).toEqual([
    { family: "ip", table: "filter", name: "FORWARD", hook: "forward", drops: true },
    { family: "inet", table: "firewalld", name: "filter_FORWARD", hook: "forward", drops: false },
    { family: "ip6", table: "filter", name: "FORWARD", hook: "forward", drops: true },
    { family: "ip", table: "filter", name: "INPUT", hook: "input", drops: true },
  ]);
});

describe("rules that let the bridge's packets through", () => {
  const listing = (...rules: string[]): string =>
    [
      "table ip filter { # handle 1",
      "\tchain FORWARD { # handle 2",
      "\t\ttype filter hook forward priority filter; policy drop;",
      ...rules.map((rule, at) => `\t\t${rule} # handle ${at + 10}`),
      "\t}",
      "}",
    ].join("\n");
  const of = (drops: boolean, ...rules: string[]): string[] =>
    openingOf(
      { family: "ip", table: "filter", name: "FORWARD", hook: "forward", drops },
      listing(...rules),
      "br0",
    );
  const jump = "counter packets 3 bytes 180 jump DOCKER-USER";
  const own = ["iifname", "oifname"].map((side) => `${side} "br0" counter packets 0 bytes 0 accept`);

  test("are added after all rules of a chain that drops the rest", () => {
    expect(of(true, jump)).toEqual([
      'add rule ip filter FORWARD iifname "br0" counter accept',
      'add rule ip filter FORWARD oifname "br0" counter accept',
    ]);
  });

  test("are inserted before a last rule that refuses everything", () => {
    expect(of(false, jump, "reject with icmpx admin-prohibited")).toEqual([
      'insert rule ip filter FORWARD position 11 iifname "br0" counter accept',
      'insert rule ip filter FORWARD position 11 oifname "br0" counter accept',
    ]);
  });

  test("open only the resolver's port of the host itself", () => {
    const input = { family: "ip", table: "filter", name: "INPUT", hook: "input", drops: true } as const;
    expect(openingOf(input, listing(), "br0")).toEqual([
      'add rule ip filter INPUT iifname "br0" udp dport 4753 counter accept',
      'add rule ip filter INPUT iifname "br0" tcp dport 4753 counter accept',
    ]);
  });

  test.each<[string, boolean, string[]]>([
    ["the chain accepts the rest", false, [jump]],
    ["the chain has no rules and accepts", false, []],
    ["only some packets are refused", false, ['iifname "eth9" drop']],
    ["they are already there", true, [jump, ...own]],
  ])("are not added if %s", (_, drops, rules) => expect(of(drops, ...rules)).toEqual([]));
});
