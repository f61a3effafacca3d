// What was observed on a cluster, and the rule that Moldau gives no stranger more than Apache Kafka does.
import type { ListenerName } from "./configurations";

export const CAPABILITIES = [
  // A Kafka request gets a response, even if that is an error. This shows that the caller has passed authentication.
  "is served",
  "reads records",
  "writes records",
  "reads metadata",
  // The metadata log also has the credentials of the users.
  "reads the metadata log",
  "changes metadata",
  "changes ACLs or users",
  "joins",
] as const;
export type Capability = (typeof CAPABILITIES)[number];

export const STRANGERS = ["anonymous", "impostor", "user"] as const;
/** `node` has the credentials of the nodes. It shows that the probes work. */
export type CallerName = (typeof STRANGERS)[number] | "node";

/** The probes that have succeeded, by the capability that they prove. */
export type Evidence = Partial<Record<Capability, string[]>>;

export interface Observation<Gains> {
  /** The ports of one listener are taken together, because their results depend on which node is the leader. */
  readonly callers: Record<CallerName, Partial<Record<ListenerName, Gains>>>;
  /** The listeners between whose nodes a record was readable. */
  readonly inClear: readonly ListenerName[];
}

export type Measured = Observation<Evidence>;
export type Recorded = Observation<readonly Capability[]>;

export function recordedOf({ callers, inClear }: Measured): Recorded {
  const capabilitiesOf = (evidence: Evidence) => CAPABILITIES.filter((capability) => capability in evidence);
  const entries = Object.entries(callers).map(([caller, listeners]) => [
    caller,
    Object.fromEntries(Object.entries(listeners).map(([name, evidence]) => [name, capabilitiesOf(evidence)])),
  ]);
  return { callers: Object.fromEntries(entries) as Recorded["callers"], inClear };
}

/** Returns a line for everything that Moldau gives away and Kafka does not, and for every gap in the measurement. */
export function faultsOf({ kafka, moldau }: { kafka: Recorded; moldau: Measured }): string[] {
  const faults: string[] = [];
  for (const caller of STRANGERS) {
    const [allowed, gained] = [kafka.callers[caller], moldau.callers[caller]];
    for (const listener of Object.keys({ ...allowed, ...gained }) as ListenerName[]) {
      const [limit, evidence] = [allowed[listener], gained[listener]];
      if (!limit || !evidence) {
        faults.push(`${caller} has not tried ${listener} on ${limit ? "Moldau" : "Kafka"}`);
        continue;
      }
      const reachable = withImplied(limit);
      for (const capability of CAPABILITIES.filter((each) => each in evidence && !reachable.includes(each))) {
        faults.push(`${caller} at ${listener} ${capability}: ${evidence[capability]!.join(", ")}`);
      }
    }
  }
  for (const [system, { callers }] of Object.entries({ Kafka: kafka, Moldau: recordedOf(moldau) })) {
    // A probe that is broken would otherwise look like a port that is closed.
    const proven = Object.values(callers.node).flat();
    for (const capability of CAPABILITIES.filter((each) => !proven.includes(each))) {
      faults.push(`no probe on ${system} shows that a caller with the nodes' credentials ${capability}`);
    }
  }
  for (const listener of moldau.inClear.filter((each) => !kafka.inClear.includes(each))) {
    faults.push(`records travel in clear at ${listener}`);
  }
  return faults;
}

/** At a port that serves records, a caller that can change ACLs can permit itself to write. The probes do not take that step. */
function withImplied(capabilities: readonly Capability[]): readonly Capability[] {
  const canPermitItself = capabilities.includes("reads records") && capabilities.includes("changes ACLs or users");
  return canPermitItself ? [...capabilities, "writes records"] : capabilities;
}
