import { expect, test } from "vitest";
import { ContainerSpec, Resources } from "../../proto/gen/godwit/v1/spec.ts";
import { SETTING_NAMES, SETTINGS } from "../../proto/settings/all.ts";
import { LIMIT_NAMES, LIMITS } from "../../proto/settings/declared/limits.ts";
import { amended, amendmentsOf } from "./amendment.ts";

const before = ContainerSpec.create({ limits: {}, networking: {} });
const other = ContainerSpec.create({
  limits: { pids: 9 },
  networking: { noOutbound: true },
  ports: [{ hostPort: 80 }],
});

test.each(SETTING_NAMES)("the host takes over %s exactly if its declaration says so", (name) => {
  const { host } = SETTINGS[name].change;
  const wanted = { ...before, [name]: host === "sets" ? other[name] : "another value" };
  expect(wanted).not.toEqual(before);
  expect(amended(before, wanted)).toEqual(host === undefined ? before : wanted);
});

test.each(LIMIT_NAMES)("a change of the limit %s calls only its own setter", (name) => {
  const { kind } = LIMITS[name];
  const wanted = { ...before, limits: Resources.create({ [name]: 1 }) };
  expect(amendmentsOf(before, wanted)).toEqual(kind === undefined ? [] : [kind]);
});
