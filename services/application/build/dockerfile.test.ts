import { expect, test } from "vitest";
import { Dockerfile } from "./dockerfile.ts";

const read = (text: string) => new Dockerfile(text, { args: { GIVEN: "g" } });

test.each([
  ["from --platform=$BUILDPLATFORM a as One\nFROM one", ["a"]],
  ['ARG A="x" GIVEN=no\nARG B=${A}y\nFROM $B/${GIVEN}:${C:-${A}}${C:+z}-$TARGETARCH', ["xy/g:x-amd64"]],
  ["FROM a${GIVEN}", ["a"]],
  [
    "ARG V=3.11.2\nARG MAJOR=${V%%.*}\nFROM a:${V%.*}-$MAJOR AS b\nFROM $TARGETSTAGE\nCOPY --from=b / /",
    ["default", "a:3.11-3"],
  ],
  ["FROM a\nENV B=c\nARG D=${B:?}\nONBUILD COPY --from=later / /", ["a"]],
  ["FROM a AS base\nONBUILD COPY --from=b / /\nFROM base", ["a", "b"]],
  ["ARG A=a\nFROM x\nARG A=b\nFROM $A", ["a"]],
  ["FROM a AS a\nFROM unused\nFROM scratch\nCOPY --from=0 / /", ["a"]],
  [
    "FROM \\\n# b\n\n  a\nCOPY --link \\\n --from=b / /\nRUN --mount=target=/m,from=c x --from=d",
    ["a", "b", "c"],
  ],
  ["# escape=`\nFROM `\n a\nRUN x \\\nCOPY --from=b / /", ["a", "b"]],
  [
    "FROM a\nRUN python <<-'END'\nfrom b import c\n\tEND\nRUN echo $((1 << 2))\nCOPY --from=d / /",
    ["a", "d"],
  ],
])("%j needs %j, and all of them can be renamed", (text, images) => {
  expect([...read(text).images]).toEqual(images);
  const renamed = read(text).rewritten((name) => `local/${name}`);
  expect([...read(renamed).images]).toEqual(images.map((name) => `local/${name}`));
  expect(renamed.split("\n")).toHaveLength(text.split("\n").length);
});

test.each([
  ["COPY --chown=1 a b*.json ./", ["a", "b*.json"]],
  ['ADD ["a b", "/c"]', ["a b"]],
  ["COPY $DIR/a /", ["."]],
  ["COPY src/**.js /", ["src/**"]],
  ["ONBUILD COPY a /", []],
  ["FROM a AS base\nONBUILD COPY a /\nFROM base", ["a"]],
  ["COPY --from=b a /", []],
  ["RUN --mount=type=cache,target=/c --mount=type=bind,src=a,target=/a --mount=target=/all x", ["a", "."]],
])("%j reads %j", (line, sources) => expect(read(`FROM a\n${line}`).sources).toEqual(sources));

test("another frontend may read the whole context", () => {
  expect(read("# syntax=docker/dockerfile:1\nFROM a").sources).toEqual([]);
  expect(read("# syntax=example.org/frontend\nFROM a").sources).toEqual(["."]);
});

test("a base's ONBUILD can need the context, further stages and other images", () => {
  const dockerfile = read("FROM b AS assets\nCOPY x /\nFROM a\nCOPY --from=c / /");
  dockerfile.inherit("c", ["COPY . /"]);
  dockerfile.inherit("a", ["RUN make", "COPY --from=assets / /", "COPY --from=d / /"]);
  expect(dockerfile).toMatchObject({ isReadByBase: false, sources: ["x"], inheritedImages: new Set(["d"]) });
  expect([...dockerfile.images]).toEqual(["a", "c", "b"]);
  dockerfile.inherit("b", ["RUN --mount=target=/in make"]);
  expect(dockerfile).toMatchObject({ isReadByBase: true, hasHiddenInputs: true });
});

test.each([
  ["RUN x", "no FROM"],
  ["\nFROM $UNSET", "line 2"],
  ["FROM --flag", "names no image"],
  ["ARG A\nFROM a:${A:?}", "line 2 of the Dockerfile: a:${A:?}: A is not set"],
])("%j is refused", (text, message) => expect(() => read(text)).toThrow(message));
