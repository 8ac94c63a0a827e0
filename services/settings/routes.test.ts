import { Command } from "commander";
import { expect, test } from "vitest";
import { ContainerSpec } from "../../proto/gen/godwit/v1/spec.ts";
import { routeText } from "../../proto/settings/declared/routes.ts";
import { changedSpec, changeOptions } from "./options.ts";

function updated(flags: string): string[] | undefined {
  const verb = changeOptions.reduce((all, option) => all.addOption(option), new Command());
  const before = ContainerSpec.create({ routing: { routes: [{ host: "a.org", port: 80 }] } });
  return changedSpec(before, verb.parse(flags.split(" "), { from: "user" }).opts()).routing?.routes.map(
    routeText,
  );
}

test("update adds, replaces and removes routes", () => {
  expect(updated("--route a.org/x --route b.org")).toEqual(["a.org,port=80", "a.org/x", "b.org"]);
  expect(updated("--route A.org,port=81")).toEqual(["a.org,port=81"]);
  expect(updated("--unroute a.org")).toBeUndefined();
  expect(() => updated("--unroute b.org")).toThrow("has no route b.org");
});

test.each(["a.org:81", "http://a.org", "a.org,port=0", "a.org,port=1,port=2", "a.org,tls", "ü@a.org"])(
  "%s is no route",
  (text) => {
    expect(() => updated(`--route ${text}`)).toThrow(/valid/);
  },
);
