import { expect, test } from "vitest";

import { masqueradesForOthers, passagesOf, rulesOfIptables, rulesOfNft } from "./passages.ts";

/** Writes a table as nft lists it. The first chain is at the forward hook. */
const table = (name: string, chains: Record<string, string[]>) =>
  rulesOfNft(
    [
      `table ${name} {`,
      ...Object.entries(chains).flatMap(([chain, rules], at) => [
        `\tchain ${chain} {`,
        ...(at === 0 ? ["\t\ttype filter hook forward priority filter; policy accept;"] : []),
        ...rules.map((rule) => `\t\t${rule}`),
        "\t}",
        "",
      ]),
      "}",
    ].join("\n"),
  );

test.each<[string, Record<string, string[]>, string[]]>([
  [
    "a bridge of Docker with a name of its own",
    {
      FORWARD: ["counter packets 0 bytes 0 jump DOCKER-FORWARD"],
      "DOCKER-FORWARD": [
        'oifname "mail" ct state related,established counter packets 0 bytes 0 accept',
        'iifname "mail" oifname != "mail" counter packets 0 bytes 0 accept',
      ],
    },
    ['iifname "mail"'],
  ],
  [
    "a routed network of libvirt",
    {
      forward: ["jump guest_input"],
      guest_input: ['oif "guests" ip daddr 192.0.2.0/24 accept', 'oif "other" reject'],
    },
    ['oifname "guests" ip daddr 192.0.2.0/24'],
  ],
  [
    "interfaces that a jump names, in a chain that loops",
    {
      forward: ['iifname { "wg0", "tun*" } jump vpn'],
      vpn: ['oifname "eth1" accept comment "office"', "goto vpn"],
    },
    ['iifname "tun*" oifname "eth1"', 'iifname "wg0" oifname "eth1"'],
  ],
  [
    "addresses of its own family",
    { forward: ["ip saddr 10.8.0.0/24 accept", 'iif "a" ip6 saddr fd00::/8 accept'] },
    ["ip saddr 10.8.0.0/24"],
  ],
  [
    "as narrow as their ports and protocols",
    {
      forward: [
        'iifname "eth0" udp dport 51820 accept',
        'iifname "eth1" tcp dport { 80, 8000-8080 } counter packets 0 bytes 0 accept',
        'iifname "eth2" icmp type echo-request accept',
        'iifname "eth3" tcp dport != 22 accept',
      ],
    },
    [
      'iifname "eth0" udp dport 51820',
      'iifname "eth1" tcp dport { 80, 8000-8080 }',
      'iifname "eth2" meta l4proto icmp',
      'iifname "eth3"',
    ],
  ],
  ["no rule of another hook", { forward: [], input: ['iifname "eth0" accept'] }, []],
  [
    "no rule for all interfaces",
    { forward: ["icmp type echo-request accept", 'iifname != "eth0" accept'] },
    [],
  ],
  ["no name that could change a command", { forward: ['iifname "a;b" accept'] }, []],
])("passages are %s", (_, chains, passages) => {
  expect(passagesOf(table("inet filter", chains), "ip")).toEqual(passages);
});

test("rules of the other family and of firewalld open nothing", () => {
  const chains = { forward: ['oifname "eth1" accept'] };
  expect(passagesOf([...table("ip6 filter", chains), ...table("inet firewalld", chains)], "ip")).toEqual([]);
});

test("the rules of iptables-legacy count too", () => {
  const listing = `-P FORWARD ACCEPT
-A INPUT -i eth0 -j ACCEPT
-A FORWARD -j OWN
-A OWN -s 10.8.0.0/24 ! -d 10.9.0.0/24 -j ACCEPT
-A OWN -i vpn+ ! -o eth1 -m comment --comment "not -o eth2" -j ACCEPT
-A OWN -i eth2 -p udp -m udp --dport 500:510 -j ACCEPT
-A OWN -i eth3 -p esp -j ACCEPT
-A OWN -o eth1 -m conntrack --ctstate RELATED,ESTABLISHED -j ACCEPT`;
  expect(passagesOf(rulesOfIptables("ip", "filter", listing), "ip")).toEqual([
    'iifname "eth2" udp dport 500-510',
    'iifname "eth3" meta l4proto esp',
    'iifname "vpn*"',
    "ip saddr 10.8.0.0/24",
  ]);
});

test.each([
  ["ip nat", "POSTROUTING", 'oifname "eth0" masquerade', true],
  ["inet firewalld", "nat_POST_external_allow", 'meta nfproto ipv4 oifname != "lo" masquerade', true],
  ["ip nat", "POSTROUTING", 'ip saddr 172.17.0.0/16 oifname != "docker0" masquerade', false],
  ["ip nat", "LIBVIRT_PRT", "ip saddr 192.168.122.0/24 masquerade", false],
  ["ip godwit-publish", "leaving", 'iifname "gwbr0" masquerade', false],
])("%s %s with %s is a router's: %s", (name, chain, rule, isRouter) => {
  expect(masqueradesForOthers(table(name, { forward: [], [chain]: [rule] }), "ip")).toBe(isRouter);
});
