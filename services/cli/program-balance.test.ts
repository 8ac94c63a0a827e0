import { Command } from "commander";
import { expect, test } from "vitest";

import { DEFAULT_BALANCE } from "../../scheduler/model/balance-settings.ts";
import { addBalanceVerbs, settingsOf } from "./program-balance.ts";

test("the help of balance names the scheduler's default for each number", () => {
  const program = new Command();
  addBalanceVerbs(program);
  const balance = program.commands[0] as Command;
  for (const { description, long } of balance.options) {
    const named = /\(default (\S+)\)/.exec(description)?.[1];
    if (named !== undefined) balance.parseOptions([`${long}=${named}`]);
  }
  const { freezeUntilMs: _until, policy: _policy, windows: _windows, ...numbers } = DEFAULT_BALANCE;
  expect(settingsOf(balance.opts())).toMatchObject(numbers);
});
