import { mkdtempDisposableSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";

import { expect } from "vitest";

import { INGRESS_NAME } from "../../proto/contract/ingress.ts";
import { longTest } from "../ci/test-if.ts";
import { TestCluster } from "./cluster.ts";
import { imagePath } from "./image-path.ts";

const COMPOSE = `name: app
x-godwit: {traefikLabels: true}
services:
  web:
    image: python
    command: [sh, -c, "python3 -m http.server 8001 & exec python3 -m http.server 8000"]
    init: true
    networks: [back]
    labels:
      traefik.http.routers.web.rule: Host(\`web.test\`)
      traefik.http.services.web.loadbalancer.server.port: PORT
networks: {back: {internal: true}}
`;

longTest("labels let the proxy reach one port of an isolated service in a private network", async () => {
  using folder = mkdtempDisposableSync(`${tmpdir()}/godwit-labels-`);
  await using cluster = await TestCluster.start(1, { images: { python: imagePath("python") } });
  function apply(port: number): Promise<string> {
    writeFileSync(`${folder.path}/compose.yaml`, COMPOSE.replace("PORT", `${port}`));
    return cluster.must("apply", "-f", `${folder.path}/compose.yaml`);
  }
  await cluster.must(
    "project",
    "set",
    "app",
    "--isolated",
    "--container-disk=128m",
    "--container-memory=128m",
  );
  expect(await apply(8_000)).not.toContain("https://");
  const { id } = await cluster.container("web-1.app");
  const { address } = await cluster.json<{ address: string }>("service", "inspect", "web.app");
  await cluster.must("ingress", "on");
  const probe = `for p in 8000 8001; do if busybox timeout 2 busybox wget -qO /dev/null http://${address}:$p; then echo $p; fi; done`;
  const reached = () => expect.poll(() => cluster.sh(INGRESS_NAME, probe), { timeout: 20_000 });
  for (const port of [8_000, 8_001]) {
    expect(await apply(port)).toContain("web.app: https://web.test");
    await reached().toBe(`${port}\n`);
  }
  await cluster.must("project", "set", "app", "--domain=example.org");
  await reached().toBe("");
  expect(await cluster.container("web-1.app")).toMatchObject({ id, restarts: 0 });
});
