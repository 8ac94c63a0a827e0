/**
 * Checks that every command line in the manual can be parsed, that every link in it leads somewhere, and that its
 * generated pages are current and its main paths tested.
 */

import { existsSync, globSync, readFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { type Command, CommanderError } from "commander";
import { describe, expect, test } from "vitest";
import { HELP_NOTES } from "../../services/cli/help-notes.ts";
import { makeProgram } from "../../services/cli/program.ts";
import { REFERENCE } from "../reference/pages.ts";
import { mainPaths } from "./main-path.ts";

const repo = join(import.meta.dirname, "../..");
const pages = [
  "README.md",
  ...globSync("docs/*.md", { cwd: repo }),
  ...globSync("test/*/README.md", { cwd: repo }),
];
const textOf = (page: string): string => readFileSync(join(repo, page), "utf8");

const FENCED = /^```\w*\n(.*?)^```/gms;
interface Mention {
  readonly command: string;
  /**
   * False for a command that is mentioned in a sentence, where `godwit run` may stand for the command in
   * general.
   */
  readonly isComplete: boolean;
}

/**
 * Returns command lines in code blocks, without the explanation after several spaces, and those in sentences.
 */
const commandsIn = (text: string): Mention[] => {
  const blocks = [...text.matchAll(FENCED)].flatMap(([, block = ""]) => {
    const lines = block.replace(/\s*\\\n\s*/g, " ").split("\n");
    // In a block with prompts, the other lines are output.
    return block.startsWith("$ ") ? lines.filter((line) => line.startsWith("$ ")) : lines;
  });
  const inline = [...text.replace(FENCED, "").matchAll(/`([^`]+)`/g)].map(([, code = ""]) => code);
  const find = (lines: readonly string[], isComplete: boolean): Mention[] =>
    lines.flatMap((line) => {
      const command = /^(?:\$ )?godwit (?!-)(.*?)(?: {2,}.*)?$/.exec(line.replace(/\s*\n\s*/g, " "))?.[1];
      return command === undefined ? [] : [{ command, isComplete }];
    });
  return [...find(blocks, true), ...find(inline, false)];
};

/** Splits a command like a shell, as far as the manual needs it. `off|auto` stands for its first word. */
const wordsOf = (command: string): string[] =>
  (command.match(/"[^"]*"|'[^']*'|\S+/g) ?? [])
    .filter((word) => word !== "…" && !word.startsWith(">"))
    .map((word) => (/^["']/.test(word) ? word.slice(1, -1) : (word.split("|")[0] ?? "")));

const doNothing = (command: Command): void => {
  if (command.commands.length === 0) command.action(() => undefined);
  command.commands.forEach(doNothing);
};

/** Returns the anchors that GitHub makes from headings. */
const anchorsOf = (text: string): Set<string> =>
  new Set(
    [...text.replace(FENCED, "").matchAll(/^#+ (.+)$/gm)].map(([, heading = ""]) =>
      heading
        .toLowerCase()
        .replace(/[^\p{L}\p{N} _-]/gu, "")
        .replaceAll(" ", "-"),
    ),
  );

describe.each(pages)("%s", (page) => {
  test("its commands can be parsed", async () => {
    const wrong: string[] = [];
    for (const { command, isComplete } of commandsIn(textOf(page))) {
      const program = makeProgram();
      doNothing(program);
      await program.parseAsync(wordsOf(command), { from: "user" }).catch((error: unknown) => {
        const cause = error instanceof Error ? error.cause : undefined;
        if (!isComplete && cause instanceof CommanderError && cause.code === "commander.missingArgument")
          return;
        wrong.push(`godwit ${command}: ${error instanceof Error ? error.message : String(error)}`);
      });
    }
    expect(wrong).toEqual([]);
  });
});

describe.each([...pages, ...REFERENCE.map(({ path }) => path)])("%s", (page) => {
  test("its links lead somewhere", () => {
    const links = [...textOf(page).matchAll(/\]\(([^)\s]+)\)/g)].map(([, link = ""]) => link);
    const broken = links.filter((link) => {
      if (/^https?:/.test(link)) return false;
      const [path = "", anchor] = link.split("#");
      const file = path === "" ? page : join(dirname(page), path);
      if (!existsSync(join(repo, file))) return true;
      return anchor !== undefined && !anchorsOf(textOf(file)).has(anchor);
    });
    expect(broken).toEqual([]);
  });
});

test.for(REFERENCE)("$path is current", async ({ generate, path }) => {
  expect(textOf(path), `${path} is stale; run 'npm run docs'`).toBe(await generate());
});

test("each command that has notes exists, and its help shows them", () => {
  const sections = textOf("docs/reference/commands.md").split(/^#+ godwit /m);
  const noted = sections.filter((one) => one.includes("\nNotes:\n")).map((one) => one.split("\n", 1)[0]);
  expect(new Set(noted)).toEqual(new Set(Object.keys(HELP_NOTES)));
});

/** Pages whose main path is not in `npm test`. */
const TESTED_ELSEWHERE = [
  // They describe no feature.
  ...["contributing", "criu", "internals", "performance", "testing", "troubleshooting"],
  // They need whole machines with systemd: see test/rack and test/vm.
  ...["disasters", "install", "install-by-hand", "upgrades"],
  // It needs a provider and no container: see services/api/access/logins.integration.test.ts.
  "logins",
];

test("each page of the manual has a test of its main path", () => {
  const all = globSync("docs/*.md", { cwd: repo }).map((page) => basename(page, ".md"));
  expect(new Set([...mainPaths().values(), TESTED_ELSEWHERE].flat())).toEqual(new Set(all));
});

test("each script of npm, benchmark and long run that the manual names exists", () => {
  const { scripts } = JSON.parse(textOf("package.json")) as { scripts: Record<string, string> };
  const known = Object.entries(scripts).flatMap(([script, command]) => {
    const list = /by-name.sh (\S+)/.exec(command)?.[1];
    const names = list === undefined ? [] : ["all", ...(textOf(list).match(/^[a-z]\S*/gm) ?? [])];
    return [script, ...names.map((name) => `${script} -- ${name}`)];
  });
  const NAMED = /(?<=npm run )((bench|test:long) -- [a-z][\w-]*|\w+(:[\w-]+)*)/g;
  expect(
    pages.flatMap((page) => textOf(page).match(NAMED) ?? []).filter((one) => !known.includes(one)),
  ).toEqual([]);
});
