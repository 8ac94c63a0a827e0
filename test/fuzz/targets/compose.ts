/** Fuzzes compose files, and the files of variables beside them. */

import { project } from "../../../services/application/compose/testing/project.ts";
import { applicationText } from "../../../services/application/compose/write.ts";
import { holds, type Target } from "../target.ts";

/** An input is a compose file, its .env, and a file that it may extend or include, with a NUL between them. */
const BETWEEN = "\0";

const COMPOSE = `name: Shop
include: [other.yaml]
x-base: &base {restart: "on-failure:3", init: true, mem_limit: 1g, env_file: [.env, {path: .env, format: raw}]}
services:
  web_app:
    <<: *base
    extends: {file: other.yaml, service: db}
    image: "shop:\${TAG:-\${NONE-1}}"
    command: serve --greeting "hello world" ''
    environment: [A=$$5, TAG]
    ports: ["127.0.0.1:8080:80", 9000, {target: 53, published: 53-54, protocol: udp}]
    volumes: [./site:/site:ro, ./.env:/env, data:/data, /tmp, {type: tmpfs, target: /run/a}]
    depends_on: {migrate: {condition: service_completed_successfully}}
    links: ["db:database"]
    networks: {default: {aliases: [www.local]}, back: {ipv4_address: 10.1.0.5}}
    secrets: [{source: key, target: k, mode: 0440}]
    healthcheck: !override {test: curl -f localhost, interval: 1m30s}
    ulimits: {nproc: {soft: 1, hard: 2}}
    deploy: {replicas: 2, update_config: {order: start-first}, placement: {constraints: [node.labels.a==b]}}
  migrate: {image: shop, volumes_from: [db], configs: [conf], user: !reset null}
volumes: {data: {x-godwit: {size: 1g}}}
networks: {back: {internal: true, ipam: {config: [{subnet: 10.1.0.0/24}]}}}
secrets: {key: {environment: TAG}}
configs: {conf: {content: $TAG}}
`;
const VARIABLES = `# a comment\nexport TAG = 1 # why\nA='$TAG \\''\nB="\${TAG:+a\\n\nb}"\nC\n`;
const OTHER = "services: {db: {image: postgres, volumes: [/var/lib/data]}}";

export const target: Target = {
  check: (input) => {
    const [text = "", variables = "", other = ""] = input.toString("utf8").split(BETWEEN);
    const files = { ".env": variables, "other.yaml": other };
    const read = project(text, { files, waived: ["all"] });
    for (const finding of [...read.mistakes, ...read.said])
      holds(/^[^:]+:[1-9]\d*: /.test(finding), "a finding has a line");
    if (read.mistakes.length > 0) return;
    const names = [...read.services, ...read.jobs].map(({ spec }) => spec.name);
    holds(
      names.length > 0 && new Set(names).size === names.length,
      "services and jobs have names of their own",
    );
    holds(applicationText(read).startsWith("application: "), "the result can be written");
  },
  seeds: () =>
    [
      [COMPOSE, VARIABLES, OTHER],
      ["services:\n  web:\n    image: nginx\n    env_file: .env\n", VARIABLES],
    ].map((parts) => Buffer.from(parts.join(BETWEEN))),
};
