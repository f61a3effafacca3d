/** The parts of V8's CPU profile format that are used here. */
export interface CpuProfile {
  /** The call tree, root first. A function has one node per call path. */
  nodes: readonly { id: number; callFrame: CallFrame; children?: readonly number[] }[];
  /** The running node of each sample, by id. */
  samples: readonly number[];
  /** Microseconds since the previous sample; for the first one, since the start. */
  timeDeltas: readonly number[];
}

export interface CallFrame {
  functionName: string;
  /** A file URL; `node:…` for Node's own JavaScript; empty for native code and V8's `(root)`, `(program)` etc. */
  url: string;
  /** Starts at 0. */
  lineNumber: number;
  columnNumber: number;
}

export const functionNameOf = ({ functionName }: CallFrame): string => functionName || "(anonymous)";

/** Self time of each node by id, in microseconds. Idle time is excluded. */
export function busySelfUs({ nodes, samples, timeDeltas }: CpuProfile): Map<number, number> {
  const idle = new Set(nodes.filter(({ callFrame }) => callFrame.functionName === "(idle)").map(({ id }) => id));
  const selfUs = new Map<number, number>();
  for (const [i, id] of samples.entries()) {
    // V8 sometimes writes samples out of order, with a negative time.
    if (!idle.has(id)) selfUs.set(id, (selfUs.get(id) ?? 0) + Math.max(0, timeDeltas[i]!));
  }
  return selfUs;
}

/** The functions with the largest self time, as lines with share of the busy time, function and file. */
export function topOfProfile(text: string, countMax: number): string[] {
  const profile = JSON.parse(text) as CpuProfile;
  const nodeUs = busySelfUs(profile);
  const selfUs = new Map<string, number>();
  let busyUs = 0;
  for (const { id, callFrame } of profile.nodes) {
    const tookUs = nodeUs.get(id);
    if (tookUs === undefined) continue;
    const { url, lineNumber } = callFrame;
    const name = `${functionNameOf(callFrame)}${url === "" ? "" : ` ${url.split("/").slice(-1)[0]}:${lineNumber + 1}`}`;
    busyUs += tookUs;
    selfUs.set(name, (selfUs.get(name) ?? 0) + tookUs);
  }
  return [...selfUs]
    .sort((a, b) => b[1] - a[1])
    .slice(0, countMax)
    .map(([name, us]) => `${((100 * us) / busyUs).toFixed(1).padStart(5)} %  ${name}`);
}
