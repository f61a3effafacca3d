// A day of ordinary trouble in a few minutes: brokers restart, freeze and lose partitions to others, addresses move, a topic grows, handlers are slow or fail, members
// of groups come and go. Checks what this repository's client makes of it.
import { type ChildProcess, spawn } from "node:child_process";
import { closeSync, existsSync, openSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { SeededRandom } from "@moldau/base";
import { createAdmin } from "@moldau/client";
import { holdsWithin } from "@moldau/e2e-support";
import { delay, monotonicMs } from "../cluster/machine";
import { type Run, startCluster } from "../cluster/prepare";
import { between, shuffle } from "../cluster/random";
import { table } from "../verdicts/verdict";
import type { DayLine, DayTask } from "./day-client";
import { type DayFile, judgeDay } from "./day-verdict";

const topic = "day";
const groups = [
  { group: "classic", groupProtocol: "classic" },
  { group: "kip-848", groupProtocol: "consumer" },
] as const;
const membersAtStart = 2;
const membersMax = 4;
/** Within the ports of the run, and used by none of its processes. */
const MOVED_BY_PORTS = 600;
const settleMs = 180_000;
const stopMs = 40_000;

interface Client {
  name: string;
  task: DayTask;
  child: ChildProcess;
  ended: Promise<number | null>;
  wasKilled: boolean;
}

/** Returns the exit status: 0 if the client kept its promises. */
export async function dayRun(run: Run): Promise<number> {
  const { cluster, options, say } = run;
  const random = new SeededRandom(options.seed);
  await startCluster(
    run,
    [
      { name: topic, partitions: 4 },
      { name: `${topic}.dead-letters`, partitions: 1 },
    ],
    {},
  );
  const clients: Client[] = [];
  const startClient = (task: Omit<DayTask, "bootstrap" | "topic" | "file">): void => {
    const name = `${task.role}-${clients.length}`;
    const file = join(run.directory, `${name}.lines`);
    clients.push(launch(run, name, { ...task, bootstrap: cluster.bootstrap, topic, file }));
  };
  startClient({ role: "producer", group: "", groupProtocol: "classic" });
  for (const group of groups) for (let i = 0; i < membersAtStart; i++) startClient({ role: "member", ...group });

  const untilMs = monotonicMs() + options.minutes * 60_000;
  const acts = actsOf(run, random, clients, startClient);
  let turn: typeof acts = [];
  while (monotonicMs() < untilMs) {
    await delay(between(random, 3_000, 8_000));
    if (turn.length === 0) turn = shuffle(random, acts);
    const act = turn.pop()!;
    say(act.name);
    await act.run().catch((error: Error) => say(`${act.name}: ${error.message}`));
  }
  cluster.startAll();
  say("the day is over; waiting until everything is handled");
  await end(clients.filter(({ task }) => task.role === "producer"));
  await holdsWithin(() => !judgeDay(filesOf(clients)).groups.some(({ missing }) => missing > 0), settleMs, 1_000);
  const late = await end(clients);
  const verdict = judgeDay(filesOf(clients));
  verdict.violations.push(...late);
  await cluster.stop();

  const rows = verdict.groups.map(({ group, handled, repeated, missing }) => [group, handled, repeated, missing]);
  const memory = verdict.memory.map(({ name, earlyMb, lateMb }) => [name, earlyMb, lateMb]);
  const lines = [
    "",
    `seed ${options.seed}: ${verdict.written} records written, ${verdict.refused} refused`,
    "",
    table(["group", "handled", "again", "missing"], rows),
    "",
    table(["memory, MB", "early", "late"], memory),
    "",
    ...(verdict.violations.length === 0 ? ["every promise was kept"] : verdict.violations),
    "",
  ];
  process.stdout.write(lines.join("\n"));
  return verdict.violations.length === 0 ? 0 : 1;
}

interface Act {
  name: string;
  run(): Promise<void>;
}

function actsOf(
  { cluster }: Run,
  random: SeededRandom,
  clients: readonly Client[],
  startClient: (task: Omit<DayTask, "bootstrap" | "topic" | "file">) => void,
): Act[] {
  const pick = <T>(items: readonly T[]): T | undefined => items[random.below(Math.max(1, items.length))];
  const one = (role: string) => pick(cluster.nodes.filter((node) => node.role === role))!;
  const members = () =>
    clients.filter(({ task, child }) => task.role === "member" && child.exitCode === null && child.signalCode === null);
  let isMoved = false;
  const restart = (role: string): Act => ({
    name: `a ${role} restarts`,
    async run() {
      const node = one(role);
      await node.stop(15_000);
      await delay(between(random, 500, 3_000));
      node.start();
    },
  });
  const freeze = (role: string): Act => ({
    name: `a ${role} freezes`,
    async run() {
      const node = one(role);
      node.pause();
      await delay(between(random, 5_000, 20_000));
      node.resume();
    },
  });
  const withAdmin = async (work: (admin: ReturnType<typeof createAdmin>) => Promise<unknown>): Promise<void> => {
    const admin = createAdmin({ bootstrap: cluster.bootstrap, clientId: "day-admin" });
    await work(admin).finally(() => admin.close());
  };
  return [
    restart("broker"),
    restart("gateway"),
    restart("coordinator"),
    restart("controller"),
    freeze("broker"),
    freeze("coordinator"),
    freeze("gateway"),
    {
      name: "a gateway moves to other ports",
      async run() {
        // The first one stays, so that a member that starts later knows an address.
        const node = cluster.nodes.filter(({ role }) => role === "gateway").at(-1)!;
        await node.stop(15_000);
        const byPorts = (isMoved = !isMoved) ? MOVED_BY_PORTS : -MOVED_BY_PORTS;
        const move = (_: string, start: string, port: string) => `${start}${Number(port) + byPorts}`;
        const { config } = node.plan;
        config.set("listeners", config.get("listeners")!.replace(/(PLAINTEXT:\/\/[^:,]+:)(\d+)/, move));
        node.start();
      },
    },
    {
      name: "partitions are added",
      run: () =>
        withAdmin(async (admin) => {
          const [described] = await admin.describeTopics([topic]);
          await admin.createPartitions(topic, Math.min(12, described!.partitions.length + 1));
        }),
    },
    {
      name: "partitions move to other leaders",
      run: () =>
        withAdmin(async (admin) => {
          const [described] = await admin.describeTopics([topic]);
          await admin.reassignPartitions(
            described!.partitions.map(({ partition, replicas }) => {
              return { topic, partition, replicas: [...replicas.slice(1), replicas[0]!] };
            }),
          );
          await admin.electLeaders("preferred", null);
        }),
    },
    {
      name: "a member joins",
      run() {
        const group = pick(groups)!;
        if (members().filter(({ task }) => task.group === group.group).length < membersMax) {
          startClient({ role: "member", ...group });
        }
        return Promise.resolve();
      },
    },
    {
      name: "a member leaves",
      async run() {
        const group = pick(groups)!;
        const own = members().filter(({ task }) => task.group === group.group);
        if (own.length > 1) await end([pick(own)!]);
      },
    },
    {
      name: "a member is killed",
      async run() {
        const victim = pick(members());
        if (victim === undefined) return;
        victim.wasKilled = true;
        victim.child.kill("SIGKILL");
        await victim.ended;
        const { group, groupProtocol } = victim.task;
        startClient({ role: "member", group, groupProtocol });
      },
    },
  ];
}

function launch({ directory, slot }: Run, name: string, task: DayTask): Client {
  const log = openSync(join(directory, "log", `${name}.log`), "a");
  const program = join(directory, "programs", "day-client.cjs");
  const child = spawn(process.execPath, [program, JSON.stringify(task)], {
    stdio: ["ignore", log, log],
    detached: true,
  });
  closeSync(log);
  if (child.pid !== undefined) slot.noteProcess(child.pid);
  const ended = new Promise<number | null>((resolve) => child.on("exit", resolve));
  return { name, task, child, ended, wasKilled: false };
}

/** Asks clients to end. Returns a line for each that did not do so cleanly, and in time. */
async function end(clients: readonly Client[]): Promise<string[]> {
  const ends = clients.map(async ({ name, child, ended, wasKilled }) => {
    if (wasKilled) return [];
    child.kill("SIGTERM");
    const code = await Promise.race([ended, delay(stopMs).then(() => "late" as const)]);
    if (code === 0) return [];
    child.kill("SIGKILL");
    return [
      `${name}: ${code === "late" ? `did not end within ${stopMs / 1000} s of SIGTERM` : `ended with status ${code}`}`,
    ];
  });
  return (await Promise.all(ends)).flat();
}

function filesOf(clients: readonly Client[]): DayFile[] {
  return clients.map(({ name, task, wasKilled }) => {
    const lines = existsSync(task.file) ? readFileSync(task.file, "utf8").split("\n") : [];
    // The last line of a killed process may be incomplete.
    const whole = lines.slice(0, -1).map((line) => JSON.parse(line) as DayLine);
    return { name, group: task.group, wasKilled, lines: whole };
  });
}
