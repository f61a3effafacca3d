// npm run bench -- logins: what producers notice while many clients log in. Prints figures and whether the goal is met, asserts nothing.
//
// One process has two listeners: producers use the one with TLS, others log in at the one with TLS and SCRAM. Both meet in its event
// loop. Rounds with and without logins take turns, at the same load.
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { parseArgs } from "node:util";
import { formatOnce } from "@moldau/container";
import {
  ApiKey,
  readAlterUserScramCredentialsResponse,
  readSaslAuthenticateResponse,
  readSaslHandshakeResponse,
  writeAlterUserScramCredentialsRequest,
  writeSaslAuthenticateRequest,
  writeSaslHandshakeRequest,
} from "@moldau/protocol";
import { saltPassword, saslClient } from "@moldau/sasl";
import { median, ratioOf } from "../figures/statistics";
import { WireConnection } from "../generator/connection";
import { frameOf, readerOf } from "../generator/requests";
import { askOnce } from "../generator/topics";
import { amountsOf } from "../plan";
import { makeCertificate } from "../systems/certificate";
import { end, endChildrenOnExit, start } from "../systems/children";
import { untilReady } from "../systems/ready";
import type { System } from "../systems/system";
import { atRate, peak } from "./end-to-end";
import { base } from "./produce";
import type { Bench, Outcome } from "./step";
import { warmUp } from "./warm-up";

const { values: options } = parseArgs({
  options: {
    rounds: { type: "string", default: "8" },
    logins: { type: "string", default: "2000" },
    "cpu-prof": { type: "string" },
    smoke: { type: "boolean", default: false },
    port: { type: "string", default: "20100" },
    /** For the process that logs in: where. */
    at: { type: "string" },
    help: { type: "boolean", short: "h" },
  },
});
if (options.help) {
  console.log(`Latencies of producers at half load, with and without clients that log in with SCRAM over TLS.

  --rounds N   rounds, about 8 seconds each (default 8)
  --logins N   logins a minute (default 2000)
  --cpu-prof D write a CPU profile of the server to this folder
  --smoke      every step briefly, to test the benchmark itself
  --port P     first port; the next 3 are used as well (default 20100)`);
  process.exit(0);
}

const moldau = join(__dirname, "../../../../apps/cli/bin/moldau.cjs");
const dir = options.at === undefined ? mkdtempSync(join(tmpdir(), "moldau-bench-")) : "";
const port = Number(options.port);
const WARM_UP_LOGINS = 500;
const login = { mechanism: "SCRAM-SHA-256", username: "bench", password: "bench-secret" } as const;

async function startServer(): Promise<System> {
  const { keystore } = await makeCertificate(join(dir, "certificates"));
  const data = join(dir, "data");
  mkdirSync(data);
  const file = join(dir, "server.properties");
  const config = {
    "process.roles": "broker,controller",
    "node.id": "1",
    "controller.quorum.voters": `1@127.0.0.1:${port + 2}`,
    "controller.listener.names": "CONTROLLER",
    listeners: `PRODUCERS://127.0.0.1:${port},LOGINS://127.0.0.1:${port + 1},CONTROLLER://127.0.0.1:${port + 2}`,
    "listener.security.protocol.map": "PRODUCERS:SSL,LOGINS:SASL_SSL,CONTROLLER:PLAINTEXT",
    "inter.broker.listener.name": "PRODUCERS",
    "ssl.keystore.location": keystore,
    "sasl.enabled.mechanisms": "SCRAM-SHA-256",
    "log.dirs": data,
    "moldau.log.file": join(dir, "server.log"),
    "moldau.admin.listener": `127.0.0.1:${port + 3}`,
    "offsets.topic.replication.factor": "1",
    "log.segment.delete.delay.ms": "200",
  };
  writeFileSync(
    file,
    Object.entries(config)
      .map(([key, value]) => `${key}=${value}\n`)
      .join(""),
  );
  formatOnce([data]);
  const profile = options["cpu-prof"] === undefined ? [] : ["--cpu-prof", `--cpu-prof-dir=${options["cpu-prof"]}`];
  const child = start(process.execPath, [...profile, moldau, "server", file], {
    stdio: ["ignore", "ignore", "inherit"],
  });
  const failed = new Promise<never>((_, reject) =>
    child.once("exit", (code) => reject(new Error(`moldau ended with status ${code}`))),
  );
  failed.catch(() => undefined);
  const system: System = {
    name: "logins",
    title: "Moldau, one process, TLS and logins",
    brokers: 1,
    dir,
    bootstrap: `tls://127.0.0.1:${port}`,
    prepare: () => Promise.resolve(),
    launch: () => undefined,
    failed,
    processes: () => [{ name: "moldau", pid: child.pid! }],
    stop: () => end(child),
  };
  await untilReady(system);
  return system;
}

async function createUser(bootstrap: string): Promise<void> {
  const { mechanism, username: name, password } = login;
  const salt = randomBytes(16);
  const iterations = 4096;
  const user = {
    name,
    mechanism: 1,
    iterations,
    salt,
    saltedPassword: saltPassword(mechanism, password, salt, iterations),
  };
  const { results } = await askOnce(
    bootstrap,
    ApiKey.AlterUserScramCredentials,
    0,
    (writer) => writeAlterUserScramCredentialsRequest(writer, { deletions: [], upsertions: [user] }, 0),
    (reader) => readAlterUserScramCredentialsResponse(reader, 0),
  );
  if (results[0]!.errorCode !== 0) throw new Error(`the user was not created: ${results[0]!.errorMessage}`);
}

