import { PATTERN_PREFIX, SET_ASIDE_SUFFIX } from "@moldau/base";

/** Requests to the thread that matches expressions. */
export type MatcherRequest =
  /** The cluster's topics changed. */
  | { readonly do: "topics"; readonly added: readonly string[]; readonly removed: readonly string[] }
  /** Returns the topics that an expression matches. Until `forget`, the thread reports changes. */
  | { readonly do: "follow"; readonly id: number; readonly source: string }
  | { readonly do: "forget"; readonly source: string }
  /** Returns the texts that an expression matches. */
  | { readonly do: "filter"; readonly id: number; readonly source: string; readonly texts: readonly string[] };

export type MatcherAnswer =
  | { readonly id: number; readonly names: readonly string[] }
  /** Why the expression is rejected; the client gets this message. */
  | { readonly id: number; readonly refused: string }
  | { readonly source: string; readonly added: readonly string[]; readonly removed: readonly string[] };

/** Limits of one expression, far above the needs of a list of thousands of topic names. */
export interface MatcherLimits {
  /** Characters; limits the cost of compiling. */
  readonly sourceLengthMax: number;
  /** Instructions of the compiled program; limits the cost per name. */
  readonly programSizeMax: number;
  /** CPU time for all names together. */
  readonly spentMsMax: number;
}

/**
 * The program of the matcher's thread. A thread needs a JavaScript file or a string, and when this package runs from source, its files are
 * TypeScript. `workerData` is `{ re2js, limits }`.
 */
export const matcherProgram = `
"use strict";
const { parentPort, workerData } = require("node:worker_threads");
const { RE2JS, RE2JSException } = require(workerData.re2js);
// Only this thread's priority, on Linux: other clients go first.
if (process.platform === "linux") require("node:os").setPriority(10);
const { sourceLengthMax, programSizeMax, spentMsMax } = workerData.limits;
const topics = new Set();
const followed = new Map();

// Not every supported Node.js reports the CPU time of a thread. It is at most that of the process, and at most the time that passed.
function stopwatch() {
  const cpu = process.cpuUsage();
  const beganMs = performance.now();
  return () => {
    const { user, system } = process.cpuUsage(cpu);
    return Math.min((user + system) / 1000, performance.now() - beganMs);
  };
}

function compile(source, isOfTopics) {
  if (source.length > sourceLengthMax) {
    return { refused: "it has " + source.length + " characters, more than " + sourceLengthMax };
  }
  try {
    // A tenant's pattern applies to the names after its prefix.
    const [head = "", prefix = ""] = ${PATTERN_PREFIX.toString()}.exec(source) ?? [];
    const compiled = RE2JS.compile(source.slice(head.length));
    // The rule of isHiddenFromPattern, which this thread cannot import.
    const hides = isOfTopics && !source.includes("unmirrored");
    const pattern = {
      matches: (name) =>
        name.startsWith(prefix) && !(hides && ${SET_ASIDE_SUFFIX.toString()}.test(name)) && compiled.matches(name.slice(prefix.length)),
    };
    const size = compiled.programSize();
    if (size <= programSizeMax) return { pattern };
    return { refused: "it compiles to " + size + " instructions, more than " + programSizeMax };
  } catch (error) {
    if (error instanceof RE2JSException) return { refused: "it is not in RE2's syntax: " + error.message };
    throw error;
  }
}

function match(source, texts) {
  const { pattern, refused } = compile(source, texts === topics);
  if (refused !== undefined) return { refused };
  const names = [];
  const spentMs = stopwatch();
  for (const text of texts) {
    if (pattern.matches(text)) names.push(text);
    if (spentMs() > spentMsMax) return { refused: "to match it takes more than " + spentMsMax + " ms" };
  }
  return { pattern, names };
}

parentPort.on("message", (request) => {
  switch (request.do) {
    case "topics":
      for (const name of request.removed) topics.delete(name);
      for (const name of request.added) topics.add(name);
      for (const [source, pattern] of followed) {
        const added = request.added.filter((name) => pattern.matches(name));
        const removed = request.removed.filter((name) => pattern.matches(name));
        if (added.length + removed.length > 0) parentPort.postMessage({ source, added, removed });
      }
      break;
    case "follow": {
      const { pattern, names, refused } = match(request.source, topics);
      if (pattern !== undefined && refused === undefined) followed.set(request.source, pattern);
      parentPort.postMessage(refused === undefined ? { id: request.id, names } : { id: request.id, refused });
      break;
    }
    case "forget":
      followed.delete(request.source);
      break;
    case "filter": {
      const { names, refused } = match(request.source, request.texts);
      parentPort.postMessage(refused === undefined ? { id: request.id, names } : { id: request.id, refused });
      break;
    }
  }
});
`;
