import { expect, test } from "vitest";

import type { Settings } from "../runtime/network/firewalld/settings.ts";
import { closedPorts } from "./firewalld-ports.ts";

const BOTH = ["4223/tcp", "4223/udp"];
const rule = (words: string): Settings => ({ rules_str: [`rule family="ipv4" ${words}`] });

test.each<[Settings, string[]]>([
  [{ target: "default" }, BOTH],
  [{ target: "ACCEPT" }, []],
  [{ ports: [["4223", "udp"]] }, ["4223/tcp"]],
  [{ ports: [["4000-5000", "tcp"]] }, ["4223/udp"]],
  [rule('source address="10.0.0.0/24" accept'), []],
  [rule('source address="10.0.1.0/24" accept'), BOTH],
  [rule('source address="10.0.0.2" port port="4223" protocol="tcp" accept'), ["4223/udp"]],
  [rule('source address="10.0.0.2" service name="ssh" accept'), BOTH],
  [rule('port port="4223" protocol="tcp" reject'), BOTH],
])("%j closes %j", (zone, closed) => {
  expect(closedPorts(BOTH, zone, "10.0.0.2")).toEqual(closed);
});
