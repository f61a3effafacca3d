// Rejects unknown options in the calls of an admin client. A misspelled `validateOnly` would otherwise change the cluster.
import type { Admin } from "../api";
import { checkOptions } from "../check-options";

type LastOf<List> = List extends readonly [...unknown[], infer Last] ? Last : never;
type OptionsOf<Call extends keyof Admin> = NonNullable<LastOf<Required<Parameters<Admin[Call]>>>>;

const validateOnly = { validateOnly: 1 } as const;

/** The index of the argument that holds a call's options, and their names. The compiler reports a missing name. */
const calls: { [Call in keyof Admin]?: [index: number, names: Record<keyof OptionsOf<Call>, 1>] } = {
  describePipeline: [0, { stages: 1 }],
  listClients: [
    0,
    {
      search: 1,
      principal: 1,
      clientId: 1,
      address: 1,
      gateway: 1,
      topic: 1,
      group: 1,
      sort: 1,
      offset: 1,
      limit: 1,
      activity: 1,
    },
  ],
  describeWorkloads: [0, { withIncidents: 1 }],
  createTopic: [
    0,
    {
      name: 1,
      partitions: 1,
      replicationFactor: 1,
      prefersDefaultFactor: 1,
      assignments: 1,
      configs: 1,
      ...validateOnly,
      ignorePolicies: 1,
      adjustableConfigs: 1,
    },
  ],
  createPartitions: [2, { assignments: 1, ...validateOnly }],
  alterConfigs: [2, { ...validateOnly, ignorePolicies: 1 }],
  listOffsets: [2, { isolation: 1 }],
  describeLogDirs: [1, { upload: 1 }],
  describeClientQuotas: [1, { strict: 1 }],
  alterClientQuotas: [2, validateOnly],
  unregisterBroker: [1, { acceptDataLoss: 1 }],
  decommissionBroker: [1, { action: 1 }],
  listGroups: [0, { states: 1, types: 1 }],
  committedOffsets: [1, { requireStable: 1, partitions: 1 }],
  readRecords: [1, { bytesMax: 1, decompressedBytesMax: 1, isolation: 1 }],
  replicaBatches: [2, { partitionBytesMax: 1, maxWaitMs: 1 }],
  listTransactions: [0, { states: 1, producerIds: 1, runningLongerThanMs: 1, transactionalIdPattern: 1 }],
  describeProducers: [1, { brokerId: 1 }],
  fenceProducer: [1, { partitions: 1 }],
  updateFeatures: [1, validateOnly],
  describeEndpoints: [0, { controllers: 1, includeFenced: 1 }],
  listJobs: [1, { state: 1, jobIds: 1, limit: 1, after: 1 }],
  cancelJobs: [2, { onProgress: 1 }],
  runJobsNow: [2, { onProgress: 1 }],
  describeShareGroupOffsets: [1, { partitions: 1 }],
  alterShareGroupOffsets: [2, { keepFinished: 1 }],
  createTenant: [1, { prefix: 1, limits: 1, adoptUsers: 1, isDeleted: 1, ...validateOnly }],
  deleteTenant: [1, { keepTopics: 1 }],
  assignTenantUser: [2, { admin: 1, adoptUsers: 1, isBlocked: 1, ...validateOnly }],
  offerTopic: [1, validateOnly],
  acceptTopicOffer: [1, { withoutOffer: 1, ...validateOnly }],
  describeAcls: [1, { withIds: 1 }],
  describeUserScramCredentials: [1, { withIds: 1 }],
  createDelegationToken: [0, { owner: 1, renewers: 1, maxLifetimeMs: 1 }],
  renewDelegationToken: [1, { periodMs: 1 }],
  expireDelegationToken: [1, { afterMs: 1 }],
};

const remedies = {
  topic: "use name",
  numPartitions: "use partitions",
  replicaAssignment: "use assignments",
  configEntries: "use configs",
  config: "use configs",
};

/** A reader may give `listOffsets` the options of its `readRecords`, so that both have the same isolation. */
const accepted: Partial<Record<string, string[]>> = { listOffsets: Object.keys(calls.readRecords![1]) };

export function checkedAdmin(admin: Admin): Admin {
  const checked = Object.entries(calls).map(([call, [index, names]]) => {
    const run = admin[call as keyof Admin] as (...args: unknown[]) => Promise<unknown>;
    const known = {
      names: Object.keys(names),
      accepted: accepted[call],
      remedies: call === "createTopic" ? remedies : undefined,
    };
    const check = async (...args: unknown[]) => {
      checkOptions(call, args[index], known);
      return run(...args);
    };
    return [call, check] as const;
  });
  return { ...admin, ...Object.fromEntries(checked) };
}
