import { ApiKey } from "@moldau/protocol";
import { createTopics } from "./19-create-topics";
import { deleteTopics } from "./20-delete-topics";
import { createAcls } from "./30-create-acls";
import { deleteAcls } from "./31-delete-acls";
import { alterConfigs, incrementalAlterConfigs } from "./33-alter-configs";
import { createPartitions } from "./37-create-partitions";
import { createDelegationToken, expireDelegationToken, renewDelegationToken } from "./38-delegation-tokens";
import { electLeaders } from "./43-elect-leaders";
import { alterPartitionReassignments } from "./45-alter-partition-reassignments";
import { listPartitionReassignments } from "./46-list-partition-reassignments";
import { alterClientQuotas } from "./49-alter-client-quotas";
import { alterUserScramCredentials } from "./51-alter-user-scram-credentials";
import { describeQuorum } from "./55-describe-quorum";
import { updateFeatures } from "./57-update-features";
import { unregisterBroker } from "./64-unregister-broker";
import { addRaftVoter } from "./80-add-raft-voter";
import { removeRaftVoter } from "./81-remove-raft-voter";
import { unregisterController } from "./94-unregister-controller";
import type { ControllerApi } from "./controller-api";

/** The APIs that the controller handles. The gateway tells clients which versions they may use. */
export const servedApis: ReadonlyMap<number, ControllerApi> = new Map<number, ControllerApi>([
  [ApiKey.CreateTopics, createTopics],
  [ApiKey.DeleteTopics, deleteTopics],
  [ApiKey.CreateAcls, createAcls],
  [ApiKey.DeleteAcls, deleteAcls],
  [ApiKey.AlterConfigs, alterConfigs],
  [ApiKey.CreatePartitions, createPartitions],
  [ApiKey.CreateDelegationToken, createDelegationToken],
  [ApiKey.RenewDelegationToken, renewDelegationToken],
  [ApiKey.ExpireDelegationToken, expireDelegationToken],
  [ApiKey.ElectLeaders, electLeaders],
  [ApiKey.IncrementalAlterConfigs, incrementalAlterConfigs],
  [ApiKey.AlterPartitionReassignments, alterPartitionReassignments],
  [ApiKey.ListPartitionReassignments, listPartitionReassignments],
  [ApiKey.AlterClientQuotas, alterClientQuotas],
  [ApiKey.AlterUserScramCredentials, alterUserScramCredentials],
  [ApiKey.DescribeQuorum, describeQuorum],
  [ApiKey.UpdateFeatures, updateFeatures],
  [ApiKey.UnregisterBroker, unregisterBroker],
  [ApiKey.UnregisterController, unregisterController],
  [ApiKey.AddRaftVoter, addRaftVoter],
  [ApiKey.RemoveRaftVoter, removeRaftVoter],
]);
