import { describe, expect, test } from "vitest";

import { Condition } from "../../../proto/gen/godwit/v1/job.ts";
import { OnFailure, UpdateOrder } from "../../../proto/gen/godwit/v1/service.ts";
import { RestartPolicy } from "../../../proto/gen/godwit/v1/spec.ts";
import { project, web } from "./testing/project.ts";

test.each<[string, object]>([
  ["", { restart: RestartPolicy.NEVER, keepUnhealthy: true, command: [], health: undefined }],
  ["restart: unless-stopped", { restart: RestartPolicy.ALWAYS }],
  ["deploy: {restart_policy: {delay: 5s}}", { restart: RestartPolicy.ALWAYS, backoff: { initialMs: 5_000 } }],
  ['command: [a, "", 1.10]', { command: ["a", "", "1.10"], keepEntrypoint: true }],
  [`command: "a '' \\"b c\\" d\\\\ e *"`, { command: ["a", "", "b c", "d e", "*"] }],
  ['command: "a 2>&1 | b"', { command: ["a"] }],
  ["entrypoint: sh -c, command: [b]", { command: ["sh", "-c", "b"], keepEntrypoint: false }],
  ['entrypoint: [""], command: b', { command: ["b"], keepEntrypoint: false }],
  [
    "healthcheck: {test: a b}",
    {
      health: {
        probe: { value: { arguments: ["/bin/sh", "-c", "a b"] } },
        intervalMs: 30_000,
        timeoutMs: 30_000,
      },
    },
  ],
  ["healthcheck: {test: [NONE]}", { noHealthcheck: true, health: undefined }],
  ["stop_grace_period: 0s, stop_signal: SIGINT", { stopGraceSeconds: 1, stopSignal: "SIGINT" }],
  [
    'ports: ["127.0.0.1:80:8080", "10-12:20-22/udp", {target: 1, published: "2", host_ip: 0.0.0.0}, "90-99:9"]',
    {
      ports: [
        { hostAddress: "127.0.0.1", hostPort: 80, containerPort: 8080 },
        { lastHostPort: 12, protocol: "udp" },
        { hostPort: 2 },
        { hostPort: 90 },
      ],
    },
  ],
  [
    "mem_limit: 1g, memswap_limit: 3g, shm_size: 256mb, cpu_quota: 50000, cpu_shares: 512, pids_limit: -1, logging: {options: {max-size: 1m, max-file: 3}}",
    {
      limits: {
        memoryBytes: 2 ** 30,
        swapBytes: 2 ** 31,
        cpuMillis: 500,
        cpuWeight: 50,
        pidsUnlimited: true,
        logBytes: 3 * 2 ** 20,
      },
    },
  ],
  [
    "security_opt: ['seccomp:unconfined'], cap_add: [SYS_PTRACE]",
    { sandbox: { seccompUnconfined: true, noNewPrivileges: false } },
  ],
  [
    "cap_add: [cap_kill], cap_drop: [ALL, KILL], security_opt: ['no-new-privileges:true'], ulimits: {nproc: {soft: 1, hard: 2}, core: -1}, sysctls: [net.a=1], dns: 9.9.9.9, devices: [/dev/net/tun]",
    {
      sandbox: {
        ...{
          capAdd: ["KILL"],
          capDrop: ["ALL"],
          noNewPrivileges: true,
          nameServers: ["9.9.9.9"],
          devices: ["/dev/net/tun"],
        },
        ulimits: [
          { soft: 1, hard: 2 },
          { name: "core", soft: undefined },
        ],
        sysctls: [{ name: "net.a", value: "1" }],
      },
    },
  ],
  [
    "platform: linux/x86_64, deploy: {placement: {constraints: [node.labels.zone != a]}}",
    {
      constraints: [
        { key: "arch", value: "amd64" },
        { key: "zone", value: "a", unequal: true },
      ],
    },
  ],
  ["tty: true, stdin_open: yes", { sandbox: { tty: true, interactive: true } }],
  ["init: true, x-godwit: {isolated: true}", { sandbox: { init: true, isolated: true } }],
  ["network_mode: none", { networking: { noOutbound: true, networks: [{ network: "web-alone" }] } }],
])("the keys {%s} are kept", (keys, template) =>
  expect(web(keys)).toMatchObject({ mistakes: [], containers: { web: template } }),
);

