/** Calls the API over HTTP/1.1, and checks its answers against the OpenAPI document. */

import { once } from "node:events";
import { readFileSync } from "node:fs";
import type { ClientRequest, IncomingHttpHeaders, IncomingMessage } from "node:http";
import { Agent, type AgentOptions, request } from "node:https";

import { createFileRegistry, type DescMethod, fromBinary, toJson } from "@bufbuild/protobuf";
import { FileDescriptorSetSchema } from "@bufbuild/protobuf/wkt";
import { Ajv2020 } from "ajv/dist/2020.js";

import { GodwitService } from "../../../proto/gen/godwit/v1/api.ts";
import type { CallName } from "../access/policy.ts";

const generated = (name: string): Buffer =>
  readFileSync(new URL(`../../../proto/gen/${name}`, import.meta.url));

const service = createFileRegistry(fromBinary(FileDescriptorSetSchema, generated("godwit.binpb"))).getService(
  "godwit.v1.Godwit",
);
export const methodOf = (call: CallName): DescMethod => service?.method[call] as DescMethod;

/** The document allows further fields, for later versions. Here an answer may have only those that it names. */
const strictDocument = JSON.parse(generated("openapi.json").toString(), (key, value: object) =>
  key !== "properties" && Object.hasOwn(value, "properties")
    ? { ...value, additionalProperties: false }
    : value,
) as object;
const ajv = new Ajv2020({
  strict: false,
  validateFormats: false,
  inlineRefs: false,
  code: { optimize: false },
});
ajv.addSchema(strictDocument, "api");

function check(place: string, json: unknown): void {
  if (!ajv.validate(`api#/${place}/content/application~1json/schema`, json))
    throw new Error(`${JSON.stringify(json)} does not fit ${place}: ${JSON.stringify(ajv.errors)}`);
}

const operationOf = (path: string): string => `paths/${path.replaceAll("/", "~1")}/post`;

export const checkAnswer = (path: string, status: number, json: unknown): void =>
  check(status === 200 ? `${operationOf(path)}/responses/200` : "components/responses/Error", json);

/** Turns a request as the gRPC client takes it into the JSON that the document describes. */
export function jsonRequest(call: CallName, given: object): unknown {
  const { path, requestDeserialize, requestSerialize, requestStream } = GodwitService[call];
  const bytes = requestSerialize({ ...requestDeserialize(Buffer.alloc(0)), ...given } as never);
  const { input } = methodOf(call);
  const message = toJson(input, fromBinary(input, bytes));
  const json = requestStream ? [message] : message;
  check(`${operationOf(path)}/requestBody`, json);
  return json;
}

interface Options {
  readonly token?: string | undefined;
  readonly headers?: Record<string, string>;
  /** Ends a stream after its first entry. */
  readonly firstOnly?: boolean;
}

interface Answer {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  // oxlint-disable-next-line typescript/no-explicit-any
  readonly json: any;
}

export class HttpClient implements Disposable {
  readonly #address: string;
  readonly #agent: Agent;

  constructor(address: string, tls: AgentOptions) {
    this.#address = address;
    this.#agent = new Agent({ ...tls, keepAlive: true });
  }

  /** The caller writes the body. */
  open(method: string, path: string, { headers, token }: Options = {}): ClientRequest {
    const authorization = token === undefined ? {} : { authorization: `Bearer ${token}` };
    return request(`https://${this.#address}${path}`, {
      ...{ method, agent: this.#agent },
      headers: { "content-type": "application/json", ...authorization, ...headers },
    }).on("error", () => undefined);
  }

  async send(method: string, path: string, body?: string, options: Options = {}): Promise<Answer> {
    const [response] = (await once(this.open(method, path, options).end(body), "response")) as [
      IncomingMessage,
    ];
    let text = "";
    for await (const piece of response.setEncoding("utf8")) {
      text += String(piece);
      const first = options.firstOnly === true && /^\[\n.*\n/.exec(text)?.[0];
      if (!first) continue;
      text = `${first}]`;
      break;
    }
    return { status: response.statusCode ?? 0, headers: response.headers, json: JSON.parse(text) };
  }

  call(call: CallName, json: unknown = {}, options: Options = {}): Promise<Answer> {
    return this.send("POST", GodwitService[call].path, JSON.stringify(json), options);
  }

  [Symbol.dispose](): void {
    this.#agent.destroy();
  }
}
