import { type Assignment, type FollowerStream, PartitionReplica, StreamWindow } from "@moldau/partition";
import { headerOf } from "../../../../libs/cores/partition/src/testing/batches";
import { expect, type Scenario } from "./scenario";

const LAG_MAX_MS = 10_000;
const assignment: Assignment = { leaderId: 1, leaderEpoch: 3, partitionEpoch: 5, replicas: [1, 2], isr: [1, 2] };
const fetch = { replicaId: 2, fetchOffset: 5, logStartOffset: 0, nodeEpoch: 12, eligible: true };

/** A leader with five records, and the stream of a follower that by default has them too. */
function streaming({ epochEndOffset = 5, fetchOffset = 5 } = {}): { leader: PartitionReplica; stream: FollowerStream } {
  const leader = new PartitionReplica({
    nodeId: 1,
    settings: { minInsyncReplicas: 1, replicaLagTimeMaxMs: LAG_MAX_MS, producerIdExpirationMs: 86_400_000 },
    logStartOffset: 0,
    logEndOffset: 5,
    highWatermark: 0,
  });
  leader.assign(assignment, 0);
  const epochEnd = { epoch: 1, endOffset: epochEndOffset };
  const join = { fetch: { ...fetch, fetchOffset }, leaderEpoch: 3, lastFetchedEpoch: 1, epochEnd };
  return { leader, stream: leader.openStream(join, new StreamWindow(1e9), 0)! };
}

function push(leader: PartitionReplica, stream: FollowerStream, nowMs: number): void {
  const fromOffset = leader.assignedEndOffset;
  leader.append({ header: headerOf({}), leaderEpoch: -1, ownerEpoch: -1, acks: -1, nowMs });
  leader.offerToStream(stream, { fromOffset, endOffset: fromOffset + 1, sizeBytes: 100 }, nowMs);
  leader.onWritten(fromOffset + 1, 100, nowMs);
}

export const scenarios: Readonly<Record<string, Scenario>> = {
  "a follower that joins before the end of the log gets the missing batches first": () => {
    const { leader, stream } = streaming({ fetchOffset: 3 });
    expect(stream.state.at === "joining" && stream.pushedEnd === 3, "offsets 3 and 4 are still to be pushed");
    expect(leader.highWatermark === 3, "they are not committed");
  },

  "a stream ends with its leader epoch": () => {
    const { leader, stream } = streaming();
    leader.assign({ ...assignment, leaderId: 2, leaderEpoch: 4, partitionEpoch: 6 }, 0);
    expect(stream.state.at === "ended", "a follower pushes nothing");
  },

  "a stream ends when its follower leaves the ISR": () => {
    const { leader, stream } = streaming();
    leader.assign({ ...assignment, isr: [1], partitionEpoch: 6 }, 0);
    expect(stream.state.at === "ended", "the follower has to fetch");
  },

  "a delayed fetch ends the stream": () => {
    const { leader, stream } = streaming();
    leader.onFollowerFetch({ ...fetch, fetchOffset: 2 }, 0);
    expect(stream.state.at === "ended", "the follower has to report its offset again");
  },

  "a follower with a diverged log cannot stream": () => {
    expect(streaming({ epochEndOffset: 4 }).stream === undefined, "the follower has to truncate first");
  },

  "the first batch after a long pause does not shrink the ISR": () => {
    const { leader, stream } = streaming();
    push(leader, stream, 10 * LAG_MAX_MS);
    expect(leader.proposeIsr(11, 10 * LAG_MAX_MS + 1) === undefined, "the follower has lagged for 1 ms");
  },

  "a follower with batches in transit stays in the ISR": () => {
    const { leader, stream } = streaming();
    for (let i = 0; i < 3; i++) push(leader, stream, 0);
    for (let nowMs = 0; nowMs < 3 * LAG_MAX_MS; nowMs += 500) {
      push(leader, stream, nowMs);
      leader.onStreamProgress(stream, { logEndOffset: leader.logEndOffset - 3, logStartOffset: 0 }, nowMs);
      expect(leader.proposeIsr(11, nowMs) === undefined, "the follower is only three batches behind");
    }
  },
};
