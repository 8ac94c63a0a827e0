import { expect, test } from "vitest";

import { loadAssets } from "./assets.ts";

test("the page's modules import only what the server has", () => {
  const assets = loadAssets(false);
  const missing = [...assets]
    .filter(([path]) => path.startsWith("/app/"))
    .flatMap(([path, { plain }]) =>
      Array.from(plain.toString().matchAll(/^(?:import\b.*|\}) from "([^"]+)"/gm), ([, name = ""]) => ({
        path,
        name,
      })),
    )
    .filter(
      ({ name, path }) =>
        !assets.has(name.startsWith(".") ? new URL(name, `http://any${path}`).pathname : `/lib/${name}`),
    );
  expect(missing).toEqual([]);
});