test("a port without a host's side gets the same one each time", () => {
  const [first, second] = [web("ports: [80]"), web("ports: [80]")];
  const port = first.containers["web"]?.ports[0]?.hostPort;
  expect([port, first.said]).toEqual([
    second.containers["web"]?.ports[0]?.hostPort,
    [`compose.yaml:1: web: ports: 80 is published as port ${port}`],
  ]);
});

test("an update follows update_config, and waits as long as the health check does", () =>
  expect(
    web(
      "healthcheck: {test: a, start_period: 10m}, deploy: {replicas: 3, update_config: {parallelism: 0, order: start-first, failure_action: pause}}",
    ).services,
  ).toMatchObject([
    {
      spec: {
        replicas: 3,
        update: { batch: 3, order: UpdateOrder.START_FIRST, onFailure: OnFailure.PAUSE, timeoutMs: 780_000 },
      },
    },
  ]));

test.each([
  ["privileged: true", "privileged"],
  ["network_mode: host", "network_mode"],
  ["devices: [/dev/dri]", "devices"],
  ["extra_hosts: [a=host-gateway]", "extra_hosts"],
  ["restart: on-failure:3", "restart"],
  ["command: []", "command"],
  ["env_file: none", "env_file"],
  ["healthcheck: {interval: 1s}", "healthcheck"],
  ["shm_size: 2g", "shm_size"],
  ["logging: {driver: syslog}", "logging.driver"],
  ["deploy: {mode: global-job}", "deploy.mode"],
  ["security_opt: ['seccomp:unconfined'], cap_add: [SYS_ADMIN]", "security_opt"],
  ["security_opt: ['seccomp:own.json']", "security_opt"],
  ["volumes: [/var/run/docker.sock:/s]", "volumes"],
  ["volumes: [../../proc:/p]", "volumes"],
  ["volumes: [./a:/a, ./a/b:/b]", "volumes"],
  ["volumes: [undeclared:/a]", "volumes"],
  ["ports: ['[::1]:1:1']", "ports"],
  ["enviroment: {}", "enviroment"],
])("the keys {%s} are a mistake unless %s is waived", (keys, key) => {
  expect(web(keys, { waived: ["other"] }).mistakes).toEqual([
    expect.stringContaining(`with --waive ${key}, `),
  ]);
  for (const waived of [key, key.split(".")[0] ?? "", "all"])
    expect(web(keys, { waived: [waived] })).toMatchObject({
      mistakes: [],
      said: expect.arrayContaining([expect.stringContaining(`web: ${key}: `)]),
    });
});

test("all mistakes are reported at once, with their lines, and no waiver hides them", () =>
  expect(
    project("services:\n  a:\n    ports: [x]\n    init: perhaps\n  A: {image: [a]}", {
      waived: ["all"],
    }).mistakes.toSorted(),
  ).toEqual([
    'compose.yaml:2: a: "image" is missing',
    expect.stringContaining("3: a: ports: expected ports"),
    'compose.yaml:4: a: init: expected true or false, found "perhaps"',
    expect.stringContaining('5: A: "image" is missing'),
    "compose.yaml:5: A: a and A would both be named a; rename one",
    "compose.yaml:5: A: image: expected a text, found a list",
  ]));

test("a value that the scheduler would refuse is a mistake of its service", () =>
  expect(web("working_dir: here").mistakes).toEqual([
    'compose.yaml:1: web: the working directory "here" is not an absolute path',
  ]));

describe("order", () => {
  test("a service that others wait for to complete is a job", () => {
    const { jobs, mistakes, services } = project(`services:
  web: {image: a, links: [cache], depends_on: {db_migrate: {condition: service_completed_successfully}, none: {required: false}}}
  db_migrate: {image: a, restart: "on-failure:2", depends_on: {db: {condition: service_healthy}}}
  db: {image: a}
  cache: {image: a}`);
    expect(mistakes).toEqual([]);
    expect(jobs).toMatchObject([
      {
        spec: { name: "db-migrate", retries: 2, after: [{ name: "db", condition: Condition.HEALTHY }] },
        place: { line: 3 },
      },
    ]);
    expect(services[0]?.spec.after).toEqual([
      { name: "db-migrate", condition: Condition.SUCCEEDED },
      { name: "cache", condition: Condition.STARTED },
    ]);
  });

  test("a circle is a mistake", () =>
    expect(
      project("services: {a: {image: a, volumes_from: [b]}, b: {image: a, volumes_from: [a]}}").mistakes,
    ).toEqual([expect.stringContaining("a waits for b waits for a")]));

  test("profiles choose services, and nothing is asked of the others", () => {
    const text =
      "services: {a: {image: a}, b: {image: a, profiles: [x]}, c: {profiles: [y], privileged: true, build: ., depends_on: [b]}}";
    expect(Object.keys(project(text).containers)).toEqual(["a"]);
    expect(project(text, { environment: { COMPOSE_PROFILES: "z, x" } })).toMatchObject({
      mistakes: [],
      containers: { b: {} },
    });
    expect(project(text, { profiles: ["y"] }).mistakes).toContainEqual(
      expect.stringContaining("b is in no active profile"),
    );
  });
});

