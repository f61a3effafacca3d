import { KafkaError, type KafkaErrorCode, type NodeId, type Uuid } from "@moldau/base";
import type { Voter, VoterEndpoint } from "@moldau/raft";
import { within } from "@moldau/timers";
import { sleep } from "@moldau/timers";
import { QUORUM_LISTENER } from "./addresses";
import { NotLeaderError, ProposalRefusedError, type Quorum, type VoterState } from "./quorum";

export interface VoterChangeOutcome {
  readonly errorCode: KafkaErrorCode;
  readonly errorMessage: string | null;
}

export interface NewVoter {
  readonly id: NodeId;
  readonly directoryId: Uuid;
  readonly endpoints: readonly VoterEndpoint[];
  /** False: the response does not wait for the commit. */
  readonly ackWhenCommitted: boolean;
  /** The timeout for the new voter to catch up. The same timeout then applies to the commit of the change. */
  readonly timeoutMs: number;
}

const done: VoterChangeOutcome = { errorCode: KafkaError.NONE, errorMessage: null };
const STEP_MS = 50;
const TIMEOUT_MS_MAX = 60_000;
/** A controller that had the whole log within this time has caught up, even if there are newer entries. */
const CAUGHT_UP_MS = 1000;

type ChangeableQuorum = Pick<Quorum, "describe" | "changeVoters" | "convertStaticVoters" | "nodeId">;

/**
 * Adds and removes voters, one change at a time. If a change is not possible yet, the response is REQUEST_TIMED_OUT, and the client tries
 * again (KIP-853). Source: Kafka's AddVoterHandler and RemoveVoterHandler.
 */
export class VoterChanges {
  #pending = false;

  constructor(
    private readonly quorum: ChangeableQuorum,
    private readonly nowMs: () => number,
  ) {}

  /** @throws NotLeaderError */
  async add(voter: NewVoter): Promise<VoterChangeOutcome> {
    const { id, directoryId, endpoints } = voter;
    if (!endpoints.some(({ name }) => name === QUORUM_LISTENER)) {
      const given = endpoints.map(({ name }) => name).join(", ") || "none";
      return refuse(
        KafkaError.INVALID_REQUEST,
        `Controllers reach each other on listener ${QUORUM_LISTENER}; the request has listeners ${given}.`,
      );
    }
    return this.#exclusively(async () => {
      const { voters } = this.quorum.describe();
      if (voters.some((each) => each.id === id)) {
        return refuse(
          KafkaError.DUPLICATE_VOTER,
          `Voter ${id} is already part of the quorum: ${namesOf(voters)}. Remove it first if it lost its disk.`,
        );
      }
      const timeoutMs = Math.min(TIMEOUT_MS_MAX, Math.max(0, voter.timeoutMs));
      if (!(await this.#untilCaughtUp(voter, timeoutMs))) {
        return refuse(
          KafkaError.REQUEST_TIMED_OUT,
          `Controller ${id} with directory ${directoryId} does not have the whole metadata log yet. Is it running, and is that its directory.id?`,
        );
      }
      return this.#change(
        [...this.#voters(), { id, directoryId, endpoints }],
        voter.ackWhenCommitted ? timeoutMs : undefined,
      );
    });
  }

  /** @throws NotLeaderError */
  async remove(key: { id: NodeId; directoryId: Uuid }, timeoutMs: number): Promise<VoterChangeOutcome> {
    return this.#exclusively(async () => {
      const { voters } = this.quorum.describe();
      const rest = this.#voters().filter(({ id, directoryId }) => id !== key.id || directoryId !== key.directoryId);
      if (rest.length === voters.length) {
        return refuse(
          KafkaError.VOTER_NOT_FOUND,
          `Voter ${key.id} with directory ${key.directoryId} is not part of the quorum: ${namesOf(voters)}.`,
        );
      }
      if (rest.length === 0) {
        return refuse(KafkaError.INVALID_REQUEST, `Voter ${key.id} is the only voter; a quorum needs at least one.`);
      }
      return this.#change(rest, timeoutMs);
    });
  }

  async #exclusively(work: () => Promise<VoterChangeOutcome>): Promise<VoterChangeOutcome> {
    const { kraftVersion, votersSettled } = this.quorum.describe();
    if (kraftVersion === 0) {
      return refuse(
        KafkaError.UNSUPPORTED_VERSION,
        "The voters are fixed by controller.quorum.voters (kraft.version 0). " +
          "Raise the feature kraft.version to 1 first.",
      );
    }
    if (this.#pending || !votersSettled) {
      return refuse(KafkaError.REQUEST_TIMED_OUT, "Another voter change is in progress; try again later.");
    }
    this.#pending = true;
    try {
      return await work();
    } catch (error) {
      if (error instanceof ProposalRefusedError) return refuse(KafkaError.REQUEST_TIMED_OUT, error.message);
      throw error;
    } finally {
      this.#pending = false;
    }
  }

  #voters(): Voter[] {
    return this.quorum.describe().voters.map(({ id, directoryId, endpoints }) => ({ id, directoryId, endpoints }));
  }

  async #untilCaughtUp(voter: NewVoter, timeoutMs: number): Promise<boolean> {
    for (let leftMs = timeoutMs; ; leftMs -= STEP_MS) {
      const { observers, leaderId } = this.quorum.describe();
      if (leaderId !== this.quorum.nodeId) throw new NotLeaderError(leaderId);
      const found = observers.find(({ id, directoryId }) => id === voter.id && directoryId === voter.directoryId);
      if (found?.lag === 0 || (found !== undefined && this.nowMs() - found.lastCaughtUpMs < CAUGHT_UP_MS)) return true;
      if (leftMs <= 0) return false;
      await sleep(STEP_MS);
    }
  }

  /** Without `timeoutMs`, this does not wait for the commit. */
  async #change(voters: readonly Voter[], timeoutMs: number | undefined): Promise<VoterChangeOutcome> {
    const committed = this.quorum.changeVoters(voters).then(() => done);
    if (timeoutMs === undefined) {
      // The quorum rejects changes immediately. Later errors are ignored.
      return Promise.race([committed, new Promise<VoterChangeOutcome>((resolve) => setImmediate(() => resolve(done)))]);
    }
    const late = refuse(KafkaError.REQUEST_TIMED_OUT, "The change is written, but not committed yet.");
    return within(timeoutMs, committed, late);
  }
}

function refuse(errorCode: KafkaErrorCode, errorMessage: string): VoterChangeOutcome {
  return { errorCode, errorMessage };
}

function namesOf(voters: readonly VoterState[]): string {
  return voters.map(({ id, directoryId }) => `${id} (${directoryId})`).join(", ");
}
