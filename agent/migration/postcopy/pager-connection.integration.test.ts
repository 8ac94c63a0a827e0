import { once } from "node:events";
import { createServer, type Socket } from "node:net";
import { buffer } from "node:stream/consumers";

import { expect, test } from "vitest";

import { PAGE_BYTES } from "../../model/page-size.ts";
import { encodePageMessages, PageMessageReader, PAGES_SOCKET } from "../../pager/page-messages.ts";
import { temporaryFolder } from "../../runtime/layer/testing/tree.ts";
import { PagerConnection } from "./pager-connection.ts";

test("a pager that lags behind can still ask for a page, and hears of all that arrived", async ({
  signal,
}) => {
  await using folder = await temporaryFolder();
  await using server = createServer({ pauseOnConnect: true }).listen(`${folder.path}/${PAGES_SOCKET}`);
  const accepted = once(server, "connection");
  const arrivals = Array.from({ length: 2_000 }, (_, at) => ({ pid: 1, address: at * PAGE_BYTES, pages: 1 }));
  {
    using connection = await PagerConnection.open(folder.path, signal);
    for (const arrival of arrivals) connection.arrived(arrival);
  }
  const [pager] = (await accepted) as [Socket];
  pager.write(encodePageMessages(arrivals.slice(-1)));
  expect([...new PageMessageReader().read(await buffer(pager))]).toEqual(arrivals);
});
