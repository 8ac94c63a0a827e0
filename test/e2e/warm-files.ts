import { expect } from "vitest";

import { cachedPages, dropCached, pagesFrom, pinCached } from "../support/cached-pages.ts";
import { type MoveRow, type TestCluster, until } from "./cluster.ts";

/** Moves a container with a part of a file cached, and expects that part in the target's cache. The file is in a volume, and has 4 MiB or more. */
export async function moveWarm(
  cluster: TestCluster,
  name: string,
  to: string,
  path: string,
): Promise<MoveRow> {
  const { id, node } = await cluster.container(name);
  const fileOn = (host: string): string => `/proc/${cluster.processesOn(host, id)[0]}/root${path}`;
  const pages = [...pagesFrom(16, 80), ...pagesFrom(512, 320)];
  await until("the file to leave the cache", () => {
    dropCached(fileOn(node));
    return cachedPages(fileOn(node)).length === 0;
  });
  using _ = pinCached(fileOn(node), pages);
  expect(cachedPages(fileOn(node))).toEqual(pages);
  // A verification would read the whole file.
  const move = await cluster.json<MoveRow>("move", name, to, "--no-verify");
  const warmed = (): number[] => cachedPages(fileOn(to), { orEvicted: true });
  await until("the file to be warm", () => warmed().length >= pages.length);
  expect(warmed()).toEqual(pages);
  return move;
}
