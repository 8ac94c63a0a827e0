/** Answers the agents' reports: lets nodes join, renews leases, sends orders. */

import type { Logger } from "pino";
import { machineOf } from "../../../proto/contract/incarnation.ts";
import { encoded } from "../../../proto/encoded.ts";
import { GodwitError } from "../../../shared/error.ts";
import { checkLabels } from "../../../proto/contract/node-labels.ts";
import { ALL_REPORTS_SUBJECT, nodeOfReport, reportSubject } from "../../../proto/contract/subjects.ts";
import { isRecent } from "../../../proto/contract/leader-clock.ts";
import { decodeBeat } from "../../../proto/contract/lease-beat.ts";
import {
  Report,
  ReportReply,
  type LeaderTime,
  type LeaseBeat,
  type LeaseKnown,
  type LeaseTerms,
  type ObservedAllocation,
} from "../../../proto/gen/godwit/v1/agent.ts";
import { NodeInfo, NodeState, type Command, type Node } from "../../../proto/gen/godwit/v1/log.ts";
import { orUndefined } from "../../../shared/or-undefined.ts";
import type { Incoming, Link } from "../../log/link.ts";
import type { Machine } from "../../log/machine.ts";
import { reportIntervalMs } from "../../model/lease.ts";
import { formatSeconds } from "../../model/quantity.ts";
import { boundReport } from "../../model/report-bounds.ts";
import { reportFault } from "../../model/report-check.ts";
import { command } from "../../state/command.ts";
import { leavingTermsOf } from "../../plan/leaving.ts";
import { fatesOf } from "../../plan/volume-health.ts";
import type { Cluster } from "../../state/cluster.ts";
import { stolenHostCheck } from "../../state/removed-hosts.ts";
import { canVouch, votersOf } from "../../state/rules/voters.ts";
import { keepSeconds } from "../../state/rules/kept.ts";
import { keyCheck } from "../../state/node-key.ts";
import type { Outcome } from "../../state/rejection.ts";
import type { DesiredSender } from "./desired-sender.ts";
import type { DirectorySender } from "./directory-sender.ts";
import type { Reports } from "./reports.ts";
import { SlicedWork } from "./sliced-work.ts";
import { OLDEST_PEER, spokenBy, tooOld } from "../../../proto/contract/speaks.ts";
import { infoDuringUpgrade } from "../../state/upgrade.ts";
import { reject } from "../../state/rejection.ts";

export interface ReportServiceOptions {
  readonly link: Pick<Link, "subscribe">;
  readonly cluster: Cluster;
  readonly reports: Reports;
  readonly sender: DesiredSender;
  readonly directory: DirectorySender;
  readonly propose: (command: Command) => Promise<Outcome>;
  readonly leading: () => boolean;
  readonly isUpgrading: () => boolean;
  readonly leaseMs: number;
  readonly nowMs: () => number;
  readonly machine: Pick<Machine, "monotonicMs" | "soon">;
  readonly logger: Logger;
  /** Called after every accepted report. `isNews` is true when the planners have something to look at. */
  readonly onReport: (isNews: boolean) => void;
}

/** Tag of `desired` in ReportReply: field number and wire type. */
const DESIRED_TAG = (4 << 3) | 2;
/**
 * Number of leases for which a refusal is shown to operators. Refused agents ask again each second, or
 * less often in a large cluster.
 */
const REFUSAL_SHOWN_LEASES = 4;
const NO_REPLY = ReportReply.fromPartial({});

type Verdict =
  | { readonly kind: "accepted" }
  | { readonly kind: "refused"; readonly why: string }
  | { readonly kind: "silent" };

const sameInfo = (a: NodeInfo, b: NodeInfo): boolean =>
  Buffer.compare(NodeInfo.encode(a).finish(), NodeInfo.encode(b).finish()) === 0;

/**
 * Returns undefined for anything but a valid beat. A damaged beat is then read as a report,
 * which fails too, and is refused.
 */
const beatIn = ({ data }: Incoming): LeaseBeat | undefined => {
  return orUndefined(() => decodeBeat(data));
};

