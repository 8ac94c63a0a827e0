/** Fuzzes templates of --format, files of --env-file, and what a container's relay sends. The first byte decides which. */

import { ContainerInfo } from "../../../proto/gen/godwit/v1/api.ts";
import { RelayPosition } from "../../../services/cli/attach/relay-protocol.ts";
import { parseEnvFile } from "../../../services/cli/docker/env-file.ts";
import { inspectFields } from "../../../services/cli/docker/fields.ts";
import { compileTemplate } from "../../../services/cli/template/render.ts";
import { holds, readOrRefuse, type Target } from "../target.ts";

const FIELDS = inspectFields(
  ContainerInfo.fromPartial({ spec: { name: "web", env: { A: "1" }, labels: { a: "b" } } }),
);

const READERS: readonly ((input: Buffer) => void)[] = [
  (input) => void compileTemplate(input.toString())(FIELDS),
  (input) => {
    const names = Object.keys(parseEnvFile(input.toString(), "file", {}));
    holds(
      names.every((name) => /^[^\s=]+$/.test(name)),
      "a variable's name is one word",
    );
  },
  (input) => {
    const outputs = new RelayPosition(Buffer.alloc(8)).receive(input);
    holds(
      Buffer.concat(outputs.map(({ bytes }) => bytes)).length <= input.length,
      "no output comes from nowhere",
    );
  },
];

export const target: Target = {
  check: (input) => readOrRefuse(() => READERS[(input[0] ?? 0) % READERS.length]?.(input.subarray(1))),
  seeds: () =>
    [
      '\0{{range $k, $v := .Config.Labels}}{{printf "%-4s" $k}}{{else}}x{{end}} {{(index .Config.Env 0) | json -}}',
      '\x01# note\r\nA="b c"\nB\n',
      "\x02YO\0\0\0\x02hiT\0\0\0\b\0\0\0\0\0\0\0\x01E\0\0",
    ].map((text) => Buffer.from(text, "latin1")),
};
