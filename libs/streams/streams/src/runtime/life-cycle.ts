// What an engine does next with itself and its topologies. It returns actions, and the engine reports when each has ended.
//
// The engine:   waiting → running      the first topology is prepared, so one that cannot start has not joined the group
//               any → stopping         all topologies are then released together, and no further action follows
//
// A topology:   preparing → hosted → unloading → preparing     its topics or upstream tasks have changed
//               hosted, unloading → retiring → gone            it is removed, or has failed
//               preparing → cancelled → retiring               its preparation must end first
import { assert } from "@moldau/base";

type Phase = "preparing" | "hosted" | "unloading" | "cancelled" | "retiring";

export type LifeEvent = "add" | "prepared" | "changed" | "unloaded" | "remove" | "retired";

/**
 * - prepare, prepareAgain: check the topics and create the tasks. Only prepareAgain retries during an outage. Both end with
 * "prepared".
 * - host: offer the tasks to the group.
 * - unload: discard uncommitted work and close the tasks. It ends with "unloaded".
 * - retire: commit and close the tasks. It ends with "retired".
 * - finish: release the state directory, and report the outcome.
 * - run, stop: concern the engine.
 */
export type LifeAction = "prepare" | "prepareAgain" | "host" | "unload" | "retire" | "finish" | "run" | "stop";

export class LifeCycle<T> {
  private engine: "waiting" | "running" | "stopping" = "waiting";
  private readonly phases = new Map<T, Phase>();

  /** An application stops with its only topology, whereas a runtime outlasts its topologies. */
  constructor(private readonly mode: "application" | "runtime") {}

  phaseOf(topology: T): Phase | undefined {
    return this.phases.get(topology);
  }

  stop(): void {
    this.engine = "stopping";
  }

  step(topology: T, event: LifeEvent): LifeAction[] {
    if (this.engine === "stopping") return [];
    const phase = this.phases.get(topology);
    const expect = (...allowed: (Phase | undefined)[]): void =>
      assert(allowed.includes(phase), `${event} for a topology that is ${phase}`);
    const enter = (next: Phase, ...actions: LifeAction[]): LifeAction[] => {
      this.phases.set(topology, next);
      return actions;
    };
    switch (event) {
      case "add":
        expect(undefined);
        return enter("preparing", "prepare");
      case "prepared":
        expect("preparing", "cancelled");
        if (phase === "cancelled") return enter("retiring", "retire");
        if (this.engine === "running") return enter("hosted", "host");
        this.engine = "running";
        return enter("hosted", "run", "host");
      case "changed":
        return phase === "hosted" ? enter("unloading", "unload") : [];
      case "unloaded":
        return phase === "unloading" ? enter("preparing", "prepareAgain") : [];
      case "remove":
        if (this.mode === "application") {
          this.stop();
          return ["stop"];
        }
        if (phase === "preparing") return enter("cancelled");
        return phase === "hosted" || phase === "unloading" ? enter("retiring", "retire") : [];
      case "retired":
        expect("retiring");
        this.phases.delete(topology);
        return ["finish"];
    }
  }
}
