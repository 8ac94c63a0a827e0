/** What a container runs: its image, and what replaces the image's defaults. */

import { formatFineBytes } from "../../../shared/text/quantity.ts";
import { isImageName } from "../../contract/image-name.ts";
import { LONGEST_LIST, MAX_ARGUMENT_BYTES } from "../../contract/limits.ts";
import { flag, listFlag } from "../flag.ts";
import { assignments, plainText, toggle, UNWRITTEN } from "../forms.ts";
import { checkCount, invalid, quoted } from "../invalid.ts";
import { key } from "../key.ts";
import { addVariable } from "../parse/assignment.ts";
import { unlessNone } from "../plain.ts";
import { AT_RESTART, FIXED, HIDDEN, type Settings } from "../setting.ts";

const noNul = (text: string, what: string): void => {
  if (text.includes("\0")) throw invalid(`${what} contains a NUL character`);
};

/** Checks one argument or variable: the kernel limits the length of each. */
export const checkString = (text: string, what: string): void => {
  noNul(text, what);
  const bytes = Buffer.byteLength(text) + 1;
  if (bytes > MAX_ARGUMENT_BYTES)
    throw invalid(
      `${what} takes ${formatFineBytes(bytes)}, but the kernel allows at most ${formatFineBytes(MAX_ARGUMENT_BYTES)}: pass the data in a file`,
    );
};

/** The scheduler applies such a setting when it creates the container and then clears it, so it never reaches the log. */
const CLEARED = { change: FIXED, json: HIDDEN } as const;

export const PROGRAM = {
  image: {
    // Like the command, it is an argument of `run`.
    flag: undefined,
    key: key<string>("image", (map, name) => map.text(name, "the name of an image"), String),
    meaning: "the image that they are made from (required)",
    change: FIXED,
    check: (image) => {
      if (image === "") throw invalid("no image given");
      if (!isImageName(image)) throw invalid(`${quoted(image)} is not a valid image name`);
    },
    rows: (image, { imageDigest }) => ({ Image: `${image} (${imageDigest})` }),
  },
  imageDigest: { ...UNWRITTEN, change: FIXED },
  command: {
    flag: undefined,
    key: key<string[]>("command", (map, name) => map.texts(name), unlessNone),
    meaning: "the command and its arguments (default: the image's)",
    change: AT_RESTART,
    check: (words) => {
      if (words.length > LONGEST_LIST) throw invalid(`the command has more than ${LONGEST_LIST} arguments`);
      for (const word of words) checkString(word, "an argument of the command");
    },
    rows: (words) => ({ Command: words.length === 0 ? "the image's own" : words.join(" ") }),
  },
  keepEntrypoint: {
    ...toggle(
      "--args",
      "pass the words after -- to the image's entrypoint instead of replacing it",
      "keepEntrypoint",
    ),
    meaning: "pass `command` to the image's entrypoint instead of replacing it",
    ...CLEARED,
  },
  noHealthcheck: {
    ...toggle("--no-healthcheck", "do not run the image's health check", "noHealthcheck"),
    ...CLEARED,
  },
  publishExposed: {
    ...toggle("-P, --publish-all", "publish each port that the image exposes, under its own number"),
    ...CLEARED,
  },
  env: {
    ...assignments(
      "env",
      "variable",
      flag(
        "-e, --env <name=value>",
        "set an environment variable; a name alone passes on its value from here; can be repeated",
        (text, before = {}, variables) => addVariable(text, before, variables),
      ),
      listFlag("--unset-env <name>", "remove an environment variable", String),
    ),
    meaning: "environment variables",
    change: AT_RESTART,
    check: (variables) => {
      const env = Object.entries(variables);
      checkCount("environment variables", env.length, LONGEST_LIST);
      for (const [key, value] of env) {
        if (key === "" || key === "__proto__" || /[=\0]/.test(key))
          throw invalid(`${quoted(key)} is not a valid name for an environment variable`);
        checkString(`${key}=${value}`, `the environment variable ${quoted(key)}`);
      }
    },
  },
  workingDir: {
    ...plainText("-w, --workdir <path>", "replace the image's working directory", "a path"),
    change: AT_RESTART,
    check: (path) => {
      noNul(path, "the working directory");
      if (path !== "" && !path.startsWith("/"))
        throw invalid(`the working directory ${quoted(path)} is not an absolute path`);
    },
  },
  user: {
    ...plainText("-u, --user <user[:group]>", "replace the image's user", "a user, or user:group"),
    change: AT_RESTART,
    check: (user) => noNul(user, "the user"),
  },
} satisfies Partial<Settings>;
