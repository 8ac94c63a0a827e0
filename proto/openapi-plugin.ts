/** Plugin of `buf generate` that describes the API's HTTP routes in OpenAPI 3.1, with the comments of the .proto files. */
import { readFileSync } from "node:fs";
import {
  create,
  createFileRegistry,
  type DescEnum,
  type DescField,
  type DescMessage,
  type DescMethod,
  fromBinary,
  ScalarType,
  toBinary,
} from "@bufbuild/protobuf";
import {
  CodeGeneratorRequestSchema,
  CodeGeneratorResponse_Feature,
  CodeGeneratorResponseSchema,
  FileDescriptorSetSchema,
  MethodOptions_IdempotencyLevel as Level,
} from "@bufbuild/protobuf/wkt";
import { Code } from "@connectrpc/connect";
import { codeToString } from "@connectrpc/connect/protocol-connect";

import { commentsOf } from "./comments.ts";

const INTRODUCTION = `Each call of Godwit's API is a POST with a JSON body, which any control machine answers. Messages follow
protobuf's JSON mapping: 64-bit integers are strings, bytes are base64, and comments write \`dry_run\` for the field
\`dryRun\`. A request may leave out any field. Later versions add fields to answers.`;
const ANSWERS_STREAM =
  "The entries are sent as they come. If the call fails after the first one, the last one has `error`.";
const LINES =
  "With the content type `application/jsonl`, a stream has one entry a line instead of being an array.";

const INT32 = { type: "integer", format: "int32" };
const UINT32 = { type: "integer", format: "int64", minimum: 0, maximum: 2 ** 32 - 1 };
const INT64 = { type: "string", format: "int64", pattern: "^-?[0-9]+$" };
const UINT64 = { type: "string", format: "uint64", pattern: "^[0-9]+$" };
const SCALARS: Record<ScalarType, object> = {
  [ScalarType.BOOL]: { type: "boolean" },
  [ScalarType.STRING]: { type: "string" },
  [ScalarType.BYTES]: { type: "string", format: "byte" },
  [ScalarType.DOUBLE]: { type: "number", format: "double" },
  [ScalarType.FLOAT]: { type: "number", format: "float" },
  ...{ [ScalarType.INT32]: INT32, [ScalarType.SINT32]: INT32, [ScalarType.SFIXED32]: INT32 },
  ...{ [ScalarType.INT64]: INT64, [ScalarType.SINT64]: INT64, [ScalarType.SFIXED64]: INT64 },
  ...{ [ScalarType.UINT32]: UINT32, [ScalarType.FIXED32]: UINT32 },
  ...{ [ScalarType.UINT64]: UINT64, [ScalarType.FIXED64]: UINT64 },
};

const request = fromBinary(CodeGeneratorRequestSchema, readFileSync(0));
const registry = createFileRegistry(create(FileDescriptorSetSchema, { file: request.protoFile }));
const commentOf = commentsOf(request.protoFile);
const schemas = new Map<string, object>();

const described = (...texts: readonly (string | false | undefined)[]): { description?: string } => {
  const description = texts.filter(Boolean).join("\n\n");
  return description === "" ? {} : { description };
};

/** Returns a reference to a schema, and adds the schema to the document if it is new. */
function named(name: string, make: () => object): object {
  // A message may contain itself, so its name is taken before its fields are visited.
  if (!schemas.has(name)) schemas.set(name, {}).set(name, make());
  return { $ref: `#/components/schemas/${name}` };
}

const nameOf = ({ typeName }: DescMessage | DescEnum): string => typeName.replace("godwit.v1.", "");

const ofEnum = (type: DescEnum): object =>
  named(nameOf(type), () => {
    const values = type.values.filter(commentOf).map((one) => `- \`${one.name}\`: ${commentOf(one)}`);
    const names = type.values.map(({ name }) => name);
    return { ...described(commentOf(type), values.join("\n")), type: "string", enum: names };
  });

