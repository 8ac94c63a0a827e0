/**
 * A container in the form in which the state keeps it. It can be read and written like the message but takes
 * a fraction of the memory. Values that follow from its host number on the network are computed, and fields
 * that hardly any container uses are stored only for those that do.
 */

import type { Container } from "../../proto/gen/godwit/v1/log.ts";
import { addressOf, macOf } from "../model/network.ts";

type Exceptional = Required<
  Pick<
    Container,
    | "restartGeneration"
    | "removing"
    | "removeForce"
    | "migrationId"
    | "placementFailure"
    | "retiring"
    | "job"
    | "origins"
    | "preemption"
    | "releasedEpoch"
    | "nominatedNode"
    | "givenUpEpoch"
    | "keptOrigin"
    | "heldBack"
    | "releasedZone"
    | "lastBackup"
    | "addresses"
    | "sleepRequests"
    | "idSlot"
  >
>;

const ORDINARY: Readonly<Exceptional> = Object.freeze({
  restartGeneration: 0,
  removing: false,
  removeForce: false,
  migrationId: "",
  placementFailure: "",
  retiring: false,
  job: undefined,
  origins: undefined,
  preemption: undefined,
  releasedEpoch: 0,
  nominatedNode: "",
  givenUpEpoch: 0,
  keptOrigin: undefined,
  heldBack: undefined,
  releasedZone: undefined,
  lastBackup: undefined,
  addresses: undefined,
  sleepRequests: undefined,
  idSlot: undefined,
});
const KEYS = Object.keys(ORDINARY) as (keyof Exceptional)[];

type Own = Pick<
  Container,
  "id" | "spec" | "desired" | "allocation" | "createdAtMs" | "service" | "serviceRevision" | "defaultLimits"
>;

export class CompactContainer implements Container {
  readonly id: string;
  spec: Container["spec"];
  desired: Container["desired"];
  allocation: Container["allocation"];
  createdAtMs: number;
  service: string;
  serviceRevision: number;
  /** Shared by all containers with the same defaults; see Templates.limits. */
  defaultLimits: Container["defaultLimits"];
  readonly #host: number;
  #exceptional: Readonly<Exceptional> = ORDINARY;

  constructor(own: Own, host: number) {
    this.id = own.id;
    this.spec = own.spec;
    this.desired = own.desired;
    this.allocation = own.allocation;
    this.createdAtMs = own.createdAtMs;
    this.service = own.service;
    this.serviceRevision = own.serviceRevision;
    this.defaultLimits = own.defaultLimits;
    this.#host = host;
  }

  /** @param host host number of the container's address */
  static from(given: Container, host: number): CompactContainer {
    const compact = new CompactContainer(given, host);
    for (const key of KEYS) compact.#set(key, given[key]);
    return compact;
  }

  /** Host number of the container's address. */
  get host(): number {
    return this.#host;
  }
  /** Returns a message without the specification and without what follows from the host number. */
  bare(): Container {
    const { allocation, createdAtMs, defaultLimits, desired, id, service, serviceRevision } = this;
    const own = { id, desired, allocation, createdAtMs, defaultLimits, service, serviceRevision };
    return { ...this.#exceptional, ...own, spec: undefined, address: "", mac: "" };
  }

  get address(): string {
    return addressOf(this.#host);
  }
  get mac(): string {
    return macOf(this.#host);
  }

  get restartGeneration(): Exceptional["restartGeneration"] {
    return this.#exceptional.restartGeneration;
  }
  set restartGeneration(value) {
    this.#set("restartGeneration", value);
  }
  get removing(): Exceptional["removing"] {
    return this.#exceptional.removing;
  }
  set removing(value) {
    this.#set("removing", value);
  }
  get removeForce(): Exceptional["removeForce"] {
    return this.#exceptional.removeForce;
  }
  set removeForce(value) {
    this.#set("removeForce", value);
  }
  get migrationId(): Exceptional["migrationId"] {
    return this.#exceptional.migrationId;
  }
  set migrationId(value) {
    this.#set("migrationId", value);
  }
  get placementFailure(): Exceptional["placementFailure"] {
    return this.#exceptional.placementFailure;
  }
  set placementFailure(value) {
    this.#set("placementFailure", value);
  }
  get retiring(): Exceptional["retiring"] {
    return this.#exceptional.retiring;
  }
  set retiring(value) {
    this.#set("retiring", value);
  }
  get job(): Exceptional["job"] {
    return this.#exceptional.job;
  }
  set job(value) {
    this.#set("job", value);
  }
  get origins(): Exceptional["origins"] {
    return this.#exceptional.origins;
  }
  set origins(value) {
    this.#set("origins", value);
  }
  get preemption(): Exceptional["preemption"] {
    return this.#exceptional.preemption;
  }
  set preemption(value) {
    this.#set("preemption", value);
  }
  get releasedEpoch(): Exceptional["releasedEpoch"] {
    return this.#exceptional.releasedEpoch;
  }
  set releasedEpoch(value) {
    this.#set("releasedEpoch", value);
  }
  get nominatedNode(): Exceptional["nominatedNode"] {
    return this.#exceptional.nominatedNode;
  }
  set nominatedNode(value) {
    this.#set("nominatedNode", value);
  }
  get givenUpEpoch(): Exceptional["givenUpEpoch"] {
    return this.#exceptional.givenUpEpoch;
  }
  set givenUpEpoch(value) {
    this.#set("givenUpEpoch", value);
  }
  get keptOrigin(): Exceptional["keptOrigin"] {
    return this.#exceptional.keptOrigin;
  }
  set keptOrigin(value) {
    this.#set("keptOrigin", value);
  }
  get heldBack(): Exceptional["heldBack"] {
    return this.#exceptional.heldBack;
  }
  set heldBack(value) {
    this.#set("heldBack", value);
  }
  get releasedZone(): Exceptional["releasedZone"] {
    return this.#exceptional.releasedZone;
  }
  set releasedZone(value) {
    this.#set("releasedZone", value);
  }
  get lastBackup(): Exceptional["lastBackup"] {
    return this.#exceptional.lastBackup;
  }
  set lastBackup(value) {
    this.#set("lastBackup", value);
  }
  get addresses(): Exceptional["addresses"] {
    return this.#exceptional.addresses;
  }
  set addresses(value) {
    this.#set("addresses", value);
  }
  get idSlot(): Exceptional["idSlot"] {
    return this.#exceptional.idSlot;
  }
  set idSlot(value) {
    this.#set("idSlot", value);
  }
  get sleepRequests(): Exceptional["sleepRequests"] {
    return this.#exceptional.sleepRequests;
  }
  set sleepRequests(value) {
    this.#set("sleepRequests", value);
  }

  #set<K extends keyof Exceptional>(key: K, value: Exceptional[K]): void {
    if (this.#exceptional[key] === value) return;
    const changed = { ...this.#exceptional, [key]: value };
    this.#exceptional = KEYS.every((one) => changed[one] === ORDINARY[one]) ? ORDINARY : changed;
  }
}
