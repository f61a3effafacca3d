import { activeTraceparent } from "../opentelemetry";
import type { Admin, CreateAdmin } from "../api";
import { Cluster } from "../cluster";
import { authorizedOperations, createAcls, deleteAcls, describeAcls } from "./acls";
import { readOptions } from "../options";
import { scheduleAdmin } from "../schedules/schedule-admin";
import { addRaftVoter, describeCluster, describeQuorum, features, removeRaftVoter } from "./cluster-info";
import { alterConfigs, describeConfigs, topicConfigValues } from "./configs";
import { commitOffsets, committedOffsets, deleteGroup, describeGroups, listGroups } from "./groups";
import { changeJob, changeJobs, countJobs } from "./change-jobs";
import { alterClientQuotas, describeClientQuotas } from "./client-quotas";
import {
  createDelegationToken,
  describeDelegationTokens,
  expireDelegationToken,
  renewDelegationToken,
} from "./delegation-tokens";
import { deleteOffsets } from "./delete-offsets";
import { deleteRecords } from "./delete-records";
import { describeNodes } from "./describe-nodes";
import { describeTopicPartitions } from "./describe-topic-partitions";
import { decommissionBroker, describeBalancer } from "./balancer";
import { acknowledgeLosses, compareReplicas } from "./compare-replicas";
import { electLeaders } from "./elect-leaders";
import { apiVersions, describeEndpoints, unregisterBroker, unregisterController } from "./endpoints";
import { describeFeatures, updateFeatures } from "./features";
import { findTruncations } from "./find-truncations";
import { listJobs } from "./jobs";
import { listConfigResources } from "./list-config-resources";
import { listOffsets } from "./list-offsets";
import { alterReplicaLogDirs, describeLogDirs } from "./log-dirs";
import { offsetsFor } from "./offsets-for";
import { changeWorkload, describePipeline, describeWorkloads, listClients, reportService } from "./pipeline";
import { readRecords } from "./read-records";
import { recordTimestamps } from "./record-timestamps";
import { removeGroupMember } from "./remove-group-member";
import { replicaBatches } from "./replica-batches";
import { listReassignments, reassignPartitions } from "./reassignments";
import { alterUserScramCredentials, describeUserScramCredentials } from "./scram-credentials";
import { describeStreamsGroups } from "./streams-groups";
import {
  alterShareGroupOffsets,
  deleteShareGroupOffsets,
  describeShareGroupOffsets,
  describeShareGroups,
} from "./share-groups";
import {
  abortTransaction,
  describeProducers,
  describeTransactions,
  fenceProducer,
  listTransactions,
} from "./transactions";
import { mirror } from "./mirrors";
import { checkedAdmin } from "./checked-admin";
import { policies } from "./policies";
import { createQueue, groupIdOf, setQueuePaused } from "./queues";
import { tenantAdmin } from "./tenants";
import {
  createPartitions,
  createTopic,
  deleteTopic,
  deleteTopics,
  describeTopics,
  listGrowingTopics,
  listTopics,
} from "./topics";

/** Creates an admin client. It connects with the first call; each call retries retriable errors within `timeoutMs`. */
export const createAdmin: CreateAdmin = (options): Admin =>
  checkedAdmin(adminOf(new Cluster({ traceparent: activeTraceparent, ...readOptions("createAdmin", options) })));

