import { describe, expect, it } from "vitest";
import { makeProgram } from "../program.ts";
import { parseEnvFile } from "./env-file.ts";
import { generatedName, readOrder, settleOrder } from "./run-order.ts";

const options = makeProgram().commands.find((command) => command.name() === "run")?.options ?? [];

function orderOf(line: string, images = ""): string {
  const args = line.split(" ");
  const reading = readOrder(args, options);
  if (reading.order !== "unsure") return reading.order;
  return settleOrder(reading, args.slice(reading.firstOperand), (name) => images.split(" ").includes(name));
}

describe("the order of run's arguments", () => {
  it.each([
    ["web nginx", ""],
    ["web", "web"],
    ["redis redis", "redis"],
    ["redis redis:7", "redis"],
    ["debian bash", "debian bash"],
    ["job debian echo hi", "debian"],
    ["-e A=1 web nginx --memory 1g -P", ""],
    ["web --memory 1g nginx", ""],
    ["--detach web nginx", "web"],
    ["-d web nginx", "nginx"],
    ["web nginx -- nginx -g x", ""],
    ["web nginx --memroy 1g", ""],
    ["web nginx -h", ""],
    ["--rm once once -- sh -c x", "once"],
    ["--rm job debian", "debian"],
    ["-- web nginx -x", ""],
  ])("'%s' with the images '%s' is Godwit's", (line, images) => expect(orderOf(line, images)).toBe("godwit"));

  it.each([
    ["--name web -p 80:80 nginx", ""],
    ["--name=web nginx nginx", "nginx"],
    ["-d redis", ""],
    ["-dp80:80 nginx", ""],
    ["-dp 80:80 nginx", ""],
    ["--rm -it debian bash", ""],
    ["--rm -it python python", "python"],
    ["--rm node -v", ""],
    ["debian:13 ls -d /", ""],
    ["debian bash", ""],
    ["debian echo hi", ""],
    ["-d redis redis-server", "redis"],
    ["debian sh -c x", "debian"],
    ["-d redis redis-server --appendonly yes", "redis"],
    ["-d redis --port 7000", "redis"],
    ["--rm debian -- ls", ""],
  ])("'%s' with the images '%s' is Docker's", (line, images) => expect(orderOf(line, images)).toBe("docker"));

  it("makes up a valid name for any image", () => {
    expect(generatedName("localhost:5000/a/My_App.x:1@sha256:ab", "0f")).toBe("my-app-x-0f");
  });
});

describe("a file of --env-file", () => {
  it("keeps quotes, spaces and number signs, and takes a bare name from the environment", () => {
    const text = '# note\r\n\r\n  A="a b" # c \r\nB=\nHERE\nABSENT\nC=$A=1\n';
    expect(parseEnvFile(text, "f", { HERE: "h" })).toEqual({ A: '"a b" # c ', B: "", HERE: "h", C: "$A=1" });
  });

  it.each(["export A=secret", "A =secret", "=secret"])("refuses %j without showing it", (line) => {
    expect(() => parseEnvFile(`B=1\n${line}`, "f", {})).toThrow(/^f:2: invalid variable(?!.*secret)/);
  });
});