function ofField(field: DescField): object {
  const one = field.message
    ? ofMessage(field.message)
    : field.enum
      ? ofEnum(field.enum)
      : SCALARS[field.scalar];
  if (field.fieldKind === "list") return { type: "array", items: one };
  return field.fieldKind === "map" ? { type: "object", additionalProperties: one } : one;
}

const ofMessage = (type: DescMessage): object =>
  named(nameOf(type), () => {
    const choices = type.oneofs.map(
      ({ fields }) => `At most one of ${fields.map(({ jsonName }) => `\`${jsonName}\``).join(", ")} is set.`,
    );
    const properties = type.fields.map((one) => [
      one.jsonName,
      { ...described(commentOf(one)), ...ofField(one) },
    ]);
    return {
      ...described(commentOf(type), ...choices),
      type: "object",
      properties: Object.fromEntries(properties),
    };
  });

const ERROR = named("Error", () => ({
  type: "object",
  required: ["code", "message"],
  properties: {
    code: {
      type: "string",
      enum: Object.values(Code)
        .filter((one) => typeof one === "number")
        .map(codeToString),
    },
    message: { type: "string", description: "Says what happened and what to do." },
  },
}));

const entryOf = (type: DescMessage): object =>
  named(`${nameOf(type)}Entry`, () => ({
    description: "An entry of a stream has either `result` or `error`.",
    type: "object",
    properties: { result: ofMessage(type), error: ERROR },
  }));

const content = (schema: object, isStream = false): object => ({
  content: { "application/json": { schema: isStream ? { type: "array", items: schema } : schema } },
});

const REQUEST_ID = {
  name: "Godwit-Request",
  in: "header",
  description:
    "Requests with the same id are carried out once, so a call whose answer was lost can be repeated.",
  schema: { type: "string", pattern: "^[0-9a-f]{16}$" },
};

function operationOf(method: DescMethod): object {
  const { idempotency, input, methodKind, name, output, parent } = method;
  const isMain = parent.name === "Godwit";
  const sends = methodKind === "client_streaming" || methodKind === "bidi_streaming";
  const gets = methodKind === "server_streaming" || methodKind === "bidi_streaming";
  const answer = content(gets ? entryOf(output) : ofMessage(output), gets);
  return {
    operationId: isMain ? name : `${name}${parent.name}`,
    ...(parent.name === "Login" && { security: [] }),
    tags: ["calls"],
    ...described(
      commentOf(method),
      !isMain && commentOf(parent),
      idempotency === Level.NO_SIDE_EFFECTS && "It changes nothing.",
      (sends || gets) && LINES,
    ),
    ...(idempotency === Level.IDEMPOTENT && { parameters: [{ $ref: "#/components/parameters/RequestId" }] }),
    requestBody: { required: true, ...content(ofMessage(input), sends) },
    responses: {
      200: { description: gets ? ANSWERS_STREAM : "The call has succeeded.", ...answer },
      default: { $ref: "#/components/responses/Error" },
    },
  };
}

const paths = [...registry]
  .flatMap((one) => (one.kind === "service" ? one.methods : []))
  .map((one) => [`/${one.parent.typeName}/${one.name}`, { post: operationOf(one) }]);

const document = {
  openapi: "3.1.0",
  info: { title: "Godwit", version: "v1", description: INTRODUCTION },
  security: [{ token: [] }, { certificate: [] }],
  paths: Object.fromEntries(paths),
  components: {
    securitySchemes: { token: { type: "http", scheme: "bearer" }, certificate: { type: "mutualTLS" } },
    parameters: { RequestId: REQUEST_ID },
    responses: { Error: { description: "The call has failed.", ...content(ERROR) } },
    schemas: Object.fromEntries([...schemas].sort(([a], [b]) => (a < b ? -1 : 1))),
  },
};

const response = create(CodeGeneratorResponseSchema, {
  supportedFeatures: BigInt(CodeGeneratorResponse_Feature.PROTO3_OPTIONAL),
  file: [{ name: "openapi.json", content: `${JSON.stringify(document, null, 2)}\n` }],
});
process.stdout.write(toBinary(CodeGeneratorResponseSchema, response));
