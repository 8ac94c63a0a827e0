/** Makes what a hook receives. The headers are those of https://www.standardwebhooks.com. */

import { createHmac } from "node:crypto";

import { harmless, harmlessJson } from "../../../shared/text/harmless.ts";
import type { Event } from "../../../proto/gen/godwit/v1/api.ts";

/** Chats show `text` as Markdown. As code, nothing in it becomes a link or a mention, and Slack wants &, < and > escaped. */
function chatText({ by, kind, message, subject }: Event): string {
  const line = harmless(`${kind} ${subject}${message && `: ${message}`}${by ? ` (by ${by})` : ""}`);
  const plain = line.replace(/\s+/g, " ").replaceAll("`", "'");
  return `\`${plain.replaceAll("&", "&amp;").replaceAll("<", "&lt;").replaceAll(">", "&gt;")}\``;
}

export function hookBody(id: string, event: Event): string {
  const { atMs, by = null, kind, message, project = null, subject } = event;
  const at = new Date(atMs).toISOString();
  return harmlessJson(JSON.stringify({ id, at, kind, subject, message, project, by, text: chatText(event) }));
}

export function hookHeaders(key: Buffer, id: string, body: string, nowMs: number): Record<string, string> {
  const seconds = String(Math.floor(nowMs / 1_000));
  const signature = createHmac("sha256", key).update(`${id}.${seconds}.${body}`).digest("base64");
  return {
    "content-type": "application/json",
    "webhook-id": id,
    "webhook-timestamp": seconds,
    "webhook-signature": `v1,${signature}`,
  };
}
