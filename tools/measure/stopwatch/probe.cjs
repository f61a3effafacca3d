// Loaded into the measured server (node --require probe.cjs …). Reads the CPU time of the main thread once in each turn of the event
// loop and keeps the longest turns; the parent process requests them over the IPC channel.
//
// An unreferenced immediate does not keep the loop awake and runs once in each turn, after the callbacks of sockets, files and timers.
// The CPU time between two of them is that of one turn; while the loop sleeps, the thread's CPU clock stands still.
"use strict";
const { Session } = require("node:inspector");
const { PerformanceObserver, performance } = require("node:perf_hooks");

const turnsMax = 20;
/** Shorter turns are ignored. Unit: ms. */
const worthKeepingMs = 1;

const cpuMs = threadClock();
let turns = [];
let collections = [];
let cpuBefore = cpuMs();
let wallBefore = performance.now();

function threadClock() {
  const koffi = require("koffi");
  const getTime = koffi.load(null).func("int clock_gettime(int clock, void *time)");
  const CLOCK_THREAD_CPUTIME_ID = 3;
  const time = new BigInt64Array(2);
  return () => {
    getTime(CLOCK_THREAD_CPUTIME_ID, time);
    return Number(time[0]) * 1e3 + Number(time[1]) / 1e6;
  };
}

function look() {
  const cpuNow = cpuMs();
  const wallNow = performance.now();
  const took = cpuNow - cpuBefore;
  if (took >= worthKeepingMs && (turns.length < turnsMax || took > turns[turns.length - 1].cpuMs)) {
    turns.push({ cpuMs: took, fromMs: wallBefore, toMs: wallNow });
    turns.sort((a, b) => b.cpuMs - a.cpuMs);
    if (turns.length > turnsMax) turns.pop();
  }
  cpuBefore = cpuNow;
  wallBefore = wallNow;
  setImmediate(look).unref();
}
setImmediate(look).unref();

new PerformanceObserver((list) => {
  for (const { startTime, duration } of list.getEntries())
    collections.push({ fromMs: startTime, toMs: startTime + duration });
}).observe({ entryTypes: ["gc"] });

/** Fixed work that resembles a request handler's: objects, strings, a map. Its duration shows how fast this machine is. */
function referenceWork() {
  const known = new Map();
  for (let i = 0; i < 100_000; i++) known.set(`name-${i % 5000}`, { index: i, replicas: [i, i + 1, i + 2] });
  return known.size;
}

let session;
const commands = {
  begin() {
    turns = [];
    collections = [];
  },
  /** The longest turns since `begin`. The answer is delayed, because V8 reports garbage collections a turn or two later. */
  end: () => new Promise((resolve) => setTimeout(() => resolve({ turns, collections }), 20)),
  calibrate() {
    const times = [];
    for (let i = 0; i < 15; i++) {
      const before = cpuMs();
      referenceWork();
      times.push(cpuMs() - before);
    }
    return times.sort((a, b) => a - b)[times.length >> 1];
  },
  /** Blocks the loop, to test the measurement itself. */
  burn(ms) {
    const end = cpuMs() + ms;
    while (cpuMs() < end);
  },
  profile() {
    session = new Session();
    session.connect();
    session.post("Profiler.enable");
    session.post("Profiler.setSamplingInterval", { interval: 500 });
    session.post("Profiler.start");
  },
  profiled: () =>
    new Promise((resolve) =>
      session.post("Profiler.stop", (_, { profile }) => {
        session.disconnect();
        // The profile uses the monotonic clock in microseconds; times of turns are relative to the start of the process.
        const nowUs = Number(process.hrtime.bigint() / 1000n);
        resolve({ profile, startUs: nowUs - performance.now() * 1000 });
      }),
    ),
};

process.on("message", async ({ id, command, argument }) => {
  const result = await commands[command](argument);
  if (process.connected) process.send({ id, result });
});
process.channel?.unref();
