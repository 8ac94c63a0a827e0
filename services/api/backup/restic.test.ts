import { expect, test } from "vitest";
import { reasonIn } from "./restic.ts";

const unopened = (why: string): string =>
  `Fatal: unable to open config file: ${why}\nIs there a repository at the following location?\n/backups\n`;

test.for([
  [unopened("stat /backups/config: no such file or directory"), /godwit backup init/],
  [unopened("Stat: The specified key does not exist."), /godwit backup init/],
  [unopened("stat /backups/config: permission denied"), /^restic: .*permission denied$/],
  [
    unopened("Stat: The Access Key Id you provided does not exist in our records."),
    /^restic: .*our records\.$/,
  ],
  [
    "unable to create lock in backend: repository is already locked by PID 7\nlock was created\nstorage ID 1\n",
    /by PID 7$/,
  ],
] as const)("%j is explained", ([said, reason]) => {
  expect(reasonIn(said)).toMatch(reason);
});