/** A new connection that logs in and goes. */
async function logIn(address: string): Promise<void> {
  const connection = await WireConnection.open(address);
  const ask = (frame: Uint8Array) =>
    new Promise<Buffer>((resolve) => connection.request(frame, (answer) => resolve(Buffer.from(answer))));
  const { SaslHandshake, SaslAuthenticate } = ApiKey;
  const { mechanism } = login;
  const hello = frameOf(SaslHandshake, 1, (writer) => writeSaslHandshakeRequest(writer, { mechanism }, 1));
  const { errorCode } = readSaslHandshakeResponse(readerOf(await ask(hello), SaslHandshake, 1), 1);
  if (errorCode !== 0) throw new Error(`${mechanism} was refused: error ${errorCode}`);
  const client = saslClient(login, randomBytes(16).toString("hex"));
  for (let message: Uint8Array | undefined = client.first(); message !== undefined;) {
    const authBytes = message;
    const frame = frameOf(SaslAuthenticate, 1, (writer) => writeSaslAuthenticateRequest(writer, { authBytes }, 1));
    const answer = readSaslAuthenticateResponse(readerOf(await ask(frame), SaslAuthenticate, 1), 1);
    if (answer.errorCode !== 0) throw new Error(`the login failed: ${answer.errorMessage ?? answer.errorCode}`);
    message = client.next(answer.authBytes);
  }
  connection.close();
}

/**
 * The process that logs in, apart from the load generator because salting passwords takes milliseconds. Its parent's messages start and
 * stop it in turn; it answers each stop with the number of logins.
 */
async function logInOnRequest(address: string): Promise<void> {
  const everyMs = 60_000 / Number(options.logins);
  for (let i = 0; i < (options.smoke ? 1 : WARM_UP_LOGINS); i++) await logIn(address);
  process.send!(0);
  for (;;) {
    await once(process, "message");
    let isOver = false;
    process.once("message", () => (isOver = true));
    const startedMs = performance.now();
    const all: Promise<void>[] = [];
    while (!isOver) {
      all.push(logIn(address));
      await delay(Math.max(0, startedMs + all.length * everyMs - performance.now()));
    }
    process.send!((await Promise.all(all)).length);
  }
}

/** Starts that process once: the compiler of a new one would disturb the producers. `stop` resolves with the number of logins. */
async function prepareLogins(): Promise<{ start(): void; stop(): Promise<number> }> {
  const args = [...process.execArgv, __filename, ...process.argv.slice(2), "--at", `tls://127.0.0.1:${port + 1}`];
  // Clients are elsewhere in reality: all threads of these get the time that server and producers leave.
  const child = start("chrt", ["--idle", "0", process.execPath, ...args], {
    stdio: ["ignore", "ignore", "inherit", "ipc"],
  });
  const ended = once(child, "exit").then(() => Promise.reject(new Error("the logins failed")));
  const answer = async () => (await Promise.race([once(child, "message"), ended]))[0] as number;
  await answer();
  return {
    start: () => void child.send("start"),
    stop() {
      child.send("stop");
      return answer();
    },
  };
}

async function main(): Promise<void> {
  const system = await startServer();
  await createUser(system.bootstrap);
  let topics = 0;
  const bench: Bench = {
    kind: "one-tls",
    system,
    replicationFactor: 1,
    amounts: amountsOf[options.smoke ? "smoke" : "quick"],
    round: 0,
    topicName: () => `bench-${++topics}`,
    remembered: new Map(),
    group: new Map(),
    fresh: () => system,
  };
  const logins = await prepareLogins();
  await warmUp(bench);
  for (let i = 0; i < 3; i++) await peak(base)(bench);
  const p99 = { alone: new Map<number, number>(), beside: new Map<number, number>() };
  let count = 0;
  for (let round = 1; round <= Number(options.rounds); round++) {
    // Anew in each round: on a shared machine, half of an earlier peak can be more than the present one.
    const { figures } = (await peak(base)(bench)) as Outcome;
    const half = figures["requestsPerSecond"]! / 2;
    for (const turn of ["alone", "beside"] as const) {
      if (turn === "beside") logins.start();
      const measured = await atRate(bench, base, half);
      if (turn === "beside") count += await logins.stop();
      p99[turn].set(round, measured.figures["ackP99Ms"]!);
    }
    process.stderr.write(`round ${round} of ${options.rounds}\r`);
  }
  const shown = (turn: "alone" | "beside") => median([...p99[turn].values()]).toFixed(2);
  const ratio = ratioOf(p99.beside, p99.alone)!;
  console.log(
    `producers' p99: ${shown("alone")} ms alone, ${shown("beside")} ms beside ${options.logins} logins a minute`,
  );
  console.log(
    `${count} logins; ratio ${ratio.median.toFixed(2)} (${ratio.low.toFixed(2)} to ${ratio.high.toFixed(2)})`,
  );
  console.log(`wanted: ≤ 2, ${ratio.median <= 2 ? "met" : "NOT MET"}`);
  await system.stop();
}

if (options.at === undefined) {
  endChildrenOnExit(() => rmSync(dir, { recursive: true, force: true, maxRetries: 10, retryDelay: 200 }));
}
(options.at === undefined ? main() : logInOnRequest(options.at)).then(
  () => process.exit(),
  (error: unknown) => {
    console.error(error);
    process.exit(1);
  },
);
