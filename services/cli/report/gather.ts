/** Makes the text of a report from its sections, within limits of time and size. */

import { withDeadline } from "../../../shared/async/deadline.ts";
import { cut } from "../../api/audit/about.ts";
import { ending } from "../failure.ts";
import { oneLine } from "../../local/say.ts";
import { redactText } from "./redact.ts";
import { lastAddress } from "../../local/connect.ts";

/** Each title has a function that returns the section's lines, without secrets. */
export type Sections = Record<string, (signal: AbortSignal) => Promise<string[]> | string[]>;

const SECTION_BYTES = 2 ** 20;

/** Reads all sections at once. One that fails or is late becomes a gap, which the report names at its top. */
export async function gather(
  sections: Sections,
  limitMs = 60_000,
): Promise<{ text: string; gaps: string[] }> {
  const over = new AbortController();
  const results = await Promise.all(
    Object.entries(sections).map(async ([title, read]) => {
      try {
        const lines = await withDeadline(Promise.try(read, over.signal), limitMs);
        if (lines === undefined) return { title, lack: `no answer within ${limitMs / 1_000} s` };
        const whole = lines.map(oneLine).join("\n") || "(none)";
        const body = cut(whole, SECTION_BYTES);
        return { title, body, lack: body === whole ? "" : "all after the first MiB" };
      } catch (error) {
        return { title, lack: oneLine(redactText(ending(error, lastAddress.value).line)) };
      }
    }),
  );
  over.abort();
  const gaps = [...Map.groupBy(results, ({ lack }) => lack)]
    .filter(([lack]) => lack !== "")
    .map(([lack, some]) => `${some.map(({ title }) => title).join(", ")}: ${lack}`);
  const parts = [{ title: "not gathered", body: gaps.join("\n") || "(none)" }, ...results].flatMap(
    ({ body, title }) => (body === undefined ? [] : `## ${title}\n${body}\n`),
  );
  return { text: parts.join("\n"), gaps };
}
