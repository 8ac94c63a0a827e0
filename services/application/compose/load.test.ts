import { describe, expect, test } from "vitest";

import { readCompose } from "./read.ts";
import { project, web } from "./testing/project.ts";

describe("variables", () => {
  const environment = { SET: "v", EMPTY: "" };
  test.each([
    ["$SET ${SET}x $$SET $1 a$", "v vx $SET $1 a$"],
    ["${EMPTY:-d} ${EMPTY-d} ${NONE-d}", "d  d"],
    ["${SET:+p} ${EMPTY:+p} ${EMPTY+p} ${NONE+p}", "p  p "],
    ["${NONE:-${EMPTY:-${SET}}}} ${NONE:-{a}b}", "v} {a}b"],
    ["${SET:-${NONE:?unused}} ${EMPTY?}", "v "],
    ["${COMPOSE_PROJECT_NAME}", "my_shop"],
  ])("%s is %j", (text, value) => {
    const { containers, mistakes, said } = web(`environment: {A: "${text}"}`, { environment });
    expect([containers["web"]?.env, mistakes, said]).toEqual([{ A: value }, [], []]);
  });

  test.each([
    ["${EMPTY:?set it}", "the variable EMPTY needs a value: set it"],
    ["${SET/a/b}", '"${SET/" does not begin a variable'],
    ["${SET:-open", "write $$ for a dollar sign"],
    [`${"${A:-".repeat(20)}${"}".repeat(20)}`, "nested more than 16"],
  ])("%s is a mistake", (text, message) =>
    expect(web(`user: "${text}"`, { environment }).mistakes).toEqual([expect.stringContaining(message)]),
  );

  test("one that is not set is empty, with a remark", () =>
    expect(web("user: a$NONE")).toMatchObject({
      containers: { web: { user: "a" } },
      said: ["compose.yaml:1: the variable NONE is not set, so it is empty"],
    }));

  test("the shell wins over .env, environment over env_file, and a later file over an earlier one", () => {
    const { containers, mistakes } = web(
      "env_file: [a.env, b.env, {path: none, required: false}, {path: raw, format: raw}], environment: [A=$A, B, C=own, UNSET]",
      {
        environment: { A: "shell" },
        files: {
          ".env": "A=dot\nB=$A",
          "a.env": "C=a\nD=a\nE=a\nUNSET=a",
          "b.env": "D=b$E$B",
          raw: 'R="$A" #',
        },
      },
    );
    expect(mistakes).toEqual([]);
    expect(containers["web"]?.env).toEqual({
      A: "shell",
      B: "shell",
      C: "own",
      D: "bashell",
      E: "a",
      R: '"$A" #',
    });
  });

  test("--env-file replaces .env, and must exist", () => {
    const files = { ".env": "A=dot\nB=dot", "/prod.env": "A=prod" };
    expect(web('user: "$A${B-}"', { files, envFiles: ["/prod.env"] }).containers["web"]?.user).toBe("prod");
    expect(() => web("", { envFiles: ["/none"] })).toThrow("/none does not exist");
  });
});

describe("files of variables", () => {
  const read = (content: string | Buffer) => web("env_file: e", { files: { e: content } });
  const TEXT = `# a comment
export PLAIN = a b  # why
HASH=a#b
EMPTY= # nothing
COLON: c
SINGLE='$PLAIN \\n it\\'s'
DOUBLE="$PLAIN\\t\\$PLAIN \\"ü\\" # \\q" # why
LINES="a
b"
`;
  const MEANT = {
    PLAIN: "a b",
    HASH: "a#b",
    EMPTY: "",
    COLON: "c",
    SINGLE: "$PLAIN \\n it's",
    DOUBLE: 'a b\t$PLAIN "ü" # \\q',
    LINES: "a\nb",
  };
  test.each([
    ["plain", TEXT],
    ["Windows", `\uFEFF${TEXT.replaceAll("\n", "\r\n")}`],
    ["old Mac", TEXT.replaceAll("\n", "\r")],
    ["UTF-16", Buffer.from(`\uFEFF${TEXT}`, "utf16le")],
  ])("one is read as saved: %s", (_, content) => expect(read(content).containers["web"]?.env).toEqual(MEANT));

  test("mistakes name their lines, and never show a value", () =>
    expect(read("A=1\nmy name=x\nB='a'b\nC=\"open").mistakes).toEqual([
      "/srv/My_Shop/e:2: expected NAME=VALUE, with a name of letters, digits and _ . -",
      "/srv/My_Shop/e:3: text follows the closing quote; write \\' for a quote in a value",
      "/srv/My_Shop/e:4: a quote is not closed",
    ]));
});

