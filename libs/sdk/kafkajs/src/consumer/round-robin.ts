import type { PartitionAssigner } from "../api";
import { assignmentOf } from "../partitions";
import { AssignerProtocol } from "./assigner-protocol";

const userData = Buffer.alloc(0);

/** It has the name and the result of kafkajs's assigner, so that both libraries can share a group. */
const roundRobin: PartitionAssigner = ({ cluster }) => ({
  name: "RoundRobinAssigner",
  version: 0,
  protocol({ topics }) {
    return {
      name: this.name,
      metadata: AssignerProtocol.MemberMetadata.encode({ version: this.version, topics, userData }),
    };
  },
  async assign({ members, topics }) {
    const all = topics.flatMap((topic) =>
      cluster.findTopicPartitionMetadata(topic).map(({ partitionId }) => ({ topic, partition: partitionId })),
    );
    const ids = members.map(({ memberId }) => memberId).sort();
    return ids.slice(0, all.length).map((memberId, turn) => {
      const assignment = assignmentOf(all.filter((_, index) => index % ids.length === turn));
      return {
        memberId,
        memberAssignment: AssignerProtocol.MemberAssignment.encode({ version: this.version, assignment, userData }),
      };
    });
  },
});

export const PartitionAssigners: { roundRobin: PartitionAssigner } = { roundRobin };
