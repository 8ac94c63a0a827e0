import { mkdir, mkdtempDisposable, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { basename, dirname } from "node:path";
import { describe, expect, test } from "vitest";

import { Condition } from "../../../proto/gen/godwit/v1/job.ts";
import type { Reading } from "../model.ts";
import { inOrder } from "../findings.ts";
import { readApplication, readApplicationTexts } from "../read.ts";

/** Writes the files into a new folder, and reads that. */
async function readFolder(files: Record<string, string | Buffer>, environment = {}): Promise<Reading> {
  await using folder = await mkdtempDisposable(`${tmpdir()}/godwit-application-`);
  for (const [name, content] of Object.entries(files)) {
    await mkdir(dirname(`${folder.path}/${name}`), { recursive: true });
    await writeFile(`${folder.path}/${name}`, content);
  }
  const reading = await readApplication([folder.path], { environment });
  const relative = JSON.stringify(reading).replaceAll(`${folder.path}/`, "");
  return JSON.parse(relative, (_, value: { type?: string; data: number[] } | null) =>
    value?.type === "Buffer" ? Buffer.from(value.data) : value,
  ) as Reading;
}

const linesOf = ({ mistakes }: Reading): string[] =>
  inOrder(mistakes).map(({ message, place }) => `${basename(place.file)}:${place.line}: ${message}`);
const mistakesOf = async (text: string): Promise<string[]> =>
  linesOf(await readApplicationTexts([{ name: "f", text }]));

const BLOG = `application: blog
project: team
quota: {memory: 2g, outbound: false}
x-base: &base {image: app, secrets: [password]}
services:
  web:
    replicas: 2
    after: {migrate: succeeded}
    container:
      <<: *base
      configs: ["app.yml:/etc/app.yml", motd]
      volumes: ["uploads:/srv", "cache:/cache:size=1g"]
      networks: [default, back]
jobs:
  migrate: {container: *base}
volumes:
  uploads: {size: 1g, copies: 2, from: seed}
networks:
  back:
configs:
  app.yml: {file: app.yml}
  motd:
    text: |
      Grüße
      and more
secrets:
  password: {env: PASSWORD}
  old: {external: true}
`;
const BESIDE = { "app.yml": "services: {a: 1}\r\n", "seed/index.html": "" };
const readBlog = (text: string | Buffer) => readFolder({ "blog.yaml": text, ...BESIDE }, { PASSWORD: "p" });

test("a folder holds a whole application, with configs beside it", async () => {
  const { application, mistakes } = await readBlog(BLOG);
  expect(mistakes).toEqual([]);
  expect(application).toMatchObject({
    name: "blog",
    project: "team",
    quota: { limits: { memoryBytes: 2 ** 31, noOutbound: true } },
    services: [
      {
        place: { file: "blog.yaml", line: 6 },
        imagePlace: { file: "blog.yaml", line: 4 },
        spec: { name: "web", replicas: 2, after: [{ name: "migrate", condition: Condition.SUCCEEDED }] },
      },
    ],
    jobs: [{ spec: { name: "migrate", template: { image: "app" } } }],
    volumes: [{ name: "uploads", sizeBytes: 2 ** 30, copies: 2, fillFrom: "seed", external: false }],
    networks: [{ name: "back", range: "", external: false }],
    configs: [
      { name: "app.yml", value: Buffer.from(BESIDE["app.yml"]) },
      { name: "motd", value: Buffer.from("Grüße\nand more\n") },
    ],
    secrets: [
      { name: "password", value: Buffer.from("p") },
      { name: "old", value: "external" },
    ],
  });
  expect(application.services[0]?.spec.template?.volumes.map(({ shared }) => shared)).toEqual([
    true,
    undefined,
  ]);
});

test.for([
  ["Windows line ends", BLOG.replaceAll("\n", "\r\n")],
  ["old Mac line ends", BLOG.replaceAll("\n", "\r")],
  ["a byte order mark", `\uFEFF${BLOG}`],
  ["UTF-16", Buffer.from(`\uFEFF${BLOG.replaceAll("\n", "\r\n")}`, "utf16le")],
  ["no last line end", BLOG.trimEnd()],
] as const)("a file with %s gives the same application", async ([, text]) => {
  expect(await readBlog(text)).toEqual(await readBlog(BLOG));
});

test("a text from somebody else reads neither files nor variables", async () => {
  const text = `application: a\nsecrets:\n  f: {file: ${import.meta.filename}}\n  e: {env: PATH}\nvolumes: {v: {from: /tmp}}`;
  expect(await mistakesOf(text)).toEqual(
    [3, 4, 5].map((line) => expect.stringMatching(`^f:${line}: .* because only this text was sent`)),
  );
});

test("the mistakes of all files are reported at once", async () => {
  const reading = await readFolder({
    "a.yaml": `application: blog
services:
  web:
    after: {db: healthy, migrate: healthy, wbe: started}
    container:
      image: app
      workdir: srv
      limits:
        cpus: 1
        memory: 128
      secrets:
        - password
        - pasword
      configs: [nothing]
      networks: [back]
      volumes: ["data:/a:size=1g", "logs:/b"]
      allow: [from=service:proxy, from=service:proxy.edge]
  db: {container: {image: db}}
`,
    "b.yml": `jobs:
  migrate:
    container:
      image: app
      healthcheck: {test: x}
      publish: [eighty, "80", ninety]
services:
  db: {container: {image: other}}
volumes:
  data: {size: 1k}
secrets:
  password: {env: UNSET}
  key: {file: missing.pem}
  empty: {file: empty}
  inline: {text: hello}
configs:
  folder: {file: .}
  large: {file: large}
  none:
`,
    empty: "",
    large: "x".repeat(300_000),
  });
  expect(linesOf(reading)).toMatchInlineSnapshot(`
    [
      "a.yaml:4: migrate is a job, so the condition is succeeded",
      "a.yaml:4: the application has no service "wbe"; did you mean web?",
      "a.yaml:7: workdir: the working directory "srv" is not an absolute path",
      "a.yaml:10: memory: a memory limit of 128 B is too small: runc needs at least 6 MiB (0 means no limit)",
      "a.yaml:13: the application has no secret "pasword"; did you mean password?",
      "a.yaml:14: the application has no config "nothing"; define it under "configs"",
      "a.yaml:15: the application has no network "back"; define it under "networks"",
      "a.yaml:16: give the size, the copies and the file system of data where "volumes" defines it",
      "a.yaml:16: the application has no volume "logs"; define it under "volumes", or add ":size=10g" to give each replica its own",
      "a.yaml:17: the application has no service "proxy"; one of another application is called proxy.PROJECT",
      "b.yml:5: unknown key "healthcheck": Godwit calls it "health"",
      "b.yml:6: publish: expected a list of HOST:CONTAINER such as "8080:80", found "eighty"",
      "b.yml:6: publish: expected a list of HOST:CONTAINER such as "8080:80", found "80"",
      "b.yml:6: publish: expected a list of HOST:CONTAINER such as "8080:80", found "ninety"",
      "b.yml:8: service db is already defined in a.yaml:18",
      "b.yml:10: size: a volume needs a size from 64 MiB to 1024 TiB",
      "b.yml:12: env: the variable UNSET is not set",
      "b.yml:13: file: missing.pem does not exist",
      "b.yml:14: file: empty is empty",
      "b.yml:15: unknown key "text": valid keys are file, env, external",
      "b.yml:17: file: . is not a file",
      "b.yml:18: file: large is larger than 256 KiB",
      "b.yml:19: the config needs one of file, env, text and external",
    ]
  `);
});

describe("mistakes", () => {
  const withWeb = (web: string): string =>
    `application: a\nservices:\n  web:\n${web.replaceAll(/^/gm, "    ")}`;
  test.for([
    ["services: {web: {container: {image: a}}}", ['f:1: "application" is missing']],
    ["application: My App", ['f:1: application: "My App" is not a valid name']],
    [
      "application: a\n---\napplication: b",
      ["f:3: application: f:1 says a; apply one application at a time"],
    ],
    ["application: a\n---\nname: web\ncontainer: {image: a}", ["f:3: this is a service file"]],
    ["application: a\nnetworks:\n  default:\n  b: {range: 10.1.0.0}", ["f:3: invalid name", "f:4: range: "]],
    [
      "application: a\nvolumes: {v: {external: true, size: 1g}}",
      ["f:2: size: an external volume is used as it is"],
    ],
    [
      `application: a\nservices:\n  ${"w".repeat(55)}: {container: {image: a}}`,
      ["is longer than 56 characters"],
    ],
    ["application: a\nservices:\n\tweb:\n\t\tcontainer: {}", ["f:3: YAML allows no tabs"]],
    ["```yaml\napplication: a\n```", ["f:1: this line belongs to Markdown"]],
    ["application: a\nx-a: &a {container: {image: a, x: 1}}\njobs: {b: *a, c: *a}", ['f:2: unknown key "x"']],
    ["application: a\nx-a: &a [*a]", ["with their aliases written out"]],
    [
      withWeb("image: a"),
      ['f:4: "container" is missing', 'f:4: unknown key "image": it belongs under "container"'],
    ],
    [
      withWeb("container: {image: a}\nmem_limit: 1g"),
      ['calls it "memory", and it belongs under "container.limits"'],
    ],
    [
      withWeb("container: {image: a, depends_on: [b]}"),
      ['"after" does that, and belongs beside "container"'],
    ],
    [withWeb("container: {image: a, project: b}"), ["an application has one project"]],
    [withWeb("container:\n  user: a\n  image: a b"), ['f:6: image: "a b" is not a valid image name']],
    [
      withWeb("container:\n  image: a\n  health: {tcp: 80, interval: 1ms}"),
      ["f:6: health: a health check every 1 ms"],
    ],
    [withWeb("container:\n  image: a\n  health: {tcp: x}"), ["f:6: tcp: expected a port"]],
    [withWeb("container:\n  image: a\n  capAdd:\n  - IPC_LOCK\n  - FLY"), ["f:8: capAdd: "]],
    [withWeb("container: {image: a}\nupdate:\n  batch: 2\n  pause: 2d"), ["f:7: pause: "]],
    [
      withWeb("container: {image: a}\nafter: {web: started}"),
      ["f:5: after: none of these can start: web waits for web"],
    ],
    [withWeb("container: {image: minio/minio:RELEASE.1}\nafter: {db.shop: started}"), []],
    // A broken document may define anything, so nothing is reported as missing.
    [`${withWeb("container: {image: a, secrets: [s]}")}\n---\nsecrets: {s: [}`, ["f:6: ", "f:6: "]],
    [
      "name: web\ncontainer:\n  image: a\n  limits:\n    memory: 128\nreplica: 2",
      ["f:5: memory: a memory limit of 128 B", 'f:6: unknown key "replica"'],
    ],
    ["name: web.shop\ncontainer: {image: a, volumes: ['data.shop:/d:shared']}", []],
  ] as const)("of %j", async ([text, expected]) => {
    expect(await mistakesOf(text)).toEqual(expected.map((part) => expect.stringContaining(part)));
  });

  test("aliases that multiply are refused before they are followed", async () => {
    const levels = Array.from({ length: 40 }, (_, at) => `x-${at + 1}: &a${at + 1} [*a${at}, *a${at}]`);
    expect(await mistakesOf(["application: a", "x-0: &a0 x", ...levels].join("\n"))).toEqual([
      "f:1: with their aliases written out, the files have more than 8 MiB",
    ]);
  });

  test("a stray YAML file in the folder is not passed over", async () => {
    const reading = await readFolder({ "a.yaml": "application: a", "b.yaml": "servces: {}", ".c.yaml": "[" });
    expect(linesOf(reading)).toEqual(['b.yaml:1: unknown key "servces": did you mean "services"?']);
  });
});

test("service files keep their names, and belong to no application", async () => {
  const service = (name: string): string => `name: ${name}\ncontainer: {image: a, secrets: [s]}`;
  const { application } = await readFolder({ "a.yaml": service("web"), "b.yaml": service("db.shop") });
  expect(application).toMatchObject({ services: [{ spec: { name: "web" } }, { spec: { name: "db.shop" } }] });
  expect(application.name).toBeUndefined();
  expect(linesOf(await readFolder({ "a.yaml": service("web"), "b.yaml": service("web") }))).toEqual([
    "b.yaml:1: service web is already defined in a.yaml:1",
  ]);
});
