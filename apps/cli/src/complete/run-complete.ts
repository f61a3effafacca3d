// The hidden `moldau __complete -- words…`, which the shells' scripts call at each Tab. It never fails and never takes long.
import type { Admin } from "@moldau/client";
import type { Command } from "commander";
import {
  plural,
  printable,
  profileNames,
  registryOptions,
  type TargetFlags,
  targetOf,
  type Terminal,
} from "@moldau/admin-kit";
import { within } from "@moldau/timers";
import { complete, type Candidate, type Completion } from "./candidates";

/** Enough for a nearby cluster, short enough for a Tab. */
export const completionTimeoutMs = 1200;

/** Writes `word<Tab>meaning` lines. */
export async function runComplete(program: Command, words: readonly string[], terminal: Terminal): Promise<void> {
  const completion = complete(program, words);
  const found = [...completion.candidates, ...(await fromSource(completion, terminal))];
  const lines = found
    .filter(({ word }) => word.startsWith(completion.typed))
    // The shell prints the words, and reads each line as a candidate.
    .filter(({ word }) => printable(word) === word)
    .map(({ word, meaning }) => `${completion.prefix}${word}\t${meaning}\n`);
  if (lines.length > 0) await terminal.output.write(lines.join(""));
}

async function fromSource({ source, target }: Completion, terminal: Terminal): Promise<Candidate[]> {
  switch (source) {
    case undefined:
      return [];
    case "config-keys": {
      const { topicConfigDefinitions } = await import("@moldau/config");
      return [...topicConfigDefinitions.values()].map(({ name, documentation }) => ({
        word: `${name}=`,
        meaning: documentation,
      }));
    }
    case "profiles":
      return (await profileNames(terminal)).map((word) => ({ word, meaning: "saved connection" }));
    case "topics":
      return fromCluster(terminal, target, async (admin) =>
        (await admin.listTopics())
          .filter(({ internal }) => !internal)
          .map(({ name, partitions }) => ({ word: name, meaning: plural(partitions, "partition") })),
      );
    case "mirrors":
      return fromCluster(terminal, target, async (admin) =>
        (await admin.mirror({ action: "describe" })).mirrors.map(({ name, phase }) => ({ word: name, meaning: phase })),
      );
    case "subjects":
      return inTime(() => subjectsOf(terminal, target));
    case "groups":
      return fromCluster(terminal, target, async (admin) =>
        (await admin.listGroups()).map(({ groupId, state }) => ({ word: groupId, meaning: state })),
      );
  }
}

async function subjectsOf(terminal: Terminal, flags: Completion["target"]): Promise<Candidate[]> {
  const { createRegistryClient } = await import("@moldau/serdes");
  const options = await registryOptions(await targetOf(flags, terminal), flags.registry, terminal);
  const registry = createRegistryClient({ ...options, timeoutMs: completionTimeoutMs });
  try {
    return (await registry.request<string[]>("GET", "/subjects")).map((word) => ({ word, meaning: "subject" }));
  } finally {
    registry.close();
  }
}

function fromCluster(
  terminal: Terminal,
  flags: TargetFlags,
  lookUpWith: (admin: Admin) => Promise<Candidate[]>,
): Promise<Candidate[]> {
  return inTime(async () => {
    const { bootstrap, tls, sasl } = await targetOf(flags, terminal);
    const client = await terminal.client();
    await terminal.reach(bootstrap);
    const admin = client.createAdmin({
      bootstrap,
      tls,
      sasl,
      clientId: "moldau-completion",
      timeoutMs: completionTimeoutMs,
    });
    try {
      return await lookUpWith(admin);
    } finally {
      await admin.close();
    }
  });
}

/** Sorts the candidates. There are none if the lookup fails or takes too long. */
async function inTime(lookUp: () => Promise<Candidate[]>): Promise<Candidate[]> {
  const candidates = await within<Candidate[], Candidate[]>(
    completionTimeoutMs,
    lookUp().catch(() => []),
    [],
  );
  return candidates.sort((a, b) => (a.word < b.word ? -1 : 1));
}
