/**
 * Notices and repairs what others change in this host's part of the container network. udev gives new links other MAC
 * addresses, systemd-networkd deletes rules and routes that it does not know, and operators make mistakes.
 */

import { isDeepStrictEqual } from "node:util";

import type { Logger } from "pino";

import { mustRun } from "../../../shared/programs/command.ts";
import type { AgentConfig } from "../../config.ts";
import type { ContainerRecord } from "../../model/record.ts";
import { readRecord } from "../container/record-store.ts";
import { limitNetwork } from "./net-rate.ts";
import { type AttachmentAddress, attachmentOf, replaceLink } from "./attachment.ts";
import { isLost, LinkGroup, repairLink } from "./container-links.ts";
import { type Difference, differencesOf, type Fact } from "./facts.ts";
import { BRIDGE, TUNNEL } from "./names.ts";
import { NetworkPlug } from "./plug.ts";
import { NetworkNews, type Survey, survey } from "./survey.ts";
import { Upkeep } from "./upkeep.ts";

/** Minimum interval between checks. The agent's own changes cause notifications too. */
const LOOK_MS = 2_000;
/** Check this often anyway: the kernel sends no notification about sysctls and proxy entries. */
const LOOK_ANYWAY_MS = 10_000;
/** Retry delay for recreating a link, which a container that manages its own network may prevent. */
const REPLACE_AGAIN_MS = 30_000;
const MAX_LOGGED = 20;

interface Means {
  readonly config: AgentConfig;
  readonly fence: { readonly isClosed: boolean };
  readonly logger: Logger;
  /** The host's end of each container's link, by the container's id. */
  readonly links: ReadonlyMap<string, string>;
  readonly entryLink: () => string | undefined;
  /** Returns the facts about everything that has been set up, apart from containers' links. */
  readonly facts: () => Fact[];
  readonly mtu: () => number;
  readonly addressOf: (record: ContainerRecord) => AttachmentAddress;
  /** Whether the log wants the container to run on this host. */
  readonly isOwned: (id: string) => boolean;
  /** Sets up everything but containers' links again. Returns whether the packet filter's rules are in force. */
  readonly setUpAgain: () => Promise<boolean>;
}

export class NetworkRepair implements Disposable {
  readonly #means: Means;
  readonly #news = new NetworkNews();
  readonly #upkeep: Upkeep;
  /** When the repair of a container's deleted link has failed, by performance.now(). */
  readonly #failedAtMs = new Map<string, number>();
  #lookedAtMs = -Infinity;
  #isLooking = false;
  /** The differences that the last check found. */
  #wrong: readonly Difference[] = [];

  constructor(means: Means) {
    this.#means = means;
    this.#upkeep = new Upkeep("repair the container network", means.logger, () => this.#look());
  }

  get fault(): string {
    return this.#upkeep.fault;
  }

  /** Call this every second. */
  lookIfDue(): void {
    const sinceMs = performance.now() - this.#lookedAtMs;
    // The fence has taken links down on purpose.
    if (this.#isLooking || sinceMs < LOOK_MS || this.#means.fence.isClosed) return;
    if (!this.#news.take() && sinceMs < LOOK_ANYWAY_MS) return;
    this.#lookedAtMs = performance.now();
    this.#isLooking = true;
    void this.#upkeep.run().then(() => (this.#isLooking = false));
  }

  async #compare(): Promise<{ seen: Survey; entry: string[]; differences: Difference[] }> {
    const { entryLink, facts } = this.#means;
    const before = new Map(facts());
    const seen = await survey(before.keys());
    // Ignore facts that the agent itself has changed during the survey.
    const settled = facts().filter(([name, value]) => before.get(name) === value);
    const entry = [entryLink() ?? []].flat();
    const differences = [...differencesOf(settled, seen.facts), ...entry.filter(isLost).map(deletionOf)];
    return { seen, entry, differences };
  }

  async #look(): Promise<void> {
    const { fence, links, mtu } = this.#means;
    const first = await this.#compare();
    // Survey again before repairing: a survey is not atomic, and the repair would hide what the first one missed.
    const { differences, entry, seen } = first.differences.length === 0 ? first : await this.#compare();
    if (fence.isClosed) return;
    const lasting = differences.find(({ what }) => this.#wrong.some((earlier) => earlier.what === what));
    if (!isDeepStrictEqual(differences, this.#wrong)) this.#tell(differences);
    this.#wrong = differences;
    if (differences.length > 0) await this.#setUpAgain();
    this.#tell([...links.values(), ...entry].flatMap((link) => repairLink(link, mtu(), seen)));
    for (const id of this.#lostAmong(seen)) await this.#replaceLink(id);
    if (lasting !== undefined)
      throw new Error(`${lasting.what} is ${lasting.found} again; does another program manage it?`);
  }

  #tell(differences: readonly Difference[]): void {
    if (differences.length === 0) return;
    this.#means.logger.warn(
      { count: differences.length, differences: differences.slice(0, MAX_LOGGED) },
      "something else has changed the container network; repairing it",
    );
  }

  async #setUpAgain(): Promise<boolean> {
    const hasRules = await this.#means.setUpAgain();
    // If the lease has ended meanwhile, the setup may have brought up links that the fence had taken down.
    if (this.#means.fence.isClosed)
      await mustRun("ip", ["-batch", "-"], { input: `link set ${TUNNEL} down\nlink set ${BRIDGE} down` });
    return hasRules;
  }

  #lostAmong(seen: Survey): string[] {
    for (const [id, atMs] of this.#failedAtMs)
      if (performance.now() - atMs > REPLACE_AGAIN_MS) this.#failedAtMs.delete(id);
    const isSuspect = (link: string): boolean =>
      Number(seen.links.get(link)?.group ?? LinkGroup.unfinished) === LinkGroup.unfinished;
    return [...this.#means.links].flatMap(([id, link]) =>
      isSuspect(link) && !this.#failedAtMs.has(id) ? id : [],
    );
  }

  /** Gives a container a new link. Its sockets and their connections stay. */
  async #replaceLink(id: string): Promise<void> {
    const { addressOf, config, isOwned, links, logger } = this.#means;
    const attachment = attachmentOf(id);
    try {
      const record = readRecord(config, id);
      // Containers in other states get a new link when they start.
      if (record?.status.kind !== "running" && record?.status.kind !== "frozen") return;
      if (!links.has(id) || !isLost(attachment.hostInterface)) return;
      this.#tell([deletionOf(attachment.hostInterface)]);
      await replaceLink(attachment, addressOf(record));
      const netRate = record.spec.limits?.netRate;
      if (netRate) await limitNetwork(attachment, netRate);
      if (!(await this.#setUpAgain())) throw new Error("the rules for its link could not be set");
      using plug = NetworkPlug.open(attachment, record);
      // A move may have frozen the container meanwhile; the move plugs it in itself if the container stays.
      if (readRecord(config, id)?.status.kind === "running" && isOwned(id)) plug.plugIn();
      else plug.unplug();
    } catch (error) {
      this.#failedAtMs.set(id, performance.now());
      logger.error({ err: error, container: id }, "could not replace the deleted link of a container");
    }
  }

  [Symbol.dispose](): void {
    this.#news[Symbol.dispose]();
  }
}

const deletionOf = (link: string): Difference => ({
  what: `link ${link}`,
  expected: "present",
  found: "missing",
});
