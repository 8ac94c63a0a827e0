import { describe, expect, it } from "vitest";
import { ContainerInfo } from "../../../proto/gen/godwit/v1/api.ts";
import { compileTemplate } from "../template/render.ts";
import { inspectFields, listFields } from "./fields.ts";
import { containerFilter } from "./filters.ts";

const web = ContainerInfo.fromPartial({
  ...{ id: "00aa", state: "running", node: "n1", address: "10.80.0.2/12", health: "healthy" },
  spec: {
    ...{ name: "web", image: "nginx:latest", env: { A: "1", B: "2" }, labels: { "a.b": "c", tier: "front" } },
    ports: [{ hostPort: 8080, containerPort: 80 }],
    volumes: [{ name: "data", path: "/data" }],
  },
});
const once = ContainerInfo.fromPartial({ id: "11bb", state: "exited", exitCode: 3, spec: { name: "once" } });

describe("--format", () => {
  it.each([
    ["{{.State.Status}} {{ .State.Running }} {{.State.ExitCode}}", "running true 0"],
    ["{{.State.Health.Status}}", "healthy"],
    ["{{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}", "10.80.0.2"],
    ['{{(index (index .NetworkSettings.Ports "80/tcp") 0).HostPort}}', "8080"],
    [
      "{{range $p, $c := .NetworkSettings.Ports}}{{$p}} -> {{(index $c 0).HostPort}}{{end}}",
      "80/tcp -> 8080",
    ],
    ['{{index .Config.Labels "a.b"}}|{{index .Config.Labels "x"}}|{{.Config.Labels.x}}', "c||<no value>"],
    ["{{json .Config.Labels}} {{.Config.Env | json}}", '{"a.b":"c","tier":"front"} ["A=1","B=2"]'],
    ["{{.Config.Env}} {{.Config.Labels}}", "[A=1 B=2] map[a.b:c tier:front]"],
    ["{{range .Config.Env}}{{println .}}{{end}}", "A=1\nB=2\n"],
    ['{{join .Config.Env "}}"}} {{len .Mounts}} {{upper .Name}}', "A=1}}B=2 1 WEB"],
    ['{{range .Mounts -}} {{printf "%-5s%q" .Name $.Name}} {{- end}}', 'data "web"'],
    [
      '{{if eq .Name "db"}}a{{else if .State.Paused}}b{{else}}c{{end}}{{with .Config}}{{.Image}}{{end}}',
      "cnginx:latest",
    ],
    ["{{.node}} {{.spec.limits.pids}}", "n1 0"],
  ])("fills in %s", (template, text) => expect(compileTemplate(template)(inspectFields(web))).toBe(text));

  it.each([
    ["{{.State.Pid}}", "there is no field Pid; use Status, Running"],
    ["{{.Name", "is not closed"],
    ["{{range .Mounts}}", "has no {{end}}"],
    ["{{end}}", "unexpected {{end}}"],
    ["{{}}", "a value is missing"],
    ["{{(.Name}}", "parenthesis is not closed"],
    ["{{title .Name}}", "there is no function title"],
    ["{{index .Mounts 4}}", "out of range"],
    ["{{$x}}", "there is no variable $x"],
    ["{{.constructor}}", "there is no field constructor"],
  ])("refuses %s", (template, why) =>
    expect(() => compileTemplate(template)(inspectFields(web))).toThrow(why),
  );

  it.each([
    ["loops in loops", `${"{{range $}}".repeat(4)}${"{{end}}".repeat(4)}`],
    ["a text that doubles in a pipe", `{{.Name${" | json".repeat(31)}}}`],
    ["a text that doubles in a block", `${"{{with print . .}}".repeat(31)}${"{{end}}".repeat(31)}`],
    [
      "a text that separates its own letters",
      `{{with .Name${" | json".repeat(15)}}}{{join (split . "") .}}{{end}}`,
    ],
  ])("refuses the endless work of %s", (_, template) =>
    expect(() => compileTemplate(template)(inspectFields(web))).toThrow("repeats or prints too much"),
  );

  const withVariables = (count: number): unknown => {
    const env = Object.fromEntries(Array.from({ length: count }, (_, at) => [`V${at}`, "1"]));
    return inspectFields(ContainerInfo.fromPartial({ spec: { name: "web", env } }));
  };

  it("loops over as many variables as a container can have", () => {
    const fill = compileTemplate('{{range .Config.Env}}{{println $.Name (index (split . "=") 1)}}{{end}}');
    expect(fill(withVariables(30_000))).toBe("web 1\n".repeat(30_000));
  });

  it("compares each of hundreds of variables with each", () => {
    const fill = compileTemplate(
      "{{range $a := .Config.Env}}{{range $.Config.Env}}{{if eq . $a}}x{{end}}{{end}}{{end}}",
    );
    expect(fill(withVariables(200))).toBe("x".repeat(200));
  });

  it("has the fields of Docker's ps", () => {
    const fill = compileTemplate('{{.Names}}:{{.Status}}:{{.Label "tier"}}');
    expect([web, once].map((info) => fill(listFields(info, 0)))).toEqual([
      "web:running (healthy):front",
      "once:exited (3):",
    ]);
  });
});

describe("--filter", () => {
  it.each([
    ["name=^/web$", "web"],
    ["name=web name=once", "web once"],
    ["name=web status=exited", ""],
    ["label=tier label=a.b=c", "web"],
    ["label=tier label=x", ""],
    ["exited=3", "once"],
    ["exited=0", ""],
    ["ancestor=nginx publish=8080 volume=data health=healthy node=n1 id=00", "web"],
  ])("%s leaves '%s'", (filters, names) => {
    const left = [web, once].filter(containerFilter(filters.split(" ")));
    expect(left.map(({ spec }) => spec?.name).join(" ")).toBe(names);
  });

  it("does not count a container that is about to restart as exited", () => {
    expect([once, { ...once, restartInMs: 500 }].map(containerFilter(["status=exited"]))).toEqual([
      true,
      false,
    ]);
  });

  it.each(["web", "colour=red", "status=up", "name=(", "exited=x"])("refuses %s", (filter) => {
    expect(() => containerFilter([filter])).toThrow("invalid --filter");
  });
});