export function adminOf(cluster: Cluster): Admin {
  return {
    describeCluster: () => describeCluster(cluster),
    describeNodes: () => describeNodes(cluster),
    describePipeline: (options) => describePipeline(cluster, options),
    listClients: (query) => listClients(cluster, query),
    reportService: (report) => reportService(cluster, report),
    describeWorkloads: (options) => describeWorkloads(cluster, options),
    changeWorkload: (change) => changeWorkload(cluster, change),
    listTopics: () => listTopics(cluster),
    listGrowingTopics: () => listGrowingTopics(cluster),
    describeTopics: (names) => describeTopics(cluster, names),
    createTopic: (topic) => createTopic(cluster, topic),
    deleteTopic: (name) => deleteTopic(cluster, name),
    deleteTopics: (names) => deleteTopics(cluster, names),
    createPartitions: (topic, count, options) => createPartitions(cluster, topic, count, options),
    describeTopicPartitions: (names, partitionsMax) => describeTopicPartitions(cluster, names, partitionsMax),
    reassignPartitions: (changes) => reassignPartitions(cluster, changes),
    listReassignments: () => listReassignments(cluster),
    compareReplicas: (topics = []) => compareReplicas(cluster, topics),
    acknowledgeLosses: (topics = []) => acknowledgeLosses(cluster, topics),
    describeBalancer: () => describeBalancer(cluster),
    decommissionBroker: (brokerId, { action = "start" } = {}) => decommissionBroker(cluster, { brokerId, action }),
    mirror: (request) => mirror(cluster, request),
    ...tenantAdmin(cluster),
    ...scheduleAdmin(cluster),
    policies: (request) => policies(cluster, request),
    describeConfigs: (resource) => describeConfigs(cluster, resource),
    topicConfigValues: (topics, key) => topicConfigValues(cluster, topics, key),
    alterConfigs: (resource, changes, options) => alterConfigs(cluster, resource, changes, options),
    listConfigResources: (types) => listConfigResources(cluster, types),
    listOffsets: (partitions, timestamp, options) => listOffsets(cluster, partitions, timestamp, options),
    offsetsFor: (queries) => offsetsFor(cluster, queries),
    findTruncations: (positions) => findTruncations(cluster, positions),
    deleteRecords: (starts) => deleteRecords(cluster, starts),
    electLeaders: (type, partitions) => electLeaders(cluster, type, partitions),
    describeLogDirs: (brokerIds, options) => describeLogDirs(cluster, brokerIds, options),
    alterReplicaLogDirs: (moves) => alterReplicaLogDirs(cluster, moves),
    describeClientQuotas: (filter, options) => describeClientQuotas(cluster, filter, options),
    alterClientQuotas: (entity, changes, options) => alterClientQuotas(cluster, entity, changes, options),
    unregisterBroker: (brokerId, options) => unregisterBroker(cluster, brokerId, options),
    unregisterController: (controllerId) => unregisterController(cluster, controllerId),
    listGroups: (filter) => listGroups(cluster, filter),
    describeGroups: (ids) => describeGroups(cluster, ids),
    describeStreamsGroups: (ids) => describeStreamsGroups(cluster, ids),
    deleteGroup: (id) => deleteGroup(cluster, id),
    removeGroupMember: (groupId, memberId) => removeGroupMember(cluster, groupId, memberId),
    deleteOffsets: (groupId, partitions) => deleteOffsets(cluster, groupId, partitions),
    committedOffsets: (groupId, options) => committedOffsets(cluster, groupId, options),
    commitOffsets: (groupId, offsets) => commitOffsets(cluster, groupId, offsets),
    describeShareGroups: (ids) => describeShareGroups(cluster, ids),
    describeShareGroupOffsets: (groupId, options) => describeShareGroupOffsets(cluster, groupId, options),
    alterShareGroupOffsets: (groupId, offsets, options) => alterShareGroupOffsets(cluster, groupId, offsets, options),
    createQueue: (options) => createQueue(cluster, options),
    pauseQueue: async (queue) => setQueuePaused(cluster, groupIdOf(queue), true),
    resumeQueue: async (queue) => setQueuePaused(cluster, groupIdOf(queue), false),
    listJobs: async (queue, options) => listJobs(cluster, groupIdOf(queue), options),
    getJob: async (queue, jobId) => (await listJobs(cluster, groupIdOf(queue), { jobIds: [jobId], limit: 1 }))[0],
    countJobs: async (queue, jobs) => countJobs(cluster, groupIdOf(queue), jobs),
    cancelJob: async (queue, job) => changeJob(cluster, { groupId: groupIdOf(queue), action: "cancel" }, job),
    cancelJobs: async (queue, jobs, options) =>
      changeJobs(cluster, { groupId: groupIdOf(queue), action: "cancel" }, jobs, options),
    runJobsNow: async (queue, jobs, options) =>
      changeJobs(cluster, { groupId: groupIdOf(queue), action: "run" }, jobs, options),
    runJobNow: async (queue, job) => changeJob(cluster, { groupId: groupIdOf(queue), action: "run" }, job),
    deleteShareGroupOffsets: (groupId, topics) => deleteShareGroupOffsets(cluster, groupId, topics),
    recordTimestamps: (positions) => recordTimestamps(cluster, positions),
    readRecords: (position, options) => readRecords(cluster, position, options),
    replicaBatches: (nodeId, positions, options) => replicaBatches(cluster, nodeId, positions, options),
    listTransactions: (filter) => listTransactions(cluster, filter),
    describeTransactions: (ids) => describeTransactions(cluster, ids),
    describeProducers: (partitions, options) => describeProducers(cluster, partitions, options),
    fenceProducer: (transactionalId, options) => fenceProducer(cluster, transactionalId, options?.partitions),
    abortTransaction: (hanging) => abortTransaction(cluster, hanging),
    features: () => features(cluster),
    describeFeatures: (nodeId) => describeFeatures(cluster, nodeId),
    updateFeatures: (updates, options) => updateFeatures(cluster, updates, options),
    apiVersions: () => apiVersions(cluster),
    describeEndpoints: (options) => describeEndpoints(cluster, options),
    describeQuorum: () => describeQuorum(cluster),
    addRaftVoter: (voter) => addRaftVoter(cluster, voter),
    removeRaftVoter: (voter) => removeRaftVoter(cluster, voter),
    describeAcls: (filter, options) => describeAcls(cluster, filter, options),
    authorizedOperations: (topics) => authorizedOperations(cluster, topics),
    createAcls: (acls) => createAcls(cluster, acls),
    deleteAcls: (filters) => deleteAcls(cluster, filters),
    describeUserScramCredentials: (users, options) => describeUserScramCredentials(cluster, users, options),
    alterUserScramCredentials: (changes) => alterUserScramCredentials(cluster, changes),
    createDelegationToken: (options) => createDelegationToken(cluster, options),
    renewDelegationToken: (hmac, options) => renewDelegationToken(cluster, hmac, options),
    expireDelegationToken: (hmac, options) => expireDelegationToken(cluster, hmac, options),
    describeDelegationTokens: (owners) => describeDelegationTokens(cluster, owners),
    close: () => cluster.close(),
    [Symbol.asyncDispose]: () => cluster.close(),
  };
}
