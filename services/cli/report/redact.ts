/** Takes secrets out of what goes into a report: by the name of a field, and by the form of a text. Pure. */

import { orUndefined } from "../../../shared/or-undefined.ts";

const HIDDEN = "(hidden)";

const CREDENTIAL = /(secret|password|token|seed|.key)$/i;
const PRIVATE_FIELDS = new Set([
  // These hold commands and variables. The audit trail's `about` has the command of an exec.
  ...["command", "cmd", "spawnargs", "on", "off", "about", "env"],
  ...["output", "healthOutput", "stdout", "stderr"],
  // Traefik's labels hold passwords, and the path of a hook's URL is often its only credential.
  ...["labels", "url", "webParameters"],
]);

/** The first group of each pattern stays, and the rest of the match is hidden. */
const PRIVATE_TEXTS = [
  // After these words, messages quote a health check's output, a hook, a power command, or a container's command.
  /(exit code -?\d+: | answers \d{3}: |Command failed: |the command "\w+" ended with [\w ]+ (?=\()|\bexec: ).*/gs,
  // These match the user and password of an address, with a scheme and without one, and a query.
  /(:\/\/)(?:(?!:\/\/)\S)*(?=@)/g,
  /((?:^|[\s,])[\w.-]+:)(?!\/\/)[^\s,]+(?=@(?!sha256:))/g,
  /(\?)[\w.%-]+=\S*/g,
  // These match tokens, tickets and invitations.
  /\b((?:godwit|ticket)_[\w.-]+_|[0-9a-f]{64}\/)[0-9a-f]{32,}/g,
  /(Bearer |(?:password|secret|token)=)\S+/gi,
  // These match ID tokens, the seeds of NATS, private keys, and single lines of those.
  /()(?:\beyJ[\w-]+\.[\w.-]+|\bS[A-Z2-7]{57}\b|-----BEGIN [A-Z ]*PRIVATE KEY.*)/gs,
  /(^|\]: )(?![0-9a-f]+$)[A-Za-z0-9+/]{64}$/g,
];

export const redactText = (text: string): string =>
  PRIVATE_TEXTS.reduce((rest, pattern) => rest.replace(pattern, `$1${HIDDEN}`), text);

/** Returns a copy of a message or of parsed JSON. The names within a private field stay. */
export function redact(value: unknown, isPrivate = false): unknown {
  if (value === undefined || value === null || value === "" || typeof value === "boolean") return value;
  if (value instanceof Uint8Array) return HIDDEN;
  if (Array.isArray(value)) return isPrivate && value.length > 0 ? [HIDDEN] : value.map((one) => redact(one));
  if (typeof value === "object")
    return Object.fromEntries(
      Object.entries(value).map(([name, one]) => [
        name,
        name === "$case" ? one : redact(one, isPrivate || PRIVATE_FIELDS.has(name) || CREDENTIAL.test(name)),
      ]),
    );
  if (isPrivate) return HIDDEN;
  return typeof value === "string" ? redactText(value) : value;
}

/** Returns undefined for invalid JSON. The parser's error is dropped, because it quotes the text. */
export function redactJson(text: string, indent = 0): string | undefined {
  return orUndefined(() => JSON.stringify(redact(JSON.parse(text)), undefined, indent));
}

/** A line is plain text, or ends with JSON. A fragment of JSON is left out, because its fields cannot be told apart. */
export function redactLogLine(line: string): string {
  if (!/"(:["{[\d]|,"|\}$)/.test(line)) return redactText(line);
  const at = Math.max(0, line.indexOf('{"'));
  const json = redactJson(line.slice(at));
  return json === undefined ? "(an incomplete line is left out)" : redactText(line.slice(0, at)) + json;
}