describe("several files", () => {
  test("an override file merges as the specification says", () => {
    const { containers, mistakes } = project([
      `services:
  web: {image: a, command: [a, b], environment: [A=1, B=1, C=1], ports: ["1:1"], tmpfs: /a, user: u,
    cap_add: [KILL], volumes: ["./none:/data"], healthcheck: {test: [CMD, a], retries: 5}}
  gone: {image: a}
volumes: {data: }`,
      `services:
  web: {command: [c], environment: {B: 2, C: !reset null}, ports: ["1:1", "2:2"], tmpfs: [/b], user: !reset "",
    cap_add: !override [CHOWN], volumes: [{type: volume, source: data, target: /data/}], healthcheck: {test: [CMD, b]}}
  gone: !reset null`,
    ]);
    expect([mistakes, Object.keys(containers), containers["web"]?.env]).toEqual([
      [],
      ["web"],
      { A: "1", B: "2" },
    ]);
    expect(containers["web"]).toMatchObject({
      command: ["c"],
      user: "",
      ports: [{ hostPort: 1 }, { hostPort: 2 }],
      sandbox: { capAdd: ["CHOWN"], tmpfs: [{ path: "/a" }, { path: "/b" }] },
      volumes: [{ name: "data", path: "/data" }],
      health: { retries: 5, probe: { value: { arguments: ["b"] } } },
    });
  });

  test("an override file that is not named is pointed out", () =>
    expect(web("", { files: { "compose.override.yaml": "" } }).said).toEqual([
      expect.stringContaining("compose.override.yaml is not read"),
    ]));

  test("paths of an extended or included file start at its own folder", () => {
    const { containers, mistakes } = project(
      "include: [db/c.yaml]\nservices: {web: {extends: {file: base/b.yaml, service: b}, environment: {B: own}, depends_on: [db]}}",
      {
        files: {
          "base/b.yaml": "services: {a: {image: a, env_file: e}, b: {extends: a, environment: [B=b, C=b]}}",
          "base/e": "A=base",
          "db/c.yaml": "services: {db: {image: 'db:$TAG', environment: [TAG]}}",
          "db/.env": "TAG=9",
        },
      },
    );
    expect(mistakes).toEqual([]);
    expect(containers).toMatchObject({
      web: { image: "a", env: { A: "base", B: "own", C: "b" } },
      db: { image: "db:9", env: { TAG: "9" } },
    });
  });

  test.each([
    ["services: {a: {extends: b}, b: {image: b, extends: a}}", "extends itself"],
    ["services: {a: {image: a, extends: none}}", "there is no service none"],
    ["include: [loop.yaml]\nservices: {a: {image: a}}", "loop.yaml includes itself"],
    ["services: {a: {image: a, image: b}}", 'duplicate key "image"'],
    ["services: {a: {<<: *none, image: a}}", "*none is not defined above"],
    ["services:\n\u00a0\u00a0a: {image: a}\n b: [", "U+00A0 looks like a space"],
    ["name: a", 'it has no "services"'],
  ])("%j is a mistake", (text, message) => {
    const files = { "c.yaml": "services: {c: {image: c}}", "loop.yaml": "include: [loop.yaml]" };
    expect(project(text, { files }).mistakes).toContainEqual(expect.stringContaining(message));
  });
});

test("many services share anchors, and the first merged mapping wins", () => {
  const workers = Array.from({ length: 200 }, (_, at) => `  w${at}: {<<: [*b, *a], user: own}`).join("\n");
  const { mistakes, services } = project(
    `x-a: &a {image: a, user: a}\nx-b: &b {<<: *a, image: b}\nservices:\n${workers}`,
  );
  expect([mistakes, services.length]).toEqual([[], 200]);
  expect(services[199]?.spec.template).toMatchObject({ image: "b", user: "own" });
});

test("anchors and variables that double again and again end at the limit", () => {
  const times = (line: (at: number) => string): string =>
    Array.from({ length: 40 }, (_, at) => line(at + 1)).join("\n");
  const anchors = project(
    `x-0: &a0 [a]\n${times((at) => `x-${at}: &a${at} [*a${at - 1}, *a${at - 1}]`)}\nservices: {a: {image: a}}`,
  );
  const variables = web("", { files: { ".env": `A=aaaa\n${times(() => "A=$A$A")}` } });
  for (const { mistakes } of [anchors, variables])
    expect(mistakes).toEqual([expect.stringContaining("more than 16 MiB")]);
});

test("the name is the flag's, the variable's, the file's or the folder's", () => {
  const text = "name: File_$N\nservices: {a: {image: a}}";
  const environment = { N: "1", COMPOSE_PROJECT_NAME: "variable" };
  const all = [
    project(text, { environment, projectName: "flag" }),
    project(text, { environment }),
    project(text, { environment: { N: "1" } }),
    web(""),
  ];
  expect(all.map(({ name }) => name)).toEqual(["flag", "variable", "file-1", "my-shop"]);
});

test("a text without a folder reads no file of this machine", () => {
  const here = import.meta.filename;
  const text = `name: a
include: ["${here}"]
services: {a: {image: a, env_file: "${here}", extends: {file: "${here}", service: a}, volumes: ["${here}:/a"], secrets: [s]}}
secrets: {s: {file: "${here}"}}`;
  const { application, mistakes } = readCompose([{ name: "sent", text, folder: undefined }]);
  expect(mistakes.map(({ message }) => message)).toEqual(
    Array(5).fill(expect.stringContaining("only this text was sent")),
  );
  expect(application).toMatchObject({
    configs: [],
    secrets: [{ value: "external" }],
    volumes: [{ fillFrom: undefined }],
  });
});

test("a file overrides what it includes", () => {
  const files = { "c.yaml": "services: {c: {image: c, environment: [A=1, B=1]}}" };
  const { containers } = project("include: [c.yaml]\nservices: {c: {environment: [B=2]}}", { files });
  expect(containers).toMatchObject({ c: { image: "c", env: { A: "1", B: "2" } } });
});
