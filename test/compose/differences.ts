/** The ways in which an application is meant to live differently than in Docker. They make a page of the reference. */

import type { Step } from "./script.ts";

interface Situation {
  readonly name: string;
  readonly step: Step;
  /** All steps so far. */
  readonly steps: readonly Step[];
}

interface Difference {
  readonly docker: string;
  readonly godwit: string;
  /** Matches the facts that only one side may have in this situation. Without it, no script shows the difference. */
  readonly allows?: (situation: Situation) => RegExp | false;
}

/** For a difference that one written script shows. */
const only =
  (script: string, step: number, facts: RegExp) =>
  ({ name, steps }: Situation) =>
    name === script && steps.length === step && facts;

const mentions = ({ steps }: Situation, text: string): boolean =>
  JSON.stringify(steps.map(({ up }) => up)).includes(text);
const REPLACED = /^Docker: \S+ life (same|restarted)|^Godwit: \S+ life new/;

export const DIFFERENCES: readonly Difference[] = [
  {
    docker: "A mounted file or folder is shared with the machine.",
    godwit: "Edits arrive with the next `apply`, and nothing is written back.",
    allows: only("folder-before-apply", 2, /^Docker: .*conf\/a .* two|^Godwit: .*conf\/a .* one/),
  },
  {
    docker: "If you and a container change the same file, the later one wins.",
    godwit: "`apply` stops, and names the file.",
    allows: only("folder-conflict", 2, /^Docker: (up works|.* two$)|^Godwit: (up fails|.* own$)/),
  },
  {
    docker: "An edit of a single mounted file restarts nothing.",
    godwit: "The service's containers are replaced, so that they read it.",
    allows: (now) => now.step.here?.includes(">settings") === true && mentions(now, "./settings") && REPLACED,
  },
  {
    docker: "Anonymous volumes, and those of an image, begin anew after `down` or a rename.",
    godwit: "They keep their files.",
    allows: ({ steps }) =>
      steps.some(({ down, rename }) => down === true || rename) &&
      /^Godwit: \S+ file \/(store|m\/anonymous)\/(f|w\d) /,
  },
  {
    docker: "Scaling leaves the first container alone.",
    godwit:
      "With an anonymous volume in the file, it is replaced between one replica and several. The volume's files stay.",
    allows: (now) => JSON.stringify(now.step).includes("scale") && mentions(now, "/m/anonymous") && REPLACED,
  },
  {
    docker: "A renamed service runs beside its old container, also on the same volume.",
    godwit: "It replaces that. Any other leftover with its volume, name or port needs `--prune`.",
    allows: only("rename-without-prune", 2, /^Docker: db-1 /),
  },
  {
    docker: "`up -d` succeeds as soon as the containers have started.",
    godwit:
      "`apply` waits for them. If one fails for good or is unhealthy, it rolls the service back and exits with 1.",
    allows: only("broken-update", 2, /^Docker: up works|^Godwit: (up fails|app-1 )/),
  },
  {
    docker: "A service that others await with `service_completed_successfully` runs at each `up`.",
    godwit: "It is a job, and runs once for each change.",
    allows: only("job", 2, /^Docker: .* run run$|^Godwit: .*:0 run$/),
  },
  {
    docker: "`deploy.mode: global` gives one container.",
    godwit:
      "It gives one on each node, as in a swarm, and needs a tmpfs at each `VOLUME` of its image. A service with volumes has one.",
    allows: only("global", 1, /^Godwit: watcher-[23] /),
  },
  {
    docker: "A tmpfs is `noexec`, and has the mode of the folder that it covers.",
    godwit: "It has only the options that the file names, and otherwise the mode 1777.",
    allows: only("tmpfs-programs", 1, /^Docker: .* answer 1|^Godwit: .* answer 0/),
  },
  {
    docker: "Compose ignores `:ro` in `volumes_from`.",
    godwit: "It holds, as the specification says.",
    allows: only("volumes-from", 2, /^Docker: web command works|^Godwit: (web command fails|.* page$)/),
  },
  {
    docker: "Every `VOLUME` of an image is a volume, which `volumes_from` lends.",
    godwit: "One in another mount or below `/run` is not. Name the path under `volumes` to lend it.",
  },
  {
    docker: "`:ro` does not change what a mounted file has.",
    godwit:
      "Once no service may write to a small file, containers get this machine's. The written one stays in its volume.",
  },
  {
    docker: "`compose restart` keeps a container's own files.",
    godwit:
      "`godwit restart` does too. `godwit service restart` makes new containers, which keep only their volumes.",
  },
  {
    docker: "Containers have `NET_RAW`.",
    godwit: "They have it only with `cap_add`. `ping` works without it.",
  },
  { docker: "`VERSION: 1.10` is a number.", godwit: 'It keeps its spelling, "1.10".' },
];
