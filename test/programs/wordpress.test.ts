/** Takes WordPress through the days of a compose file, with images of Docker Hub's shape: `npm run test:long -- programs`. */

import { mkdir, mkdtempDisposable, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";

import { expect, test } from "vitest";

import { type ContainerRow, TestCluster, until } from "../e2e/cluster.ts";
import { type Registry, startRegistry } from "./registry.ts";

const MARIADB = `#!/bin/sh -e
chown mysql:mysql /var/lib/mysql
[ -d /var/lib/mysql/mysql ] || mariadb-install-db --force --user=mysql --datadir=/var/lib/mysql --skip-test-db
echo "create database if not exists blog; grant all on blog.* to blog identified by '$MARIADB_PASSWORD';" | sed 's/; /;\\n/' >/tmp/first.sql
exec mariadbd --user=mysql --datadir=/var/lib/mysql --bind-address=0.0.0.0 --skip-name-resolve --init-file=/tmp/first.sql`;

const WORDPRESS = `#!/bin/sh -e
[ -e index.php ] || { cp -a /usr/src/wordpress/. .; cp /usr/bin/wp-config.php .; chown -R www-data:www-data .; }
exec su -p www-data -c 'exec php -S 0.0.0.0:80'`;

const SETTINGS = `<?php
define('DB_HOST', getenv('WORDPRESS_DB_HOST')); define('DB_PASSWORD', getenv('WORDPRESS_DB_PASSWORD'));
define('DB_NAME', 'blog'); define('DB_USER', 'blog'); define('WP_DEFAULT_THEME', 'own');
define('WP_HOME', 'http://127.0.0.1'); define('WP_SITEURL', WP_HOME);
define('DISABLE_WP_CRON', true); define('WP_HTTP_BLOCK_EXTERNAL', true);
$table_prefix = 'wp_';
require_once ABSPATH . 'wp-settings.php';`;

const INSTALL = `define('WP_INSTALLING', true); function wp_mail() {} require 'wp-load.php'; require 'wp-admin/includes/upgrade.php';
wp_install('Blog', 'admin', 'admin@example.org', false); wp_delete_post(1, true);`;
const POST = `require 'wp-load.php'; $upload = wp_upload_bits("$argv[1].txt", null, "of $argv[1]");
wp_insert_post(['post_title' => $argv[1], 'post_content' => $upload['file'], 'post_status' => 'publish']);`;
const theme = (
  look: string,
): string => `${look}<?php foreach (get_posts('numberposts=-1&orderby=ID&order=ASC') as $post)
  echo ", $post->post_title ", file_get_contents($post->post_content);`;

async function pushImages(registry: Registry): Promise<string[]> {
  const database = { Entrypoint: ["entrypoint"], Volumes: { "/var/lib/mysql": {} } };
  const site = (version: string): Promise<string> =>
    registry.push(
      `wordpress:${version}`,
      "wordpress",
      {
        ...{ Entrypoint: ["entrypoint"], Env: ["PHPRC=/etc"], StopSignal: "SIGINT" },
        ...{ WorkingDir: "/var/www/html", Volumes: { "/var/www/html": {} } },
      },
      { entrypoint: `${WORDPRESS} # ${version}`, "wp-config.php": SETTINGS },
    );
  return [
    await registry.push("mariadb:10", "mariadb", database, { entrypoint: MARIADB }),
    await site("1"),
    await site("2"),
  ];
}

/** It names no volume, so all data is in the VOLUMEs of the images. */
const composeFile = (
  registry: string,
  { db, version, web }: Record<"db" | "version" | "web", string>,
): string => `
name: blog
services:
  ${db}:
    image: ${registry}/mariadb:10
    restart: always
    environment: {MARIADB_PASSWORD: secret}
  ${web}:
    image: ${registry}/wordpress:${version}
    restart: always
    depends_on: [${db}]
    ports: ["8080:80"]
    environment: {WORDPRESS_DB_HOST: ${db}, WORDPRESS_DB_PASSWORD: secret}
    volumes: ["./theme:/var/www/html/wp-content/themes/own"]
`;

test("WordPress keeps every post and upload", { timeout: 1_200_000 }, async () => {
  await using registry = await startRegistry();
  await using work = await mkdtempDisposable(`${tmpdir()}/godwit-wordpress-`);
  await using cluster = await TestCluster.start(3, { images: {} });
  for (const reference of await pushImages(registry))
    await cluster.must("image", "pull", "--insecure", reference);
  await cluster.must("protect", "--copies", "2");
  await mkdir(`${work.path}/theme`);
  await writeFile(`${work.path}/theme/style.css`, "/* Theme Name: Own */");

  const now = { db: "db", web: "web", version: "1", look: "light" };
  const apply = async (changes: Partial<typeof now> = {}): Promise<void> => {
    await writeFile(`${work.path}/compose.yaml`, composeFile(registry.address, Object.assign(now, changes)));
    await writeFile(`${work.path}/theme/index.php`, theme(now.look));
    await cluster.must("apply", work.path);
  };
  const inside = (...command: string[]): Promise<string> =>
    cluster.must("exec", "-u", "www-data", `${now.web}.blog`, "--", ...command);
  const nodeOf = async (service: string): Promise<string> =>
    (await cluster.json<ContainerRow>("inspect", `${service}-1.blog`)).node;
  const lose = async (service: string): Promise<void> => {
    const [node, writtenMs] = [await nodeOf(service), Date.now()];
    await until("the replicas to have the last post", async () => {
      const volumes = await cluster.json<{ replica: { copiedAt: string } | null }[]>("volume", "ls");
      return volumes.every(({ replica }) => Date.parse(replica?.copiedAt ?? "") > writtenMs);
    });
    await cluster.dev.setSilent(node, true);
    await until(`${service} to fail over`, async () => (await nodeOf(service)) !== node);
    await cluster.dev.setSilent(node, false);
    await until(`${node} to be back`, async () =>
      (await cluster.nodes()).every(({ state }) => state === "ready"),
    );
  };
  const drain = async (service: string): Promise<void> => {
    const node = await nodeOf(service);
    await cluster.must("node", "drain", node);
    await cluster.must("node", "uncordon", node);
  };

  await apply();
  await until("the database", () => inside("php", "-r", 'mysqli_connect("db", "blog", "secret"); echo 1;'));
  await inside("php", "-r", INSTALL);
  const steps: Record<string, () => Promise<unknown>> = {
    update: () => apply({ version: "2" }),
    restart: () =>
      Promise.all(["db.blog", "web.blog"].map((name) => cluster.must("service", "restart", name))),
    "rename-db": () => apply({ db: "sql" }),
    "rename-web": () => apply({ web: "site" }),
    theme: () => apply({ look: "dark" }),
    down: () => cluster.must("down", work.path).then(() => apply()),
    drain: () => drain("sql").then(() => drain("site")),
    "lost-db": () => lose("sql"),
    "lost-web": () => lose("site"),
  };
  let posts = "";
  for (const [name, step] of Object.entries(steps)) {
    await inside("php", "-r", POST, name);
    posts += `, ${name} of ${name}`;
    await step();
    expect(await until(`the page after "${name}"`, () => inside("wget", "-qO-", "http://127.0.0.1/"))).toBe(
      now.look + posts,
    );
  }
});
