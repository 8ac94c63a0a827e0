/** Defines all NATS subjects and JetStream names. */

export const LOG_STREAM = "GODWIT_LOG";
export const LOG_SUBJECT = "godwit.log";
export const EVENT_STREAM = "GODWIT_EVENTS";
export const EVENT_SUBJECT = "godwit.events";
export const AUDIT_STREAM = "GODWIT_AUDIT";
/** Each segment of the audit trail has a subject of its own below this one. */
export const AUDIT_SUBJECT = "godwit.audit";
/** A backup answers on this subject while it copies the streams. The leader then deletes no segment. */
export const AUDIT_HOLD_SUBJECT = "godwit.hold.audit";
export const JOB_OUTPUT_STREAM = "GODWIT_JOB_OUTPUT";
/** The output of each ended attempt of a job has a subject of its own below this one. */
export const JOB_OUTPUT_SUBJECT = "godwit.output";
/** JetStream object stores. */
export const SNAPSHOT_STORE = "godwit-snapshots";
export const IMAGE_STORE = "godwit-images";

/**
 * The NATS user of a node's agent. NATS lets only this user report on the node's subject, so the leader can
 * rely on the name in it.
 */
export const agentUser = (node: string): string => `agent-${node}`;

export const reportSubject = (node: string): string => `godwit.report.${node}`;
export const nodeOfReport = (subject: string): string => subject.slice(reportSubject("").length);
export const ALL_REPORTS_SUBJECT = "godwit.report.*";
export const desiredSubject = (node: string): string => `godwit.node.${node}.desired`;
export const directorySubject = (node: string): string => `godwit.node.${node}.directory`;
/** Returns the node to which a subject below "godwit.node." belongs. */
export const nodeOf = (subject: string): string => subject.split(".")[2] ?? "";
export const execSubject = (node: string): string => `godwit.node.${node}.exec`;
export const logsSubject = (node: string): string => `godwit.node.${node}.logs`;
/** Takes signals for the node's containers; see SignalQuestion. */
export const signalSubject = (node: string): string => `godwit.node.${node}.signal`;
/** Takes the input frames of one exec session. */
export const execInputSubject = (node: string, session: string): string =>
  `godwit.node.${node}.exec.${session}`;
export const logsStopSubject = (node: string, session: string): string =>
  `godwit.node.${node}.logs.${session}`;
/** Subject for the output of an exec or log session. The API subscribes to it with an id of its own. */
export const sessionOutputSubject = (session: string): string => `godwit.session.${session}`;
/** Takes requests for forecasts of moves away from the node. */
export const forecastSubject = (node: string): string => `godwit.node.${node}.forecast`;
/** Takes each Image that a drain will soon need on the node. */
export const comingImageSubject = (node: string): string => `godwit.node.${node}.coming-image`;
/** Takes requests about the files that the node keeps of replaced copies of containers. */
export const keptSubject = (node: string): string => `godwit.node.${node}.kept`;
/** Takes requests for the files of containers that are committed; see LayerQuestion. */
export const layerSubject = (node: string): string => `godwit.node.${node}.layer`;
/** Takes the API's requests about the node's volumes; see VolumeQuestion. */
export const volumeSubject = (node: string): string => `godwit.node.${node}.volume`;
/** Takes other nodes' requests about the node's copies of volumes; see SnapshotQuestion. */
export const snapshotsSubject = (node: string): string => `godwit.migration.volume.${node}`;
/** Prefix of the subjects on which a node receives answers. No other node can read them. */
export const nodeInbox = (node: string): string => `_INBOX.node.${node}`;
/** The same prefix for schedulers and APIs. */
export const SCHEDULER_INBOX = "_INBOX.scheduler";
/**
 * Returns true if a request's reply subject is an inbox. Servers have more rights than the clients that ask
 * them, so they must not answer on any other subject.
 */
export const isInbox = (subject: string | undefined): boolean => subject?.startsWith("_INBOX.") === true;
/**
 * Subject on which a node answers a question of a scheduler or an API; no other node may use it.
 * @param id Id of the question.
 */
export const answerSubject = (node: string, id: string): string => `godwit.answer.${node}.${id}`;
/**
 * Takes a host's questions about its own leaving; see LeavingQuestion. It is among the node's answers because the NATS
 * users of earlier versions may send there too.
 */
export const leavingSubject = (node: string): string => answerSubject(node, "leaving");
/** Takes a node's requests for pieces of images; see ImageQuestion. */
export const imageSubject = (node: string): string => `godwit.image.${node}`;
export const ALL_IMAGE_QUESTIONS_SUBJECT = "godwit.image.*";
/** Takes a node's requests for the secrets of its containers; see SecretQuestion. */
export const secretSubject = (node: string): string => `godwit.secret.${node}`;
/**
 * Takes requests that measure the link to the node. It is below "godwit.migration." because agents may send
 * messages to each other there.
 */
export const probeSubject = (node: string): string => `godwit.migration.probe.${node}`;
export const probeAnswerSubject = (id: string): string => `godwit.migration.answer.${id}`;
export const migrationDataSubject = (migration: string): string => `godwit.migration.${migration}.data`;
export const migrationCreditSubject = (migration: string): string => `godwit.migration.${migration}.credit`;
/** Name of a migration's second stream, from the target to the source. */
export const heldPagesStream = (migration: string): string => `${migration}-held`;
/** Names of the streams of a post-copy; see stream.proto. */
export const followingPagesStream = (migration: string, session: number): string =>
  `${migration}-pages-${session}`;
export const wantedPagesStream = (migration: string, session: number): string =>
  `${migration}-wanted-${session}`;
/**
 * Tells all agents that a container is gone for good, so that they discard the memory that they hold of it.
 */
export const CONTAINER_GONE_SUBJECT = "godwit.migration.held.gone";
/** Schedulers announce here that they are running. */
export const SCHEDULER_BEAT_SUBJECT = "godwit.scheduler.beat";
/** Takes requests that only the leader answers. */
export const SCHEDULER_LEADER_SUBJECT = "godwit.scheduler.leader";
/** Takes the leader's questions about the tickets of one API; see services/api/access/tickets.ts. */
export const ticketSubject = (issuer: string): string => `godwit.scheduler.ticket.${issuer}`;
