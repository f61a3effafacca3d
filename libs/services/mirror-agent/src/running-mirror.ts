import { setMaxListeners } from "node:events";
import { timerMs } from "@moldau/base";
import { type Mirror, mirrorsOf } from "@moldau/metadata";
import { activeGateways, gatewayFor } from "@moldau/mirror";
import { Copier } from "./copy/copier";
import type { FetchMemory } from "./copy/fetch-limits";
import { Forwarder } from "./copy/forwarder";
import type { LocalCluster } from "./local-cluster";
import type { Session } from "./session";
import { Source } from "./source/source";
import { readStoredSource } from "./source/stored-source";
import { drainMsOf } from "./supervise/promotion";
import { Supervisor } from "./supervise/supervisor";

/** Any gateway ends a drain that is overdue by this long, since its supervisor has failed. */
const OVERDUE_MS = 1_400;

function abortable(): AbortController {
  const controller = new AbortController();
  setMaxListeners(0, controller.signal);
  return controller;
}

/** All that a gateway does for one mirror, with one set of connection settings. */
export class RunningMirror {
  readonly session: Session;
  readonly forwarder: Forwarder;
  readonly #copier: Copier;
  readonly #life = abortable();
  #mirror: Mirror;
  #supervision: { supervisor: Supervisor; life: AbortController } | undefined;
  #drain: { id: string; timer: NodeJS.Timeout } | undefined;

  private constructor(
    private readonly parts: { local: LocalCluster; source: Source; memory: FetchMemory },
    mirror: Mirror,
  ) {
    this.#mirror = mirror;
    this.session = this.#sessionUntil(this.#life.signal);
    this.forwarder = new Forwarder(this.session);
    this.#copier = new Copier(this.session, parts.memory, this.forwarder);
    this.noteMetadata();
  }

  static async start(local: LocalCluster, mirror: Mirror, memory: FetchMemory): Promise<RunningMirror> {
    const source = await Source.open(await readStoredSource(local, mirror.name), mirror.sourceClusterId);
    return new RunningMirror({ local, source, memory }, mirror);
  }

  #sessionUntil(signal: AbortSignal): Session {
    const { local, source } = this.parts;
    const { name } = this.#mirror;
    // After the mirror's deletion, its last known state is returned, because work that is in progress still needs it.
    const current = () => (this.#mirror = mirrorsOf(local.image).get(name) ?? this.#mirror);
    return {
      name,
      get mirror() {
        return current();
      },
      source,
      local,
      signal,
    };
  }

  noteMetadata(): void {
    const { local, name, signal } = this.session;
    if (signal.aborted) return;
    this.#copier.callLeaders();
    this.#watchDrain();
    if (gatewayFor(name, activeGateways(local.image)) !== local.context.nodeId) {
      this.#supervision?.life.abort();
      this.#supervision = undefined;
    } else if (this.#supervision === undefined) {
      const life = abortable();
      this.#supervision = { supervisor: new Supervisor(this.#sessionUntil(life.signal)), life };
    } else this.#supervision.supervisor.noteMetadata();
  }

  pendingWork(): string[] {
    return this.#copier.pendingWork().map((work) => `mirror ${this.session.name} ${work}`);
  }

  #watchDrain(): void {
    const { local, name, mirror } = this.session;
    const promotionId = mirror.phase === "draining" ? mirror.promotion?.id : undefined;
    if (promotionId === this.#drain?.id) return;
    clearTimeout(this.#drain?.timer);
    this.#drain = undefined;
    if (promotionId === undefined) return;
    const reasons = ["The gateway that ran the promotion has failed. Try again."];
    const decline = () => void local.change(name, { kind: "decline", promotionId, reasons }).catch(() => undefined);
    this.#drain = { id: promotionId, timer: setTimeout(decline, timerMs(drainMsOf(mirror.promotion!) + OVERDUE_MS)) };
  }

  stop(): Promise<void> {
    this.#life.abort();
    this.#supervision?.life.abort();
    clearTimeout(this.#drain?.timer);
    return this.parts.source.close();
  }
}
