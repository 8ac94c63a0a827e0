import { expect, test } from "vitest";

import { idFinder, listerFor } from "./small-programs.ts";

const words = (...values: bigint[]): Buffer => Buffer.from(BigUint64Array.from(values).buffer);
const file = { pid: 1, descriptor: 3, id: words(58n, 9000n) };

test("an id is found in either order, and no two places overlap", () => {
  expect(idFinder([file])(words(58n, 9000n, 58n, 0n, 9000n, 58n), 4096)).toEqual([
    { address: 4096, file, inodeFirst: false },
    { address: 4128, file, inodeFirst: true },
  ]);
});

test("similar numbers, and the same bytes at an odd address, are not an id", () => {
  const idsIn = idFinder([file]);
  expect(idsIn(words(59n, 8999n, 58n, 9000n + 2n ** 32n), 0)).toEqual([]);
  expect(idsIn(Buffer.concat([Buffer.alloc(4), file.id, Buffer.alloc(4)]), 0)).toEqual([]);
});

test("only known programs are searched", () => {
  const programs = ["/usr/lib/dovecot/imap", "/usr/bin/imap", "/usr/bin/tailscale"];
  expect(programs.filter((program) => listerFor(program) !== undefined)).toEqual(["/usr/lib/dovecot/imap"]);
});