describe("names and networks", () => {
  test("every name by which Compose finds a service is an alias", () => {
    const { containers, mistakes, networks } = project(`services:
  My_DB: {image: a, container_name: pg, hostname: host, networks: {back_end: {aliases: [db.local], ipv4_address: 10.1.0.5}}}
  web: {image: a, networks: [default, back_end], links: ["My_DB:database"]}
networks: {back_end: {internal: true, ipam: {config: [{subnet: 10.1.0.0/24}]}}, unused: }`);
    expect([mistakes, networks]).toMatchObject([[], [{ name: "back-end", range: "10.1.0.0/24" }]]);
    expect(containers).toMatchObject({
      "my-db": {
        networking: {
          aliases: ["my_db", "pg", "host", "db.local", "database"],
          noOutbound: true,
          networks: [{ network: "back-end", address: "10.1.0.5" }],
        },
      },
      web: {
        networking: {
          aliases: [],
          noOutbound: false,
          networks: [{ network: "default" }, { network: "back-end" }],
        },
      },
    });
  });

  test.each([
    [
      "a: {image: a, links: ['c:db']}, b: {image: a, links: ['d:db']}, c: {image: a}, d: {image: a}",
      "db would lead a to c and d",
    ],
    ["a: {image: a, links: ['c:db']}, db: {image: a}, c: {image: a}", "db would lead a to db"],
    ["a: {image: a, dns: 9.9.9.9}, b: {image: a}", "would not find the other services"],
  ])("{%s} would lead elsewhere", (services, message) =>
    expect(project(`services: {${services}}`).mistakes).toEqual([expect.stringContaining(message)]),
  );
});

