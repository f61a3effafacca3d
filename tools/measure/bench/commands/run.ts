// npm run bench -- commands: the CPU time of the commands that move records, each beside the simplest other way to do the same.
// Prints figures, asserts nothing.
import { spawnSync } from "node:child_process";
import { appendFileSync, existsSync } from "node:fs";
import { join, resolve } from "node:path";
import { parseArgs } from "node:util";
import { SeededRandom } from "@moldau/base";
import { type Admin, createAdmin } from "@moldau/client";
import { cpuSeconds, endedChildrenSeconds } from "../figures/process";
import { eventOf } from "../http/events";
import { wholeNumber } from "../options";
import { dir, type Part, placesFrom, runParts, say } from "../parts";
import { run } from "../systems/children";
import { Moldau, moldauProgram } from "../systems/moldau";
import { untilReady } from "../systems/ready";
import { compared, type Series } from "../trials";

const usage = `Usage: npm run bench -- commands [options]

Compares the CPU time of moldau produce and consume with kcat's, and that of moldau backup and restore with tar's on the broker's
files. The records are a million JSON events with keys, in six partitions. It takes about two minutes, and needs Linux.

  --parts LIST       produce, consume, backup, restore (default: all)
  --scale N          N million records (default 1); each million needs 1 GB in TMPDIR
  --seed N           other records (default 1)
  --rounds N         default 3
  --release FOLDER   measure the commands of this built checkout instead
  --port N           first port (default 19092)

Examples:
  npm run bench -- commands
  npm run bench -- commands --parts backup,restore --scale 10 --rounds 1`;

const { values } = parseArgs({
  options: {
    parts: { type: "string", default: "produce,consume,backup,restore" },
    scale: { type: "string", default: "1" },
    seed: { type: "string", default: "1" },
    rounds: { type: "string", default: "3" },
    release: { type: "string" },
    port: { type: "string", default: "19092" },
    help: { type: "boolean", short: "h" },
  },
});

const RECORDS = 1e6 * wholeNumber("--scale", values.scale, 1);
const ROUNDS = wholeNumber("--rounds", values.rounds, 1);
const LINES_PER_WRITE = 10_000;
const PARTITIONS = 6;
const TIMEOUT_MS = 1_800_000;
const SERVICES = ["--no-registry", "--no-rest", "--no-sql", "--no-connect"];

const server = new Moldau("moldau", "moldau", 1, SERVICES, placesFrom(values.port)("data", 0));
const program = values.release ? resolve(values.release, "apps/cli/bin/moldau.cjs") : moldauProgram;
const PRELUDE = 'moldau() { "$NODE" "$PROGRAM" "$@" --bootstrap "$AT"; }';
const SEGMENTS = "$(find data -type d -name 'events-?')";
const BACKUP = "moldau backup backup --topic events";
let prepared: Promise<Admin> | undefined;

async function shell(script: string): Promise<string> {
  const env = { ...process.env, NODE: process.execPath, PROGRAM: program, AT: server.bootstrap };
  const args = ["-e", "-o", "pipefail", "-c", `${PRELUDE}; ${script}`];
  return (await run("bash", args, { cwd: dir, env, timeoutMs: TIMEOUT_MS })).stdout.trim();
}

/** Starts the server, and writes the records to the file `lines` and to the topic `events`. */
async function prepare(): Promise<Admin> {
  const random = new SeededRandom(wholeNumber("--seed", values.seed, 0));
  const line = () => `u${random.below(1e6)}|${JSON.stringify(eventOf(random))}\n`;
  for (let count = 0; count < RECORDS; count += LINES_PER_WRITE)
    appendFileSync(join(dir, "lines"), Array.from({ length: LINES_PER_WRITE }, line).join(""));
  await server.prepare();
  server.launch();
  await untilReady(server);
  const admin = createAdmin({ bootstrap: [server.bootstrap] });
  await admin.createTopic({ name: "events", partitions: PARTITIONS });
  await shell("moldau produce events -K '|' <lines");
  return admin;
}

