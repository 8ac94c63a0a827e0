/**
 * An API that answers every call with a complete message and records the requests. It uses the recorded
 * protocol.
 */

import { execFile } from "node:child_process";
import { mkdtemp, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import {
  createFileRegistry,
  fromBinary,
  fromJson,
  toBinary,
  toJson,
  type DescMethod,
  type FileRegistry,
  type JsonObject,
} from "@bufbuild/protobuf";
import { FileDescriptorSetSchema } from "@bufbuild/protobuf/wkt";
import {
  Metadata,
  Server,
  ServerCredentials,
  status,
  type ServerDuplexStream,
  type ServerUnaryCall,
  type sendUnaryData,
} from "@grpc/grpc-js";
import { isWantedRecord } from "../../../proto/contract/audit-trail.ts";
import { AuditPage, AuditRecord, AuditRequest } from "../../../proto/gen/godwit/v1/access.ts";
import { fullMessage } from "./full-message.ts";

const run = promisify(execFile);
const BUF = new URL("../../../node_modules/.bin/buf", import.meta.url).pathname;
export const SERVICE = "godwit.v1.Godwit";
/** States that these calls send one after the other. A dry run sends only the first. */
const STATES: { readonly [call: string]: readonly string[] } = {
  Drain: ["planned", "drained"],
  ReturnNode: ["planned", "returned"],
};
/** Errors with which the API answers requests that contain these names. */
const FAILURES: { readonly [name: string]: { readonly code: status; readonly word: string } } = {
  "is-refused": { code: status.FAILED_PRECONDITION, word: "refused" },
  "is-unknown": { code: status.NOT_FOUND, word: "not-found" },
};

export interface Asked {
  readonly call: string;
  readonly request: JsonObject;
}

export interface StandInApi extends AsyncDisposable {
  readonly address: string;
  /** Returns all requests since the last call. */
  takeAsked(): Asked[];
}

/** Returns the descriptors of a folder with .proto files. */
export async function protocolOf(folder: string): Promise<FileRegistry> {
  const scratch = await mkdtemp(join(tmpdir(), "godwit-compat-"));
  try {
    const image = join(scratch, "image.binpb");
    await run(BUF, ["build", folder, "-o", image]);
    return createFileRegistry(fromBinary(FileDescriptorSetSchema, await readFile(image)));
  } finally {
    await rm(scratch, { recursive: true });
  }
}

export async function startStandInApi(protocol: FileRegistry): Promise<StandInApi> {
  const service = protocol.getService(SERVICE);
  if (service === undefined) throw new Error(`the protocol has no service ${SERVICE}`);
  let asked: Asked[] = [];
  const server = new Server();
  for (const method of service.methods) addMethod(server, method, (one) => asked.push(one));
  const { promise, resolve, reject } = Promise.withResolvers<number>();
  server.bindAsync("127.0.0.1:0", ServerCredentials.createInsecure(), (error, port) => {
    if (error === null) resolve(port);
    else reject(error);
  });
  return {
    address: `127.0.0.1:${await promise}`,
    takeAsked() {
      const all = asked;
      asked = [];
      return all;
    },
    [Symbol.asyncDispose]() {
      server.forceShutdown();
      return Promise.resolve();
    },
  };
}

function addMethod(server: Server, method: DescMethod, remember: (asked: Asked) => void): void {
  const plain = (bytes: Buffer): Buffer => bytes;
  const definition = {
    path: `/${SERVICE}/${method.name}`,
    requestStream: method.methodKind === "client_streaming" || method.methodKind === "bidi_streaming",
    responseStream: method.methodKind === "server_streaming" || method.methodKind === "bidi_streaming",
    requestSerialize: plain,
    requestDeserialize: plain,
    responseSerialize: plain,
    responseDeserialize: plain,
  };
  /**
   * Returns the request as JSON.
   * @throws The error with which the API must answer.
   */
  const take = (bytes: Buffer): JsonObject => {
    const request = toJson(method.input, fromBinary(method.input, bytes)) as JsonObject;
    remember({ call: method.name, request });
    const text = JSON.stringify(request);
    for (const [name, { code, word }] of Object.entries(FAILURES))
      if (text.includes(`"${name}"`)) {
        const metadata = new Metadata();
        metadata.set("godwit-code", word);
        throw Object.assign(new Error(`${name}: the answer to ${method.name}`), { code, metadata });
      }
    return request;
  };
  const answers = answersOf(method);
  const [answer = Buffer.alloc(0)] = answers;
  const unary = (call: ServerUnaryCall<Buffer, Buffer>, done: sendUnaryData<Buffer>): void => {
    try {
      take(call.request);
      done(null, answer);
    } catch (error) {
      done(error as Error);
    }
  };
  const streaming = (call: ServerDuplexStream<Buffer, Buffer> & { readonly request?: Buffer }): void => {
    const answer = (bytes: Buffer): void => {
      try {
        const { dryRun } = take(bytes);
        for (const one of dryRun === true ? answers.slice(0, 1) : answers)
          call.write(method.name === "Audit" ? withAuditPage(one, bytes) : one);
        call.end();
      } catch (error) {
        call.emit("error", error);
      }
    };
    if (call.request === undefined) call.once("data", answer);
    else answer(call.request);
  };
  const collecting = (call: ServerDuplexStream<Buffer, Buffer>, done: sendUnaryData<Buffer>): void => {
    call.on("data", take);
    call.on("end", () => done(null, answer));
  };
  const handler = definition.responseStream ? streaming : definition.requestStream ? collecting : unary;
  server.register(
    definition.path,
    handler as never,
    plain,
    plain,
    definition.requestStream
      ? definition.responseStream
        ? "bidi"
        : "clientStream"
      : definition.responseStream
        ? "serverStream"
        : "unary",
  );
}

/** The command reads audit records only from the encoded page, and expects the API to filter them. */
function withAuditPage(answer: Buffer, request: Buffer): Buffer {
  const record = AuditRecord.decode(answer);
  const records = isWantedRecord(record, AuditRequest.decode(request)) ? [record] : [];
  const page = Buffer.from(AuditPage.encode({ records, gaps: [] }).finish());
  return Buffer.from(AuditRecord.encode({ ...record, page }).finish());
}

/** Returns the answers to a call: one, or for a message with a oneof, one for each of its cases. */
function answersOf({ name, output }: DescMethod): Buffer[] {
  const encoded = (message: JsonObject): Buffer => Buffer.from(toBinary(output, fromJson(output, message)));
  const states = STATES[name];
  if (states !== undefined) return states.map((state) => encoded({ ...fullMessage(output), state }));
  const choices = Math.max(0, ...output.oneofs.map(({ fields }) => fields.length));
  return choices === 0
    ? [encoded(fullMessage(output))]
    : Array.from({ length: choices }, (_, at) => encoded(fullMessage(output, at)));
}
