// The kinds of checks whose inputs come from a release's own generators and manual.
import type { Comparison } from "../comparison";
import { compareClientCalls } from "./client-calls";
import { codeBlocks } from "./code-blocks";
import { copies } from "./copies";
import { type Run, runHistories, type Workload } from "./histories";
import { queries } from "./queries";
import { compareTutorials } from "./tutorials";
import { views } from "./views";

export const GENERATED_KINDS = ["queries", "views", "copies", "code-blocks", "client-calls", "tutorials"] as const;
export type GeneratedKind = (typeof GENERATED_KINDS)[number];

/** These use different names, so they share their clusters. */
const SHARING: Partial<Record<GeneratedKind, Workload>> = { queries, views, copies };

export function isGenerated(kind: string): kind is GeneratedKind {
  return GENERATED_KINDS.some((each) => each === kind);
}

/** One seed. The inputs of a kind do not depend on which other kinds are selected. */
export class GeneratedInputs {
  private shared: Promise<Map<GeneratedKind, Comparison>> | undefined;

  constructor(
    private readonly run: Run,
    private readonly selected: readonly GeneratedKind[],
  ) {}

  async compare(kind: GeneratedKind): Promise<Comparison> {
    const { run, selected } = this;
    if (kind === "client-calls") return compareClientCalls(run);
    if (kind === "tutorials") return compareTutorials(run);
    if (kind === "code-blocks") return (await runHistories(run, new Map([[kind, codeBlocks]]))).get(kind)!;
    this.shared ??= runHistories(
      run,
      new Map(selected.filter((each) => each in SHARING).map((each) => [each, SHARING[each]!])),
    );
    return (await this.shared).get(kind)!;
  }
}
