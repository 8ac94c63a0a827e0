/** Drains the host of a real nginx while the distant client opens new connections to it. */

import { mkdirSync, writeFileSync } from "node:fs";

import { ENTRY_ADDRESS } from "../../services/dev/plan.ts";
import { Random } from "../soak/random.ts";
import type { FreezeName } from "./freezes.ts";
import { type KindName, KINDS, PORTS } from "./kinds.ts";
import { FOLDER, IMAGE, type Lane, Member } from "./members.ts";
import { freezing, mayGoOn, type Outcome, playRound } from "./round.ts";
import { onCluster, type SwarmOptions } from "./run.ts";
import { RUN_FLAGS, startProxy, untilRouted } from "./ways.ts";

const NAME = "nginx";
const ROUTE_HOST = "nginx.test";
/** How many of 200 requests are of each kind. */
const MIX = { page: 193, picture: 4, "picture-stalled": 2, archive: 1 } as const satisfies {
  [kind in KindName]?: number;
};

/** Its access log has the form of an answerer's notes, so a request that is served twice shows. */
const CONFIGURATION = `
user www-data; worker_processes 2; daemon off; error_log stderr; pid /run/nginx.pid;
events { worker_connections 4096; }
http {
  log_format notes '{"id":"$args","end":"answerer","port":$remote_port,"beganMs":\${msec}e3,"stepsMs":[0]}';
  access_log ${FOLDER}/notes notes if=$args;
  server { listen ${PORTS.web}; root ${FOLDER}/www; add_header X-Id $args; }
}`;

/** The files have the bytes of NUMBERED in peer/conversation.py. */
function addSite(folder: string): void {
  const numbered = Buffer.from(Uint32Array.from({ length: 2 ** 18 }, (_, at) => at).buffer);
  mkdirSync(`${folder}/www`);
  for (const bytes of [0, ...Object.keys(MIX).map((kind) => KINDS[kind as keyof typeof MIX].answerBytes)])
    writeFileSync(`${folder}/www/${bytes}`, numbered.subarray(0, bytes));
  writeFileSync(`${folder}/nginx.conf`, CONFIGURATION);
}

/** @param drains how many there are with clients that come directly, and with clients that come through the proxy */
export const runNginx = (
  options: SwarmOptions,
  drains: Record<"direct" | "routed", number>,
): Promise<Outcome> =>
  onCluster(
    options,
    "nginx",
    async (cluster, program) => {
      await using stack = new AsyncDisposableStack();
      const client = Member.inClient(cluster, program, stack, "--mute");
      const flags = ["--publish", `${PORTS.web}:${PORTS.web}`, "--route", `${ROUTE_HOST},port=${PORTS.web}`];
      await cluster.must(
        "run",
        ...RUN_FLAGS,
        ...flags,
        NAME,
        IMAGE,
        "--",
        "nginx",
        "-c",
        `${FOLDER}/nginx.conf`,
      );
      const root = await startProxy(cluster);
      await untilRouted(cluster, ROUTE_HOST, root);

      const kinds = Object.entries(MIX).flatMap(([kind, count]) =>
        Array<KindName>(count).fill(kind as KindName),
      );
      const lane = {
        address: ENTRY_ADDRESS,
        portShift: 0,
        answerer: "subject",
        kinds,
        isLossy: true,
      } as const;
      const { perSecond } = options;
      const lanes: Record<keyof typeof drains, Lane[]> = {
        direct: [
          { ...lane, way: "entry", perSecond: perSecond / 2 },
          {
            ...lane,
            way: "published",
            perSecond: perSecond / 2,
            address: cluster.dev.node("n1").underlayAddress,
          },
        ],
        routed: [{ ...lane, way: "route", perSecond, route: { host: ROUTE_HOST, root } }],
      };
      const scene = { cluster, random: new Random(options.seed), subjects: [NAME], members: [] } as const;
      const answerers = [Member.inContainer(cluster, NAME)];
      const outcomes: Outcome[] = [];
      for (const name of ["direct", "routed"] as const) {
        if (drains[name] === 0 || !mayGoOn(outcomes, options)) continue;
        const round = { ...options, lanes: new Map([[client, lanes[name]]]), answerers };
        const control = freezing(scene, [], { ...options, warmUpMs: options.controlMs });
        if (options.controlMs > 0)
          outcomes.push(await playRound({ ...round, name: `${name}-control` }, control));
        // Before every second drain, the proxy joins nginx on its node, or leaves it.
        const freezes = Array.from({ length: drains[name] }, (_, at): FreezeName[] =>
          name === "routed" && at % 2 === 1 ? ["proxy", "drain"] : ["drain"],
        ).flat();
        if (mayGoOn(outcomes, options))
          outcomes.push(await playRound({ ...round, name }, freezing(scene, freezes, options)));
      }
      return outcomes;
    },
    addSite,
  );
