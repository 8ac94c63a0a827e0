import { expect, test } from "vitest";

import { DesiredAllocation, Role } from "../../../../proto/gen/godwit/v1/agent.ts";
import { DesiredState } from "../../../../proto/gen/godwit/v1/log.ts";
import { ListedContainer } from "../../../../proto/gen/godwit/v1/network.ts";
import { Directory } from "../../../../proto/contract/directory-reader.ts";
import { clusterForwards, forwardRules, ownForwards } from "./ports.ts";

const WEB = { hostPort: 8080, containerPort: 80, protocol: "tcp" };

const allocation = (rest: Parameters<typeof DesiredAllocation.fromPartial>[0]): DesiredAllocation =>
  DesiredAllocation.fromPartial({
    role: Role.OWNER,
    desired: DesiredState.RUNNING,
    address: "10.88.0.2/16",
    spec: { ports: [WEB] },
    ...rest,
  });
const ownRules = (...all: DesiredAllocation[]): string[] => forwardRules(ownForwards(all, new Directory()));

test.each<[string, Parameters<typeof DesiredAllocation.fromPartial>[0], boolean]>([
  ["lead to the owner", {}, true],
  ["do not lead to a stopped container", { desired: DesiredState.STOPPED }, false],
  ["lead to a target before the container has arrived", { role: Role.TARGET }, true],
  ["lead to a source that is copying", { role: Role.SOURCE, migration: { switched: false } }, true],
  [
    "do not lead to a source with only a frozen copy",
    { role: Role.SOURCE, migration: { switched: true } },
    false,
  ],
  ["do not lead to a released container", { role: Role.RELEASED }, false],
])("a host's own ports %s", (_, rest, leads) => {
  expect(ownRules(allocation(rest))).toEqual(leads ? ["tcp dport 8080 dnat to 10.88.0.2:80"] : []);
});

test("an invalid port or address never becomes a rule", () => {
  const odd = (hostPort: number, address = "10.88.0.2/16") =>
    allocation({ address, spec: { ports: [{ ...WEB, hostPort }] } });
  expect(ownRules(odd(0), odd(70_000), odd(80, "10.88.0.2; drop"), odd(80, ""))).toEqual([]);
});

test("a port that belongs to another project does not lead to a host's own container", () => {
  const other = { ...WEB, hostPort: 8081 };
  const value = ListedContainer.create({
    id: "a",
    address: "10.88.0.2",
    ports: [other],
    hasWithheldPorts: true,
  });
  const directory = new Directory().take([{ key: "a", item: { $case: "container", value } }]);
  const own = ownForwards([allocation({ containerId: "a", spec: { ports: [WEB, other] } })], directory);
  expect(forwardRules(own)).toEqual(["tcp dport 8081 dnat to 10.88.0.2:80"]);
});

test("equal ports make equal rules, whatever the order", () => {
  const dns = allocation({
    address: "10.88.0.3/16",
    spec: { ports: [{ hostPort: 53, containerPort: 5353, protocol: "udp" }] },
  });
  expect(ownRules(dns, allocation({}))).toEqual(ownRules(allocation({}), dns));
});

type Given = Parameters<typeof ListedContainer.create>[0];
const REPLICA = { service: "web", serves: true };

test.each<[string, Given[], number[]]>([
  ["the oldest of unrelated containers", [{ createdAtMs: 2 }, { createdAtMs: 1 }], [2]],
  ["no container without networking", [{ networking: undefined }], []],
  ["the healthy replicas of a service", [REPLICA, { service: "web" }, REPLICA, {}], [1, 3]],
  ["all replicas while none is healthy", [{ service: "web" }, { service: "web" }], [1, 2]],
])("on other nodes a port leads to %s", (_, containers, wanted) => {
  const directory = new Directory().take(
    containers.map((given, at) => {
      const value = ListedContainer.create({
        id: `${at}`,
        address: `10.80.0.${at + 1}`,
        ports: [WEB],
        networking: {},
        ...given,
      });
      return { key: value.id, item: { $case: "container", value } };
    }),
  );
  const targets = clusterForwards(directory).flatMap((forward) =>
    forward.targets.map(({ address }) => address),
  );
  expect(targets).toEqual(wanted.map((last) => `10.80.0.${last}`));
});
