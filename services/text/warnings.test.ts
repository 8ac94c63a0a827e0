import { expect, test } from "vitest";
import { summedUp } from "./warnings.ts";

const waits = (name: string, why: string): string => `container ${name} is waiting for a node: ${why}`;
const lost = (name: string): string => `node ${name} is lost: "godwit node rm ${name}" removes it`;

test("warnings that differ only in their subject become one line, and all others stay as they are", () => {
  const replicas = Array.from({ length: 100 }, (_, at) => waits(`web-${100 - at}.shop`, "no room"));
  const others = ["no node has joined yet", waits("db", "no node has the label a")];
  expect(summedUp([lost("n2"), ...replicas, ...others, lost("n1")])).toEqual([
    `${lost("n1")} (the same for n2)`,
    `${waits("web-1.shop", "no room")} (the same for web-2.shop, web-3.shop, web-4.shop and 96 more)`,
    ...others,
  ]);
});
