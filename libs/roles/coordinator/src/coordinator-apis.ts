import { ApiKey } from "@moldau/protocol";
import { offsetCommit } from "./apis/08-offset-commit";
import { offsetFetch } from "./apis/09-offset-fetch";
import { joinGroup } from "./apis/11-join-group";
import { heartbeat } from "./apis/12-heartbeat";
import { leaveGroup } from "./apis/13-leave-group";
import { syncGroup } from "./apis/14-sync-group";
import { describeGroups } from "./apis/15-describe-groups";
import { listGroups } from "./apis/16-list-groups";
import { initProducerId } from "./apis/22-init-producer-id";
import { addPartitionsToTxn } from "./apis/24-add-partitions-to-txn";
import { addOffsetsToTxn } from "./apis/25-add-offsets-to-txn";
import { endTxn } from "./apis/26-end-txn";
import { txnOffsetCommit } from "./apis/28-txn-offset-commit";
import { deleteGroups } from "./apis/42-delete-groups";
import { offsetDelete } from "./apis/47-offset-delete";
import { describeTransactions } from "./apis/65-describe-transactions";
import { listTransactions } from "./apis/66-list-transactions";
import { consumerGroupHeartbeat } from "./apis/68-consumer-group-heartbeat";
import { consumerGroupDescribe } from "./apis/69-consumer-group-describe";
import { shareGroupHeartbeat } from "./apis/76-share-group-heartbeat";
import { shareGroupDescribe } from "./apis/77-share-group-describe";
import {
  deleteShareGroupState,
  initializeShareGroupState,
  readShareGroupState,
  readShareGroupStateSummary,
  writeShareGroupState,
} from "./apis/83-share-group-state";
import { describeShareGroupOffsets } from "./apis/90-describe-share-group-offsets";
import { alterShareGroupOffsets } from "./apis/91-alter-share-group-offsets";
import { deleteShareGroupOffsets } from "./apis/92-delete-share-group-offsets";
import { streamsGroupHeartbeat } from "./apis/88-streams-group-heartbeat";
import { streamsGroupDescribe } from "./apis/89-streams-group-describe";
import type { ApiHandler } from "./apis/api";

/** The APIs of the coordinator. The gateway advertises their versions. */
export const servedApis: ReadonlyMap<number, ApiHandler> = new Map<number, ApiHandler>([
  [ApiKey.OffsetCommit, offsetCommit],
  [ApiKey.OffsetFetch, offsetFetch],
  [ApiKey.JoinGroup, joinGroup],
  [ApiKey.Heartbeat, heartbeat],
  [ApiKey.LeaveGroup, leaveGroup],
  [ApiKey.SyncGroup, syncGroup],
  [ApiKey.DescribeGroups, describeGroups],
  [ApiKey.ListGroups, listGroups],
  [ApiKey.InitProducerId, initProducerId],
  [ApiKey.AddPartitionsToTxn, addPartitionsToTxn],
  [ApiKey.AddOffsetsToTxn, addOffsetsToTxn],
  [ApiKey.EndTxn, endTxn],
  [ApiKey.TxnOffsetCommit, txnOffsetCommit],
  [ApiKey.DeleteGroups, deleteGroups],
  [ApiKey.OffsetDelete, offsetDelete],
  [ApiKey.DescribeTransactions, describeTransactions],
  [ApiKey.ListTransactions, listTransactions],
  [ApiKey.ConsumerGroupHeartbeat, consumerGroupHeartbeat],
  [ApiKey.ConsumerGroupDescribe, consumerGroupDescribe],
  [ApiKey.ShareGroupHeartbeat, shareGroupHeartbeat],
  [ApiKey.ShareGroupDescribe, shareGroupDescribe],
  [ApiKey.InitializeShareGroupState, initializeShareGroupState],
  [ApiKey.ReadShareGroupState, readShareGroupState],
  [ApiKey.WriteShareGroupState, writeShareGroupState],
  [ApiKey.DeleteShareGroupState, deleteShareGroupState],
  [ApiKey.ReadShareGroupStateSummary, readShareGroupStateSummary],
  [ApiKey.DescribeShareGroupOffsets, describeShareGroupOffsets],
  [ApiKey.AlterShareGroupOffsets, alterShareGroupOffsets],
  [ApiKey.DeleteShareGroupOffsets, deleteShareGroupOffsets],
  [ApiKey.StreamsGroupHeartbeat, streamsGroupHeartbeat],
  [ApiKey.StreamsGroupDescribe, streamsGroupDescribe],
]);
