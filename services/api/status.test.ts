import { status } from "@grpc/grpc-js";
import { expect, test } from "vitest";
import { ERROR_CODES, GodwitError } from "../../shared/error.ts";
import { oneLine, statusOf } from "./status.ts";

test("every error code has its own gRPC status", () => {
  const seen = ERROR_CODES.map((code) => statusOf(new GodwitError(code, "m")).code);
  expect(new Set(seen).size).toBe(ERROR_CODES.length);
  expect(seen).not.toContain(status.OK);
  expect(statusOf(new GodwitError("refused", "no room")).code).toBe(status.FAILED_PRECONDITION);
});

test("a message becomes one line of limited length", () => {
  expect(oneLine("a\n  b\r\nc ")).toBe("a b c");
  expect(oneLine("x".repeat(10_000)).length).toBeLessThan(3_000);
});

test("a long message in any script fits into a gRPC status, and half a character is replaced", () => {
  for (const message of ["日".repeat(3_000), `a${"😀".repeat(3_000)}`, "ÿ".repeat(3_000)]) {
    const line = oneLine(message);
    expect(encodeURI(line).length).toBeLessThan(8_000);
    expect(line.length).toBeGreaterThan(500);
    expect(line.endsWith("…")).toBe(true);
  }
  expect(oneLine("half\ud83d")).toBe("half\ufffd");
});
