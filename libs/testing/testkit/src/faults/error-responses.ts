// The response with which a whole request fails. Source: getErrorResponse of Kafka's request classes.
import type * as kafka from "@moldau/protocol";
import type { ApiName } from "../api";

type Build<Request, Response> = (request: Request, errorCode: number, version: number) => kafka.Draft<Response>;

function response<Request, Response>(build: Build<Request, Response>): Build<unknown, object> {
  return build as Build<unknown, object>;
}

const topLevel: Build<unknown, object> = (_request, errorCode) => ({ errorCode });

const perResource = response<kafka.AlterConfigsRequest, kafka.AlterConfigsResponse>(({ resources }, errorCode) => ({
  responses: resources.map(({ resourceType, resourceName }) => ({ resourceType, resourceName, errorCode })),
}));

const perCommit = response<kafka.OffsetCommitRequest, kafka.OffsetCommitResponse>(({ topics }, errorCode) => ({
  topics: topics.map(({ name, topicId, partitions }) => ({
    name,
    topicId,
    partitions: partitions.map(({ partitionIndex }) => ({ partitionIndex, errorCode })),
  })),
}));

const builders: Readonly<Record<ApiName, Build<unknown, object>>> = {
  Produce: response<kafka.ProduceRequest, kafka.ProduceResponse>(({ topicData }, errorCode) => ({
    responses: topicData.map(({ name, topicId, partitionData }) => ({
      name,
      topicId,
      partitionResponses: partitionData.map(({ index }) => ({ index, errorCode, baseOffset: -1 })),
    })),
  })),
  Fetch: response<kafka.FetchRequest, kafka.FetchResponse>(({ topics }, errorCode) => ({
    responses: topics.map(({ topic, topicId, partitions }) => ({
      topic,
      topicId,
      partitions: partitions.map(({ partition }) => ({
        partitionIndex: partition,
        errorCode,
        highWatermark: -1,
        records: new Uint8Array(),
      })),
    })),
  })),
  ListOffsets: response<kafka.ListOffsetsRequest, kafka.ListOffsetsResponse>(({ topics }, errorCode) => ({
    topics: topics.map(({ name, partitions }) => ({
      name,
      partitions: partitions.map(({ partitionIndex }) => ({ partitionIndex, errorCode })),
    })),
  })),
  Metadata: response<kafka.MetadataRequest, kafka.MetadataResponse>(({ topics }, errorCode, version) => ({
    topics: (topics ?? []).map(({ name, topicId }) => ({ name: name ?? "", topicId, errorCode })),
    ...(version >= 13 && !topics?.length && { errorCode }),
  })),
  FindCoordinator: response<kafka.FindCoordinatorRequest, kafka.FindCoordinatorResponse>(
    ({ coordinatorKeys }, errorCode, version) => {
      const none = { errorCode, nodeId: -1, port: -1 };
      return version < 4 ? none : { coordinators: coordinatorKeys.map((key) => ({ key, ...none })) };
    },
  ),
  JoinGroup: response<kafka.JoinGroupRequest, kafka.JoinGroupResponse>(({ memberId }, errorCode) => ({
    errorCode,
    memberId,
  })),
  SyncGroup: topLevel,
  Heartbeat: topLevel,
  LeaveGroup: topLevel,
  ConsumerGroupHeartbeat: topLevel,
  OffsetCommit: perCommit,
  OffsetFetch: response<kafka.OffsetFetchRequest, kafka.OffsetFetchResponse>((request, errorCode, version) => {
    if (version >= 8) return { groups: request.groups.map(({ groupId }) => ({ groupId, errorCode })) };
    if (version >= 2) return { errorCode };
    const topics = (request.topics ?? []).map(({ name, partitionIndexes }) => ({
      name,
      partitions: partitionIndexes.map((partitionIndex) => ({ partitionIndex, committedOffset: -1, errorCode })),
    }));
    return { topics };
  }),
  OffsetDelete: topLevel,
  OffsetForLeaderEpoch: response<kafka.OffsetForLeaderEpochRequest, kafka.OffsetForLeaderEpochResponse>(
    ({ topics }, errorCode) => ({
      topics: topics.map(({ topic, partitions }) => ({
        topic,
        partitions: partitions.map(({ partition }) => ({ partition, errorCode })),
      })),
    }),
  ),
  InitProducerId: (_request, errorCode) => ({ errorCode, producerId: -1, producerEpoch: -1 }),
  AddPartitionsToTxn: response<kafka.AddPartitionsToTxnRequest, kafka.AddPartitionsToTxnResponse>(
    ({ v3AndBelowTopics }, errorCode) => ({
      errorCode,
      resultsByTopicV3AndBelow: v3AndBelowTopics.map(({ name, partitions }) => ({
        name,
        resultsByPartition: partitions.map((partitionIndex) => ({ partitionIndex, partitionErrorCode: errorCode })),
      })),
    }),
  ),
  AddOffsetsToTxn: topLevel,
  TxnOffsetCommit: perCommit,
  EndTxn: topLevel,
  ShareGroupHeartbeat: topLevel,
  ShareFetch: topLevel,
  ShareAcknowledge: topLevel,
  ReadShareGroupState: response<kafka.ReadShareGroupStateRequest, kafka.ReadShareGroupStateResponse>(
    ({ topics }, errorCode) => ({
      results: topics.map(({ topicId, partitions }) => ({
        topicId,
        partitions: partitions.map(({ partition }) => ({ partition, errorCode })),
      })),
    }),
  ),
  StreamsGroupHeartbeat: topLevel,
  CreateTopics: response<kafka.CreateTopicsRequest, kafka.CreateTopicsResponse>(({ topics }, errorCode) => ({
    topics: topics.map(({ name }) => ({ name, errorCode })),
  })),
  DeleteTopics: response<kafka.DeleteTopicsRequest, kafka.DeleteTopicsResponse>(
    ({ topics, topicNames }, errorCode) => ({
      responses: [...topics, ...topicNames.map((name) => ({ name }))].map((topic) => ({ ...topic, errorCode })),
    }),
  ),
  CreatePartitions: response<kafka.CreatePartitionsRequest, kafka.CreatePartitionsResponse>(
    ({ topics }, errorCode) => ({
      results: topics.map(({ name }) => ({ name, errorCode })),
    }),
  ),
  DeleteRecords: response<kafka.DeleteRecordsRequest, kafka.DeleteRecordsResponse>(({ topics }, errorCode) => ({
    topics: topics.map(({ name, partitions }) => ({
      name,
      partitions: partitions.map(({ partitionIndex }) => ({ partitionIndex, lowWatermark: -1, errorCode })),
    })),
  })),
  DescribeConfigs: response<kafka.DescribeConfigsRequest, kafka.DescribeConfigsResponse>(
    ({ resources }, errorCode) => ({
      results: resources.map(({ resourceType, resourceName }) => ({ resourceType, resourceName, errorCode })),
    }),
  ),
  AlterConfigs: perResource,
  IncrementalAlterConfigs: perResource,
  ListGroups: topLevel,
  DescribeGroups: response<kafka.DescribeGroupsRequest, kafka.DescribeGroupsResponse>(({ groups }, errorCode) => ({
    groups: groups.map((groupId) => ({ groupId, errorCode })),
  })),
  ConsumerGroupDescribe: response<kafka.ConsumerGroupDescribeRequest, kafka.ConsumerGroupDescribeResponse>(
    ({ groupIds }, errorCode) => ({ groups: groupIds.map((groupId) => ({ groupId, errorCode })) }),
  ),
  DeleteGroups: response<kafka.DeleteGroupsRequest, kafka.DeleteGroupsResponse>(({ groupsNames }, errorCode) => ({
    results: groupsNames.map((groupId) => ({ groupId, errorCode })),
  })),
  DescribeCluster: topLevel,
  SaslAuthenticate: topLevel,
};

export const apiNames = Object.keys(builders) as ApiName[];

export function errorResponse(api: ApiName, request: unknown, errorCode: number, version: number): object {
  return builders[api](request, errorCode, version);
}
