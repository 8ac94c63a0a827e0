import { expect, test } from "vitest";
import { parseConstraint, parseMatch, parsePort, parseLabelChanges, parsePriority } from "./placement.ts";

test("parses constraints, labels, ports and priorities", () => {
  expect(["zone=a=b", "arch!=arm64"].map(parseConstraint)).toEqual([
    { key: "zone", value: "a=b", unequal: false },
    { key: "arch", value: "arm64", unequal: true },
  ]);
  expect(parseMatch("app=web")).toEqual({ key: "app", value: "web" });
  expect(["8080:80", "53:5353/udp"].map(parsePort)).toEqual([
    { hostPort: 8080, containerPort: 80, protocol: "tcp" },
    { hostPort: 53, containerPort: 5353, protocol: "udp" },
  ]);
  expect(parseLabelChanges(["zone=a", "disk=", "old-"])).toEqual({
    set: { zone: "a", disk: "" },
    remove: ["old"],
  });
  expect(["-3", "0", "10"].map(parsePriority)).toEqual([-3, 0, 10]);
});

test.each<[string, () => unknown]>([
  ["a constraint without a value", () => parseConstraint("zone")],
  ["a constraint without a name", () => parseConstraint("!=a")],
  ["a label without a value", () => parseMatch("web")],
  ["a single port", () => parsePort("80")],
  ["an unsupported protocol", () => parsePort("80:80/sctp")],
  ["a label change without a value", () => parseLabelChanges(["zone"])],
  ["a dash without a label", () => parseLabelChanges(["-"])],
  ["a fractional priority", () => parsePriority("0.5")],
])("%s is wrong usage", (_, parse) => {
  expect(parse).toThrow(expect.objectContaining({ code: "invalid" }));
});
