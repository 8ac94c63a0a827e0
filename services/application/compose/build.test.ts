import { expect, test } from "vitest";
import { project } from "./testing/project.ts";

const web = (keys: string): string => `services: {web: {${keys}}}`;

test("override files merge the short and the long form of a build, and both forms of its arguments", () => {
  const texts = [
    "build: ./web",
    "build: {args: [A=1, B=1, UNSET]}",
    "build: {args: {B: 2, C: null}, target: last}",
  ];
  const { mistakes, services } = project(texts.map(web), { environment: { C: "3" } });
  expect(mistakes).toEqual([]);
  expect(services[0]?.build).toEqual({
    context: "/srv/My_Shop/web",
    args: { A: "1", B: "2", C: "3" },
    target: "last",
    secrets: [],
  });
});

test("no_cache_filter is accepted with a remark, and umask only with the value that containers have", () => {
  const { mistakes, said } = project(web("build: {no_cache_filter: [last]}, umask: 0022"));
  expect([mistakes, said]).toEqual([[], [expect.stringContaining("--no-cache")]]);
  expect(project(web("build: ., umask: 0077")).mistakes).toEqual([
    expect.stringContaining("begins with 022"),
  ]);
});

test.each(["'https://example.org/a.git'", "{ssh: [default]}", "{secrets: [absent]}", "{contxt: a}", "[a]"])(
  "the build %s stops only a service that has no image",
  (build) => {
    expect(project(web(`build: ${build}`)).mistakes).toHaveLength(1);
    const { mistakes, said, services } = project(web(`image: a, build: ${build}`));
    expect([mistakes, services[0]?.build]).toEqual([[], undefined]);
    expect(said.join()).toContain("a is not built");
  },
);
