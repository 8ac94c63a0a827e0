import { mkdirSync, mkdtempDisposableSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { expect, test, vi } from "vitest";

import { FreezeLog } from "./freeze-log.ts";
import { LeaseFile, PeersFile } from "./lease-file.ts";

test("a file of the fence that cannot be read does not pass for a missing one", () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), "godwit-fence-"));
  const logger = { warn: vi.fn<() => void>() };
  expect(new LeaseFile(folder.path).read()).toBeUndefined();
  expect(new PeersFile(folder.path).read()).toEqual([]);
  expect(new FreezeLog(folder.path, logger).untold).toEqual([]);
  expect(logger.warn).not.toHaveBeenCalled();

  for (const name of ["lease.json", "lease-peers.json", "standstills.json"])
    mkdirSync(join(folder.path, name));
  expect(() => new LeaseFile(folder.path).read()).toThrow("EISDIR");
  expect(() => new PeersFile(folder.path).read()).toThrow("EISDIR");
  expect(new FreezeLog(folder.path, logger).untold).toEqual([]);
  expect(logger.warn).toHaveBeenCalledOnce();
});
