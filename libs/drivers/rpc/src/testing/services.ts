import type { BrokerDefinition, ControllerDefinition, CoordinatorDefinition } from "@moldau/contracts";
import type { CallContext, Service } from "../service";

/** A broker with the methods that a test gives; the others fail. */
export function broker(methods: Partial<Service<typeof BrokerDefinition>>): Service<typeof BrokerDefinition> {
  return {
    append: unused,
    read: unused,
    listOffsets: unused,
    epochEnds: unused,
    deleteRecords: unused,
    describeLogDirs: unused,
    alterReplicaLogDirs: unused,
    describeProducers: unused,
    inspectLog: unused,
    readForRepair: unused,
    claim: unused,
    writeMarkers: unused,
    appendDeadLetters: unused,
    share: unused,
    describeSharePartitions: unused,
    shareJobs: unused,
    reportLoad: unused,
    describeReplicas: unused,
    appendMirrored: unused,
    describeMirrored: unused,
    awaitMirrored: unused,
    subscribe: unused,
    ...methods,
  };
}

export function controller(
  methods: Partial<Service<typeof ControllerDefinition>>,
): Service<typeof ControllerDefinition> {
  return {
    registerNode: unused,
    heartbeat: unused,
    alterPartition: unused,
    assignReplicasToDirs: unused,
    reportRecordLoss: unused,
    reportRewinds: unused,
    allocateProducerIds: unused,
    divideQuotas: unused,
    reportClientLoad: unused,
    changeMirror: unused,
    admitConnections: unused,
    exchangeTenantUsage: unused,
    changeTenant: unused,
    changeWorkloads: unused,
    handle: unused,
    recoverReply: unused,

    watchMetadata() {
      throw new Error("not part of this test");
    },
    ...methods,
  };
}

export function coordinator(
  methods: Partial<Service<typeof CoordinatorDefinition>>,
): Service<typeof CoordinatorDefinition> {
  return {
    handle: unused,
    verifyTransaction: unused,
    writeMarkers: unused,
    prepareShards: unused,
    findGroups: unused,
    findTransactions: unused,
    ...methods,
  };
}

function unused(): Promise<never> {
  return Promise.reject(new Error("not part of this test"));
}

export function context(part: Partial<CallContext> = {}): CallContext {
  return { traceparent: "", deadlineMs: 30_000, callerNodeId: -1, ...part };
}
