// kafkajs writes the layout of version 0 with the version that an assigner gives it; NestJS, for example, passes 1.
import { consumerProtocol } from "@moldau/client";
import type { ISerializer, MemberAssignment, MemberMetadata } from "../api";
import { assignmentOf, partitionsOf } from "../partitions";

const VERSION_BYTES = 2;

function withVersion(bytes: Uint8Array, version: number): Buffer {
  const copy = Buffer.from(bytes);
  copy.writeInt16BE(version);
  return copy;
}

export const AssignerProtocol: {
  MemberMetadata: ISerializer<MemberMetadata>;
  MemberAssignment: ISerializer<MemberAssignment>;
} = {
  MemberMetadata: {
    encode: ({ version, topics, userData }) =>
      withVersion(consumerProtocol.writeSubscription({ topics, userData: Buffer.from(userData ?? []) }), version),
    decode(bytes) {
      if (bytes.length < VERSION_BYTES) return null;
      const { topics, userData } = consumerProtocol.readSubscription(withVersion(bytes, 0));
      return { version: bytes.readInt16BE(), topics: [...topics], userData: Buffer.from(userData ?? []) };
    },
  },
  MemberAssignment: {
    encode({ version, assignment, userData }) {
      const partitions = partitionsOf(assignment);
      return withVersion(
        consumerProtocol.writeAssignment({ partitions, userData: Buffer.from(userData ?? []) }),
        version,
      );
    },
    decode(bytes) {
      if (bytes.length < VERSION_BYTES) return null;
      const { partitions, userData } = consumerProtocol.readAssignment(withVersion(bytes, 0));
      return {
        version: bytes.readInt16BE(),
        assignment: assignmentOf(partitions),
        userData: Buffer.from(userData ?? []),
      };
    },
  },
};