export class ReportService implements Disposable {
  readonly #options: ReportServiceOptions;
  /** Joins under way, by node. A node that reports again meanwhile does not start another one. */
  readonly #joining = new Map<string, Promise<Verdict>>();
  /** Why a machine that claims to be a node is refused, and when it last asked, by node. */
  readonly #refusals = new Map<string, { readonly why: string; readonly atMs: number }>();
  /** The other incarnation that claims a node's name, by node. It is a rival unless it may be the node's next boot. */
  readonly #claims = new Map<
    string,
    { readonly incarnation: string; readonly sinceMs: number; readonly isRival: boolean }
  >();
  /** Maps a reported description of a node to the equal one in the log. */
  readonly #same = new WeakMap<NodeInfo, NodeInfo>();
  /** Outdated copies of containers for which a log message has been written. Each is mentioned only once. */
  readonly #strangers = new Set<string>();
  /** Containers of which a node may have an outdated copy, by node. They are checked with its next report. */
  readonly #suspects = new Map<string, Set<string>>();
  readonly #incoming: SlicedWork<Incoming>;
  /** True while reports are dropped because too many wait. */
  #isOverrun = false;
  readonly #subscription: Disposable;

  constructor(options: ReportServiceOptions) {
    this.#options = options;
    this.#incoming = new SlicedWork(options.machine, (message) => {
      void this.#answer(message).catch((failure: unknown) => {
        options.logger.error({ err: failure }, "could not answer a report");
      });
    });
    this.#subscription = options.link.subscribe(ALL_REPORTS_SUBJECT, (message) => this.#take(message));
  }

  [Symbol.dispose](): void {
    this.#subscription[Symbol.dispose]();
    this.#incoming[Symbol.dispose]();
  }

  /** Reasons for refusing machines whose key is not the node's, shown to operators while these machines ask. */
  get refusals(): string[] {
    const { leaseMs, nowMs } = this.#options;
    const sinceMs = nowMs() - REFUSAL_SHOWN_LEASES * leaseMs;
    return [...this.#refusals.values()].filter(({ atMs }) => atMs >= sinceMs).map(({ why }) => why);
  }

  /** How long the oldest unread report has waited, in milliseconds. */
  get lateMs(): number {
    return this.#incoming.lateMs;
  }

  #take(message: Incoming): void {
    if (this.#incoming.add(message)) {
      // Warn again only after all waiting reports have been read, and not in every turn of the event loop.
      if (this.#incoming.size === 0) this.#isOverrun = false;
    } else if (!this.#isOverrun) {
      this.#isOverrun = true;
      this.#options.logger.warn("too many reports: some are skipped, and will be repeated");
    }
  }

  /**
   * Answers a message, but not while it is uncertain whether this scheduler leads: the agent then asks again,
   * and another leader may answer.
   */
  async #answer(message: Incoming): Promise<void> {
    const { cluster, leading, logger, reports } = this.#options;
    if (!leading()) {
      this.#hear(message);
      return;
    }
    const beat = beatIn(message);
    if (beat !== undefined) {
      this.#answerBeat(message, beat);
      return;
    }
    const report = this.#decode(message);
    if (typeof report === "string") {
      this.#reply(message, { accepted: false, refusal: report });
      return;
    }
    const name = report.info?.name ?? nodeOfReport(message.subject);
    // Agents before 0.5 date nothing. A lost one proves that it is back by sending the full report that it is asked for.
    const isUnproven =
      report.sentAt === undefined && report.base !== 0 && cluster.state.nodes[name]?.state === NodeState.LOST;
    if (isUnproven || this.#mayBeLate(report)) {
      this.#reply(message, { accepted: false, fullWanted: true });
      return;
    }
    const known = reports.nodes.get(name);
    // A report of changes omits an unchanged NodeInfo. If this leader does not have it, the agent must send a full report.
    const isSame = known?.place.incarnation === report.incarnation;
    const info = report.info ?? (isSame ? known.info : undefined);
    if (info === undefined) {
      this.#reply(message, { accepted: false, fullWanted: true });
      return;
    }
    if (message.subject !== reportSubject(info.name)) {
      const refusal = `a report of ${info.name} arrived on ${message.subject}, which belongs to another node`;
      logger.warn({ node: info.name, subject: message.subject }, refusal);
      this.#reply(message, { accepted: false, refusal });
      return;
    }
    const checked = this.#checkMember(info, report);
    const verdict = checked instanceof Promise ? await checked : checked;
    if (verdict.kind === "silent" || !leading()) return;
    if (verdict.kind === "refused") this.#reply(message, { accepted: false, refusal: verdict.why });
    else this.#receiveReport(message, name, report);
  }

  get #now(): LeaderTime {
    const { cluster, machine } = this.#options;
    return { leaderEpoch: cluster.state.epoch, ms: machine.monotonicMs() };
  }

  /** TCP repeats a message for minutes, also when its sender has long given up or died. Such a one is no sign of life. */
  #mayBeLate({ sentAt }: Report | LeaseBeat): boolean {
    return sentAt !== undefined && !isRecent(sentAt, this.#now, this.#options.leaseMs);
  }

  /**
   * Notes that a host has spoken, even when it gets no answer. Otherwise a host whose messages all arrive while
   * this leader briefly doubts that it leads would be called lost.
   */
  #hear(message: Incoming): void {
    const { cluster, nowMs, reports } = this.#options;
    const name = nodeOfReport(message.subject);
    const node = cluster.state.nodes[name];
    const said = beatIn(message) ?? this.#decode(message);
    if (typeof said === "string" || this.#mayBeLate(said)) return;
    if (node?.state === NodeState.READY && node.incarnation === said.incarnation)
      reports.hear(name, "known" in said ? said.known : said.lease, nowMs());
  }

  /**
   * Renews the lease of a host whose agent may be too busy to report. A host that the log calls lost has to
   * report: only the answer to that says which of its containers are still its own.
   */
  #answerBeat(message: Incoming, beat: LeaseBeat): void {
    if (this.#mayBeLate(beat)) {
      this.#reply(message, { accepted: false, fullWanted: true });
      return;
    }
    const { incarnation, known } = beat;
    const { cluster, leaseMs, nowMs, reports } = this.#options;
    const name = nodeOfReport(message.subject);
    const node = cluster.state.nodes[name];
    if (node?.state !== NodeState.READY || node.incarnation !== incarnation) {
      this.#reply(message, {
        accepted: false,
        refusal: `the leader has not yet received a full report of node ${name}`,
      });
      return;
    }
    reports.hear(name, known, nowMs());
    this.#reply(message, {
      accepted: true,
      leaseMs,
      leaderEpoch: cluster.state.epoch,
      fencing: !cluster.state.failoverOff,
      ...this.#lease(name, known),
    });
  }

  /**
   * Returns what the host has yet to learn about its lease and the voters. An agent that sends no `known` is
   * too old to know of voters.
   */
  #lease(name: string, known: LeaseKnown | undefined, report?: Report): { lease?: LeaseTerms } {
    const { cluster, reports } = this.#options;
    if (known === undefined) return {};
    const node = cluster.state.nodes[name];
    const voters = votersOf(cluster);
    // A host is told no voters until the log has the address and key that other hosts need in order to query it.
    const version = node !== undefined && canVouch(node) ? voters.version : 0;
    const { withholding } = reports;
    const isListed = !withholding.hasNewest(known);
    const recorded = new Set(node?.standstills?.newest.map(({ id }) => id));
    return {
      lease: {
        votersVersion: version,
        voters:
          version === 0 || version === known.votersVersion ? undefined : { version, nodes: voters.nodes },
        withheldVersion: withholding.version,
        withheldListed: isListed,
        withheld: isListed ? withholding.hosts : [],
        recordedStandstills: (report?.standstills ?? []).flatMap(({ id }) => (recorded.has(id) ? id : [])),
      },
    };
  }

  /** Takes in the report of a node that has joined. */
  #receiveReport(message: Incoming, name: string, report: Report): void {
    const { cluster, leaseMs, nowMs, onReport, reports, sender } = this.#options;
    const known = reports.nodes.get(name);
    if (known?.hasNewerAgent(report) === true) {
      const refusal = `a newer agent on this machine also reports as ${name}: stop one of the two`;
      this.#reply(message, { accepted: false, refusal });
      return;
    }
    // The report is late or a duplicate: its sender has been answered, or has asked again.
    if (known?.hasSeen(report) === true) return;
    if (report.base !== 0 && known?.continues(report) !== true) {
      this.#reply(message, { accepted: false, fullWanted: true });
      return;
    }
    // If its orders may be about to change, the node does not count as up to date.
    const settled = !sender.isBehind(cluster, name) && sender.revisionOf(name) === report.desiredRevision;
    const isNews = reports.accept(cluster, name, report, settled, nowMs());
    this.#tellStrangers(name, report);
    this.#options.directory.answer(cluster, name, report.directory);
    if (sender.isBehind(cluster, name) && sender.refresh(cluster, reports, name)) reports.outdate(name);
    const { desiredEpoch, desiredRevision, number } = report;
    const missing = sender.missing(cluster, reports, name, {
      leaderEpoch: desiredEpoch,
      revision: desiredRevision,
    });
    const reply: Partial<ReportReply> = {
      accepted: true,
      leaseMs,
      leaderEpoch: cluster.state.epoch,
      fencing: !cluster.state.failoverOff,
      desiredRevision: sender.revisionOf(name) ?? 0,
      acknowledged: number,
      reportEveryMs: reportIntervalMs(reports.nodes.size, leaseMs),
      keepSeconds: keepSeconds(cluster),
      hasDirectory: true,
      leaving: leavingTermsOf(cluster, reports, name, nowMs()),
      shutdownDeadlineSeconds: cluster.state.shutdownDeadlineSeconds,
      volumeFates:
        report.expiredVolumes.length === 0 ? undefined : fatesOf(cluster, reports, report.expiredVolumes),
      ...this.#lease(name, report.lease, report),
    };
    if (missing.length === 1) this.#reply(message, reply, missing[0]);
    else {
      this.#reply(message, reply);
      sender.send(name, missing);
    }
    onReport(isNews);
  }

  /** @param desired the encoded orders, if there are any for this answer */
  #reply(message: Incoming, reply: Partial<ReportReply>, desired?: Uint8Array): void {
    const parts = desired === undefined ? [] : [{ tag: DESIRED_TAG, bytes: desired }];
    message.respond(encoded(ReportReply, { ...NO_REPLY, ...reply, answeredAt: this.#now }, parts));
  }

  #decode(message: Incoming): Report | string {
    const report = orUndefined(() => Report.decode(message.data));
    if (report === undefined)
      return "the report cannot be decoded: do the agent and the scheduler have the same version?";
    // A wrong label in a host's configuration is dropped, and the host is still accepted.
    if (report.info !== undefined) report.info.labels = checkLabels(report.info.labels).valid;
    const fault = reportFault(report);
    if (fault !== undefined) return fault;
    boundReport(report);
    return report;
  }

  #checkMember(info: NodeInfo, { incarnation, retiredIncarnation }: Report): Verdict | Promise<Verdict> {
    const { cluster, logger, nowMs } = this.#options;
    const node = cluster.state.nodes[info.name];
    // Only hosts that are marked as stolen are checked here. The log checks all others when they join.
    const wasStolen = cluster.state.barredHosts[info.name]?.putOut === true;
    const refused =
      (spokenBy(info) < OLDEST_PEER ? reject("refused", tooOld(`the agent of ${info.name}`)) : undefined) ??
      (wasStolen ? stolenHostCheck(cluster, info) : undefined) ??
      (node === undefined ? undefined : keyCheck(node, info));
    if (refused !== undefined) {
      const why = refused.message;
      if (this.#refusals.get(info.name)?.why !== why) logger.warn({ node: info.name }, why);
      this.#refusals.set(info.name, { why, atMs: nowMs() });
      return { kind: "refused", why };
    }
    this.#refusals.delete(info.name);
    if (node?.incarnation === incarnation) {
      // The node is known and only its description may have changed. Accept the report at once, and update
      // the log later.
      // Grant no lease before the log says that the node is back, so that none of its containers is started
      // elsewhere any more.
      if (node.state === NodeState.LOST) return this.#welcome(info.name);
      if (!this.#isSame(node, info))
        void this.#join(info, incarnation).then((verdict) => {
          if (verdict.kind === "refused") logger.warn({ node: info.name }, verdict.why);
        });
      return { kind: "accepted" };
    }
    const isFree = node === undefined || node.incarnation === retiredIncarnation;
    const why = isFree ? undefined : this.#nameTaken(info.name, node, incarnation);
    if (why !== undefined) return { kind: "refused", why };
    this.#claims.delete(info.name);
    return this.#join(info, incarnation);
  }

  /** Compares two descriptions and remembers equal ones, because a node's description hardly ever changes. */
  #isSame({ info: logged }: Node, info: NodeInfo): boolean {
    if (logged !== undefined && this.#same.get(info) === logged) return true;
    const isUpgrading = this.#options.isUpgrading();
    if (logged === undefined || !sameInfo(logged, isUpgrading ? infoDuringUpgrade(info) : info)) return false;
    // The logged description lacks the new fields until the upgrade has finished, and is replaced then.
    if (logged.speaks === info.speaks) this.#same.set(info, logged);
    return true;
  }

  /** Says why another machine may not take the node's name yet; undefined when it may. */
  #nameTaken(name: string, node: Node, incarnation: string): string | undefined {
    const { logger, nowMs, reports } = this.#options;
    const nowIs = nowMs();
    // The containers of the machine that had the name before must be frozen first, if that machine has a fence.
    const freeFromMs =
      node.fenceMs > 0 ? reports.fencedFromMs(name, node.fenceMs) : reports.leaseUntilMs(name);
    if (nowIs >= freeFromMs) return undefined;
    const lastMs = reports.lastReportMs(name);
    const when =
      lastMs === undefined ? "before this leader took over" : `${formatSeconds(nowIs - lastMs)} ago`;
    const earlier = this.#claims.get(name);
    const sinceMs = earlier?.incarnation === incarnation ? earlier.sinceMs : nowIs;
    const isRival = machineOf(incarnation) !== machineOf(node.incarnation) || (lastMs ?? -Infinity) > sinceMs;
    const left = formatSeconds(freeFromMs - nowIs);
    const why = isRival
      ? `another agent already reports as node ${name} (incarnation ${node.incarnation}, last report ${when}): give this one another name, ` +
        `or stop the other one and wait ${left} for its lease to end`
      : `node ${name} has booted again, and is admitted in ${left}, when the lease of its last boot has ended`;
    if (earlier?.isRival !== isRival) logger.warn({ node: name, incarnation }, why);
    this.#claims.set(name, { incarnation, sinceMs, isRival });
    return why;
  }

  /** Records in the log that a lost node is back. The agent gets no answer until then. */
  async #welcome(name: string): Promise<Verdict> {
    const { cluster, propose } = this.#options;
    try {
      await propose(command("nodeStateChanged", { node: name, state: NodeState.READY, reason: "" }));
    } catch (error) {
      this.#options.logger.warn(
        { node: name, err: GodwitError.from(error) },
        "could not mark a lost node as ready; retrying",
      );
      return { kind: "silent" };
    }
    return cluster.state.nodes[name]?.state === NodeState.READY ? { kind: "accepted" } : { kind: "silent" };
  }

  /** Notes containers whose copies on the node may be outdated because the log has changed. */
  suspect(name: string, containers: Iterable<string>): void {
    const { cluster, reports } = this.#options;
    const seen = reports.nodes.get(name);
    for (const id of containers) {
      if (seen?.allocations.has(id) !== true || cluster.state.containers[id]?.allocation?.node === name)
        continue;
      const suspects = this.#suspects.get(name);
      if (suspects === undefined) this.#suspects.set(name, new Set([id]));
      else suspects.add(id);
    }
  }

  /**
   * Writes a log message about copies of containers that now belong to another node. The agent removes such
   * copies as soon as it reads its orders.
   */
  #tellStrangers(name: string, report: Report): void {
    for (const observed of report.allocations) this.#tellStranger(name, observed);
    const suspects = this.#suspects.get(name);
    if (suspects === undefined) return;
    this.#suspects.delete(name);
    const seen = this.#options.reports.nodes.get(name);
    for (const id of suspects) {
      const observed = seen?.allocations.get(id);
      if (observed !== undefined) this.#tellStranger(name, observed);
    }
  }
  #tellStranger(name: string, { containerId, epoch, state }: ObservedAllocation): void {
    const { cluster, logger } = this.#options;
    const allocation = cluster.state.containers[containerId]?.allocation;
    const isOld = allocation !== undefined && allocation.node !== name && epoch < allocation.epoch;
    const isLeaving = cluster.index.leaving.get(name)?.has(containerId) === true;
    const isStranger = isOld && !isLeaving;
    if (!isStranger && this.#strangers.size === 0) return;
    const key = `${name} ${containerId} ${epoch}`;
    if (!isStranger) this.#strangers.delete(key);
    else if (!this.#strangers.has(key)) {
      this.#strangers.add(key);
      logger.warn(
        {
          node: name,
          container: containerId,
          epoch,
          state,
          owner: allocation.node,
          present: allocation.epoch,
        },
        "refused the report of an outdated copy of a container, which will be removed",
      );
    }
  }

  #join(info: NodeInfo, incarnation: string): Promise<Verdict> {
    const under = this.#joining.get(info.name);
    if (under !== undefined) return under.then(() => ({ kind: "silent" }));
    const joined = this.#proposeJoin(info, incarnation).finally(() => this.#joining.delete(info.name));
    this.#joining.set(info.name, joined);
    return joined;
  }

  async #proposeJoin(info: NodeInfo, incarnation: string): Promise<Verdict> {
    try {
      const outcome = await this.#options.propose(command("nodeJoined", { info, incarnation }));
      return outcome === undefined ? { kind: "accepted" } : { kind: "refused", why: outcome.message };
    } catch (error) {
      this.#options.logger.warn(
        { node: info.name, err: GodwitError.from(error) },
        "could not admit a node; it will try again",
      );
      return { kind: "silent" };
    }
  }
}
