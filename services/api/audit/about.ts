/**
 * Describes a request for the audit trail, such as `name=web image=nginx ports={hostPort=8080 containerPort=80}`. Every
 * field is shown, but not the value of one that its .proto file marks with `debug_redact`.
 */

import { isDeepStrictEqual } from "node:util";

import type { DescField, DescMessage } from "@bufbuild/protobuf";

import { GodwitError } from "../../../shared/error.ts";
import type { CallName } from "../access/policy.ts";
import { descriptors } from "../descriptors.ts";

export const MAX_ABOUT_BYTES = 64 * 1024;
/** These fields only wrap the subject of a call, so their own fields are shown in their place. */
const WRAPPERS = new Set(["spec", "header", "start", "secret"]);
/** If a description is too long, each field may show this many values, and a value four times as many characters. */
const ALLOWANCES = [16_384, 1_024, 256, 64, 16, 4];
const MIN_CHARACTERS = 256;

/** Commands often put a container's id into these fields. It says nothing once the container is gone. */
const REFERENCES = new Set(["nameOrId", "container"]);

type Fields = Record<string, unknown>;
type NameOf = (containerId: string) => string | undefined;

const isBlank = (value: unknown): boolean =>
  value === "" ||
  value === 0 ||
  value === false ||
  (typeof value === "string" && value.endsWith("UNSPECIFIED"));

const fieldsOf = (value: unknown): Fields => Object(value) as Fields;

function valueOf(message: Fields, { localName, oneof }: DescField): unknown {
  if (oneof === undefined) return message[localName];
  const { $case, value } = fieldsOf(message[oneof.localName]);
  return $case === localName ? value : undefined;
}

/** Each field has an allowance of its own, so that a caller cannot hide one setting behind thousands of another. */
class Description {
  readonly #allowance: number;
  readonly #nameOf: NameOf;
  readonly #shown = new Map<DescField, number>();
  leftOut = 0;

  constructor(allowance: number, nameOf: NameOf) {
    this.#nameOf = nameOf;
    this.#allowance = allowance;
  }

  /** Shows false and zero in top-level fields, after the others: they may be the point of a call, as in schedulable=false. */
  ofRequest(type: DescMessage, request: Fields): string[] {
    const [on, off]: [string[][], string[][]] = [[], []];
    const { before, after } = request;
    for (const field of type.fields) {
      const value = valueOf(request, field);
      if (value === undefined) continue;
      const { localName: name, message } = field;
      if (message !== undefined && field.fieldKind === "message" && WRAPPERS.has(name))
        on.push(this.#ofMessage(message, fieldsOf(value)));
      else if (name === "before" || name === "after")
        on.push(this.#ofField(field, value, name === "before" ? after : before));
      else if (!isBlank(value)) on.push(this.#ofField(field, value));
      else if (value !== "" || field.proto.proto3Optional) off.push(this.#ofField(field, value));
    }
    return [...on, ...off].flat();
  }

  /** @param other the other side of an update; settings that are the same there are left out */
  #ofMessage(type: DescMessage, message: Fields, other?: Fields): string[] {
    return type.fields.flatMap((field) => {
      const value = valueOf(message, field);
      if (value === undefined) return [];
      if (other === undefined) {
        const isSet = field.proto.proto3Optional || field.oneof !== undefined || !isBlank(value);
        return isSet ? this.#ofField(field, value) : [];
      }
      const counterpart = valueOf(other, field);
      return isDeepStrictEqual(value, counterpart) ? [] : this.#ofField(field, value, counterpart);
    });
  }

  #ofField(field: DescField, value: unknown, other?: unknown): string[] {
    const { localName: name, message } = field;
    const isSecret = field.proto.options?.debugRedact === true;
    if (field.fieldKind === "map") {
      const entries = Object.entries(fieldsOf(value)).filter(([key, one]) => fieldsOf(other)[key] !== one);
      const words = this.#allowed(field, entries).map(([key, one]) =>
        isSecret ? this.#word(key) : `${this.#word(key)}=${this.#word(one)}`,
      );
      return words.length === 0 ? [] : [`${name}={${words.join(" ")}}`];
    }
    const items: unknown[] = Array.isArray(value) ? value : [value];
    if (items.length === 0) return [];
    if (isSecret) return this.#allowed(field, [`${name}=(hidden)`]);
    const container = REFERENCES.has(name) && typeof value === "string" ? this.#nameOf(value) : undefined;
    if (container !== undefined) return this.#allowed(field, [`${name}=${this.#word(value)} (${container})`]);
    if (message === undefined) {
      const words = this.#allowed(field, items).map((item) => this.#word(item));
      return words.length === 0
        ? []
        : [`${name}=${words.length === 1 ? words.join() : `[${words.join(" ")}]`}`];
    }
    const counterpart = field.fieldKind === "message" && other !== undefined ? fieldsOf(other) : undefined;
    return items.flatMap((item) => {
      const words = this.#ofMessage(message, fieldsOf(item), counterpart);
      return words.length === 0 ? this.#allowed(field, [`${name}={}`]) : `${name}={${words.join(" ")}}`;
    });
  }

  #allowed<T>(field: DescField, values: readonly T[]): T[] {
    const shown = this.#shown.get(field) ?? 0;
    const allowed = values.slice(0, this.#allowance - shown);
    this.#shown.set(field, shown + allowed.length);
    this.leftOut += values.length - allowed.length;
    return allowed;
  }

  #word(value: unknown): string {
    const whole = value instanceof Uint8Array ? Buffer.from(value).toString("hex") : String(value);
    const most = Math.max(MIN_CHARACTERS, 4 * this.#allowance);
    const text = whole.length > most ? `${whole.slice(0, most)}…` : whole;
    return /^[\w./:@*-]+$/.test(text) ? text : JSON.stringify(text);
  }
}

/** Cuts a text to about this many bytes, and marks the cut. */
export const cut = (text: string, bytes: number): string =>
  Buffer.byteLength(text) > bytes ? `${Buffer.from(text).toString("utf8", 0, bytes)}…` : text;

export function requestTypeOf(call: CallName): DescMessage {
  const type = descriptors().getService("godwit.v1.Godwit")?.method[call]?.input;
  if (type === undefined) throw new GodwitError("internal", `the call ${call} is not described`);
  return type;
}

/** @param request for a stream of requests, the first one; undefined if there was none */
export const aboutOf = (call: CallName, request: unknown, nameOf?: NameOf): string =>
  describe(requestTypeOf(call), request, nameOf);

/** Describes any other message of the API in the same way. */
export function describeMessage(typeName: string, message: unknown): string {
  const type = descriptors().getMessage(`godwit.v1.${typeName}`);
  if (type === undefined) throw new GodwitError("internal", `the message ${typeName} is not described`);
  return describe(type, message);
}

function describe(type: DescMessage, request: unknown, nameOf: NameOf = () => undefined): string {
  let text = "";
  for (const allowance of ALLOWANCES) {
    const description = new Description(allowance, nameOf);
    const words = description.ofRequest(type, fieldsOf(request));
    if (description.leftOut > 0) words.push(`… and ${description.leftOut} more values`);
    text = words.join(" ").toWellFormed();
    if (Buffer.byteLength(text) <= MAX_ABOUT_BYTES) break;
  }
  return cut(text, MAX_ABOUT_BYTES);
}
