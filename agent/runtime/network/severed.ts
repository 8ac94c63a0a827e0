/**
 * Tells the peers of a severed container that its connections are gone; see SeveredContainer in network.proto.
 *
 * This host knows them as a gateway, and from its own and its containers' sockets. They are only probed (resets.ts), so
 * that the container's successor resets the old ones and keeps its own. While there is none, this host resets them.
 */

import { existsSync } from "node:fs";
import { setImmediate as nextTurn, setTimeout as delay } from "node:timers/promises";

import type { Logger } from "pino";

import type { Directory } from "../../../proto/contract/directory-reader.ts";
import type { SeveredContainer } from "../../../proto/gen/godwit/v1/network.ts";
import { attachmentOf } from "./attachment.ts";
import { groupOf, LinkGroup } from "./container-links.ts";
import { type DeadConnection, endResets, keyOf, probePeers, resetPeers } from "./resets.ts";
import { Addresses, type Found, type Search, socketsIn, translatedIn } from "./severed-search.ts";

/**
 * The pause after each round. Later rounds make up for lost packets, and find the clients that were moving. The first
 * pause gives the log time to learn of a successor that already had clients in the first round.
 */
const PAUSES_MS = [1_000, 1_000, 2_000, 4_000, 8_000, 16_000, 1_000];
const LOOK_MS = 20;
/** The agent does other work after this many sockets or flows. */
const AT_A_TIME = 2_000;
/** Containers decide how many connections there are, so only this many of a namespace are told. */
const MOST = 50_000;
const HOST = "/proc/self/ns/net";

interface Means {
  readonly directory: () => Directory;
  /** The ids of the containers that have a network namespace on this host. */
  readonly containerIds: () => Iterable<string>;
  /** True while a moving container is frozen. */
  readonly shouldChoresWait: () => boolean;
  readonly logger: Logger;
}

const markOf = ({ atMs, id }: SeveredContainer): string => `${id} ${atMs}`;

/** Returns undefined for a container that is elsewhere, unplugged or asleep: its sockets must stay as they were dumped. */
function namespaceOf(id: string): string | undefined {
  const { hostInterface, namespacePath } = attachmentOf(id);
  return groupOf(hostInterface) === LinkGroup.plugged ? namespacePath : undefined;
}

export class SeveredConnections implements Disposable {
  readonly #means: Means;
  readonly #end = new AbortController();
  #known: ReadonlySet<string>;

  /** An earlier agent has dealt with the containers in the stored directory. */
  constructor(means: Means) {
    this.#means = means;
    this.#known = new Set(means.directory().severed.values().map(markOf));
  }

  /** Call this when the directory has changed. */
  follow(): void {
    const { byAddress, severed } = this.#means.directory();
    const news = severed
      .values()
      .filter((one) => !this.#known.has(markOf(one)))
      // A host that was away for long may find the address given to another container.
      .filter(({ address, id }) => (byAddress.get(address)?.id ?? id) === id)
      .toArray();
    this.#known = new Set(severed.values().map(markOf));
    if (news.length > 0) void this.#tell(news).catch(this.#warn);
  }

  readonly #warn = (error: unknown): void => {
    if (!this.#end.signal.aborted)
      this.#means.logger.warn({ err: error }, "could not tell clients that their connections are gone");
  };

  async #tell(containers: readonly SeveredContainer[]): Promise<void> {
    const { logger, shouldChoresWait } = this.#means;
    const { signal } = this.#end;
    const addresses = new Addresses(containers);
    /** The connections that each namespace had at the first look, and still has. Newer ones are the successor's. */
    const left = new Map<string, ReadonlySet<string>>();
    using cleanUp = new DisposableStack();
    const withRules = cleanUp.adopt(new Set<string>(), (paths) => paths.forEach(endResets));
    const visit = async (path: string, search: Search): Promise<void> => {
      const before = left.get(path);
      const found = (await collect(search)).filter((one) => before?.has(keyOf(one)) ?? true);
      left.set(path, new Set(found.map(keyOf)));
      if (before === undefined && found.length > 0)
        logger.info({ namespace: path, connections: found.length }, "ending severed connections");
      const { severed } = this.#means.directory();
      const { vacant = [], other = [] } = Object.groupBy(found, ({ containerId }) =>
        before !== undefined && severed.get(containerId)?.isVacant === true ? "vacant" : "other",
      );
      probePeers(path, other);
      const resets = vacant.map((one) => this.#resetOf(path, one));
      for (const [where, all] of Map.groupBy(resets, (one) => one.path)) {
        withRules.add(where);
        await resetPeers(where, all);
      }
    };
    for (const [round, pauseMs] of PAUSES_MS.entries()) {
      for (const [path, search] of this.#searches(addresses, round > 0)) {
        if (left.get(path)?.size === 0) continue;
        // A container may be removed meanwhile.
        await visit(path, search).catch((error: unknown) => existsSync(path) && this.#warn(error));
        do await delay(shouldChoresWait() ? LOOK_MS : 0, undefined, { signal });
        while (shouldChoresWait());
      }
      await delay(pauseMs, undefined, { signal });
    }
  }

  *#searches(addresses: Addresses, withReset: boolean): Generator<[path: string, Search]> {
    function* inHost(): Search {
      yield* translatedIn(HOST, addresses, withReset);
      yield* socketsIn(HOST, addresses);
    }
    yield [HOST, inHost()];
    const entry = namespaceOf("entry");
    if (entry !== undefined) yield [entry, translatedIn(entry, addresses, withReset)];
    for (const id of Array.from(this.#means.containerIds())) {
      const path = namespaceOf(id);
      if (path !== undefined)
        yield [path, socketsIn(path, addresses, this.#means.directory().containers.get(id))];
    }
  }

  /**
   * A peer that is a container of this host is reset in its own namespace. With br_netfilter, the kernel would send the
   * host's reset straight back through the bridge, without NAT.
   */
  #resetOf(path: string, found: Found): DeadConnection & { readonly path: string } {
    const { goneKnownAs, peer } = found;
    const client = this.#means.directory().byAddress.get(peer.address.join("."));
    const own = client && namespaceOf(client.id);
    return goneKnownAs === undefined || own === undefined
      ? { ...found, path }
      : { gone: goneKnownAs, peer, isOutgoing: false, path: own };
  }

  [Symbol.dispose](): void {
    this.#end.abort();
  }
}

async function collect(all: Search): Promise<Found[]> {
  const found: Found[] = [];
  let seen = 0;
  for (const one of all) {
    if (one !== undefined && found.push(one) === MOST) break;
    if ((seen += 1) % AT_A_TIME === 0) await nextTurn();
  }
  return found;
}