interface Comparison {
  title: string;
  goal: string;
  /** Shell scripts, in which `$TOPIC` is a name that no other run has. */
  ours: string;
  theirs: string;
  /** Surrounds each run, and is not measured. */
  around?(run: () => Promise<void>, place: { admin: Admin; topic: string; isOurs: boolean }): Promise<void>;
}

let topics = 0;

async function compare({ title, goal, around = (run) => run(), ...scripts }: Comparison): Promise<string[][]> {
  const admin = await (prepared ??= prepare());
  const { pid } = server.processes()[0]!;
  const series: Record<"ours" | "theirs", Series> = { ours: [], theirs: [] };
  for (let round = 1; round <= ROUNDS; round++) {
    say(`${title}: round ${round} of ${ROUNDS}`);
    for (const side of ["ours", "theirs"] as const) {
      const topic = `run-${topics++}.events`;
      const measure = async () => {
        const [commandBefore, serverBefore] = [endedChildrenSeconds(process.pid), cpuSeconds(pid)];
        await shell(`TOPIC=${topic}; ${scripts[side]}`);
        const command = endedChildrenSeconds(process.pid) - commandBefore;
        series[side].push({ command, total: command + cpuSeconds(pid) - serverBefore });
      };
      await around(measure, { admin, topic, isOurs: side === "ours" });
    }
  }
  return [compared(`${title}: CPU s`, "command", series, goal), compared("  with the server's", "total", series)];
}

function part(peers: readonly string[], measure: Part["measure"]): Part {
  function whyNot(): string | undefined {
    if (!existsSync("/proc/self/stat")) return "it needs Linux";
    const absent = peers.find((name) => spawnSync(name, ["--version"]).error);
    return absent && `${absent} is not on PATH`;
  }
  return { measure, whyNot };
}

const produce = part(["kcat"], () =>
  compare({
    title: "moldau produce, beside kcat",
    goal: "at most 1",
    ours: "moldau produce $TOPIC -K '|' <lines",
    theirs: "kcat -P -b $AT -t $TOPIC -K '|' <lines",
    async around(run, { admin, topic }) {
      await admin.createTopic({ name: topic, partitions: PARTITIONS });
      await run();
      await admin.deleteTopic(topic);
    },
  }),
);

const consume = part(["kcat"], async () => {
  const rows = [];
  for (const flags of ["-e", "-e -J", "-e -f '%p %o %T %k %s\\n'"]) {
    const counted = (command: string) => `test $(${command} ${flags} | wc -l) = ${RECORDS}`;
    const scripts = { ours: counted("moldau consume events"), theirs: counted("kcat -C -q -b $AT -t events") };
    rows.push(...(await compare({ title: `moldau consume ${flags}, beside kcat`, goal: "at most 1", ...scripts })));
  }
  return rows;
});

const backup = part(["tar", "zstd"], () =>
  compare({
    title: "moldau backup, beside tar with zstd -1",
    goal: "at most 1.5",
    ours: BACKUP,
    theirs: `tar c ${SEGMENTS} | zstd -1 -q >backup.tar.zst`,
    around: (run) => run().finally(() => shell("rm -rf backup backup.tar.zst")),
  }),
);

const restore = part(["tar"], async () => {
  await (prepared ??= prepare());
  await shell(`${BACKUP}; tar cf backup.tar ${SEGMENTS}`);
  const rows = await compare({
    title: "moldau restore, beside tar x",
    goal: "at most 5",
    ours: "moldau restore backup --topic events --prefix ${TOPIC%events}",
    theirs: "mkdir extracted; tar xf backup.tar -C extracted",
    async around(run, { admin, topic, isOurs }) {
      await run();
      await (isOurs ? admin.deleteTopic(topic) : shell("rm -r extracted"));
    },
  });
  await shell("rm -r backup backup.tar");
  return rows;
});

runParts({ produce, consume, backup, restore }, { usage, values, trials: { verdicts: [] } });
