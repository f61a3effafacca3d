// The APIs of share groups (KIP-932).
import {
  readAlterShareGroupOffsetsResponse,
  readDeleteShareGroupOffsetsResponse,
  readDescribeShareGroupOffsetsResponse,
  readShareAcknowledgeResponse,
  readShareFetchResponse,
  readShareGroupDescribeResponse,
  readShareGroupHeartbeatResponse,
  writeAlterShareGroupOffsetsRequest,
  writeDeleteShareGroupOffsetsRequest,
  writeDescribeShareGroupOffsetsRequest,
  writeShareAcknowledgeRequest,
  writeShareFetchRequest,
  writeShareGroupDescribeRequest,
  writeShareGroupHeartbeatRequest,
} from "@moldau/protocol";
import { call } from "../calls";

export const shareCalls = {
  heartbeat: call(76, writeShareGroupHeartbeatRequest, readShareGroupHeartbeatResponse),
  describe: call(77, writeShareGroupDescribeRequest, readShareGroupDescribeResponse),
  fetch: call(78, writeShareFetchRequest, readShareFetchResponse),
  acknowledge: call(79, writeShareAcknowledgeRequest, readShareAcknowledgeResponse),
  describeOffsets: call(90, writeDescribeShareGroupOffsetsRequest, readDescribeShareGroupOffsetsResponse),
  alterOffsets: call(91, writeAlterShareGroupOffsetsRequest, readAlterShareGroupOffsetsResponse),
  deleteOffsets: call(92, writeDeleteShareGroupOffsetsRequest, readDeleteShareGroupOffsetsResponse),
} as const;