describe("mounts", () => {
  test("services share named volumes and folders, and files become configs", () => {
    const files = {
      "conf/a.conf": "a",
      "run.sh": "#!/bin/sh",
      "site/index.html": "",
      "/etc/localtime": "TZif",
    };
    const read = project(
      `services:
  a: {image: a, volumes: ["db_data:/d", "./site/:/s:z,ro", "./conf/a.conf:/etc/a:ro", "./run.sh:/run.sh:ro", /etc/localtime:/etc/localtime, /anonymous]}
  b: {image: a, volumes: ["db_data:/d", "~/new:/n", "/opt/new:/o"]}
  c: {image: a, volumes_from: ["b:ro"]}
volumes: {db_data: {x-godwit: {size: 1g, copies: 2}}, unused: {driver: nfs}}`,
      { files },
    );
    expect(read.mistakes).toEqual([]);
    expect(read.volumes).toMatchObject([
      { name: "db-data", sizeBytes: 2 ** 30, copies: 2 },
      { name: "site", fillFrom: "/srv/My_Shop/site" },
      ...["a-anonymous", "home-new", "opt-new"].map((name) => ({ name, fillFrom: undefined })),
    ]);
    expect(read.configs.map(({ name, value }) => `${name}=${String(value)}`)).toEqual([
      "conf-a.conf=a",
      "run.sh=#!/bin/sh",
      "etc-localtime=TZif",
    ]);
    expect(read.containers).toMatchObject({
      a: {
        volumes: [{ shared: true }, { path: "/s", readOnly: true }, {}],
        secrets: [{ path: "/etc/a", mode: 0o644, readOnly: true }, { mode: 0o755 }, {}],
      },
      c: {
        volumes: ["db-data", "home-new", "opt-new"].map((name) => ({ name, shared: true, readOnly: true })),
      },
    });
  });

  test("a large file is mounted from a volume, and a subpath is kept", () => {
    const read = project(
      `services: {a: {image: a, volumes: ["./logs/a.log:/in", {type: volume, source: v, target: /v, volume: {subpath: ./b/c/}}]}}
volumes: {v: {}}`,
      { files: { "logs/a.log": Buffer.alloc(256 * 1024 + 1) } },
    );
    expect(read).toMatchObject({
      mistakes: [],
      configs: [],
      said: [expect.stringContaining("each apply brings")],
      volumes: [{ name: "logs-a-log", fillFrom: "/srv/My_Shop/logs/a.log" }, { name: "v" }],
      containers: {
        a: { volumes: [{ name: "logs-a-log", path: "/in", subpath: "a.log" }, { subpath: "b/c" }] },
      },
    });
  });

  test("a long path keeps its last words, and a digest that tells it from others", () => {
    const { volumes } = web(
      "volumes: [./one/application/data/wireguard/config:/a, ./two/application/data/wireguard/config:/b]",
    );
    expect(volumes.map(({ name }) => name)).toEqual(
      Array(2).fill(expect.stringMatching(/^data-wireguard-config-[0-9a-f]{6}$/)),
    );
  });

  test("what exists outside the folder is copied only with a waiver", () => {
    const files = { "/mnt/photos/a": "" };
    expect(web("volumes: [/mnt/photos:/p]", { files }).mistakes).toEqual([
      expect.stringContaining("outside the application's folder"),
    ]);
    expect(web("volumes: [/mnt/photos:/p]", { files, waived: ["volumes"] }).volumes).toMatchObject([
      { fillFrom: "/mnt/photos" },
    ]);
  });

  test.each([
    ["./db", false],
    ["/srv/My_Shop/db", false],
    ["../db", true],
    ["/srv/db", true],
    ["~/db", true],
    ["${DIR}/db", true],
  ])("a missing %s is refused as a new volume: %s", (source, isRefused) => {
    const refuses = (...waived: string[]): boolean =>
      web(`volumes: ["${source}:/d"]`, { waived }).volumes[0]?.refusal !== undefined;
    expect([refuses(), refuses("volumes"), refuses("missing-folders")]).toEqual([
      isRefused,
      isRefused,
      false,
    ]);
  });

  test("configs and secrets are where Compose puts them", () => {
    const read = project(
      `services: {a: {image: a, configs: [c], secrets: [f, e, {source: x, target: key, uid: "7", mode: 0440}]}}
configs: {c: {content: "$P"}}
secrets: {f: {file: f.txt}, e: {environment: P}, x: {external: true, name: tls}}`,
      { files: { "f.txt": "pear\n", ".env": "P=apple" } },
    );
    expect([...read.configs, ...read.secrets].map(({ name, value }) => `${name}=${String(value)}`)).toEqual([
      "c=apple",
      "f=pear\n",
      "e=apple",
      "tls=external",
    ]);
    expect(read.containers["a"]?.secrets).toMatchObject([
      { name: "f", path: "" },
      { name: "e" },
      { name: "tls", path: "/run/secrets/key", uid: 7, mode: 0o440 },
      { name: "c", config: true, path: "/c" },
    ]);
  });
});

test("a small file that one service may write is a volume for all", () => {
  const text = "services: {a: {image: a, volumes: ['./f:/f:ro']}, b: {image: a, volumes: [./f:/f]}}";
  expect(project(text, { files: { f: "" } })).toMatchObject({
    configs: [],
    volumes: [{ name: "f", follows: true }],
    containers: { a: { volumes: [{ subpath: "f", readOnly: true }] }, b: { volumes: [{ subpath: "f" }] } },
  });
});

describe("x-godwit of a service", () => {
  const keys = `environment: {A: "1.10", B: ""}, mem_limit: 1g, command: [a, "true"], ports: ["80:80"], healthcheck: {test: a b},
    volumes: [/d, "./f:/f:ro"], tmpfs: ["/t:mode=700"], restart: on-failure, hostname: h`;
  const specOf = (more: string) => web(keys + more, { files: { f: "" } }).services[0]?.spec;

  test("changes only what it names", () => {
    const plain = specOf("");
    expect(specOf(", x-godwit: {backupEvery: 1h, spread: [{over: zone}], container: {env: {C: 3}}}")).toEqual(
      {
        ...plain,
        spread: [{ label: "zone", maxSkew: 0 }],
        template: { ...plain?.template, backupEverySeconds: 3_600, env: { A: "1.10", B: "", C: "3" } },
      },
    );
  });

  test.each(["backupEvry: 1h", "sleepAfter: soon", "image: b"])("refuses %s, also with a waiver", (entry) => {
    const { mistakes } = web(`x-godwit: {${entry}}`, { waived: ["all"] });
    expect(mistakes).toEqual([expect.stringContaining(entry.split(":", 1).join())]);
  });
});
