import { NODE_PRINCIPAL } from "@moldau/security";
import { KafkaError, type NodeId, timerMs } from "@moldau/base";
import {
  ApiKey,
  Reader,
  readAddRaftVoterResponse,
  readRemoveRaftVoterResponse,
  Writer,
  writeAddRaftVoterRequest,
  writeRemoveRaftVoterRequest,
} from "@moldau/protocol";
import type { ControllerAddress, PeersOf } from "@moldau/rpc";
import type { Logger } from "@moldau/telemetry";
import { QUORUM_LISTENER, type Quorum } from "../quorum";
import { shouldVote } from "./voter-machines";

export interface AutoJoinOptions {
  quorum: Pick<Quorum, "describe" | "directoryId" | "leaderId" | "nodeId">;
  peers: Pick<PeersOf<"controller">, "controller">;
  self: ControllerAddress;
  log: Pick<Logger, "info" | "debug">;
  intervalMs?: number;
}

const INTERVAL_MS = 1000;
const CALL_MS = 5000;

/**
 * Adds this controller to the voters as soon as it follows the log, like an operator would with AddRaftVoter
 * (controller.quorum.auto.join.enable). If its id is a voter with the directory of a former disk, it removes that voter first. It
 * stays or becomes an observer if another controller on its machine is a voter and there are enough machines; see `shouldVote`.
 * Source: KIP-853.
 */
export function startAutoJoin(options: AutoJoinOptions): { stop(): void } {
  const { quorum, peers, self, log, intervalMs = INTERVAL_MS } = options;
  let isJoining = false;

  const call = async (apiKey: number, body: Uint8Array): Promise<Uint8Array | undefined> => {
    const reply = await peers.controller().handle(
      {
        apiKey,
        apiVersion: 0,
        body,
        clientId: `controller-${quorum.nodeId}`,
        principal: NODE_PRINCIPAL,
        clientHost: self.host,
        listener: QUORUM_LISTENER,
        targetNodeId: -1,
        byDelegationToken: false,
      },
      { traceparent: "", deadlineMs: CALL_MS, callerNodeId: quorum.nodeId },
    );
    const { errorCode = KafkaError.NONE } = reply;
    if (errorCode === KafkaError.NONE) return reply.body;
    log.info({ errorCode }, "the leader rejected a change of the voters; the request will be repeated");
    return undefined;
  };

  const remove = async (voterId: NodeId, voterDirectoryId: string, voterDescription: string): Promise<void> => {
    const writer = new Writer();
    writeRemoveRaftVoterRequest(writer, { clusterId: null, voterId, voterDirectoryId }, 0);
    const body = await call(ApiKey.RemoveRaftVoter, writer.toBytes());
    if (body === undefined) return;
    const { errorCode, errorMessage } = readRemoveRaftVoterResponse(new Reader(body), 0);
    log.info({ errorCode, errorMessage, voterDirectoryId }, `requested the removal of ${voterDescription}`);
  };

  const add = async (): Promise<void> => {
    const writer = new Writer();
    const { host, port } = self;
    const request = {
      clusterId: null,
      timeoutMs: CALL_MS,
      voterId: quorum.nodeId,
      voterDirectoryId: quorum.directoryId,
      listeners: [{ name: QUORUM_LISTENER, host, port }],
    };
    writeAddRaftVoterRequest(writer, request, 0);
    const body = await call(ApiKey.AddRaftVoter, writer.toBytes());
    if (body === undefined) return;
    const { errorCode, errorMessage } = readAddRaftVoterResponse(new Reader(body), 0);
    log.info({ errorCode, errorMessage }, "requested to become a voter of the metadata quorum");
  };

  const join = async (): Promise<void> => {
    const { voters, kraftVersion, logEndOffset } = quorum.describe();
    const isLogEmpty = logEndOffset <= 1;
    if (kraftVersion === 0 || quorum.leaderId < 0 || isLogEmpty) return;
    const mine = voters.find(({ id }) => id === quorum.nodeId);
    const places = voters.map(({ id, endpoints }) => ({ id, host: endpoints[0]?.host ?? "" }));
    const shouldBeVoter = shouldVote(self, places, quorum.leaderId);
    if (mine === undefined) {
      if (shouldBeVoter) await add();
    } else if (mine.directoryId !== quorum.directoryId) {
      await remove(mine.id, mine.directoryId, "the voter with this controller's previous disk");
    } else if (!shouldBeVoter) {
      await remove(
        mine.id,
        mine.directoryId,
        "this controller from the voters: another controller on this machine is a voter",
      );
    }
  };

  const timer = setInterval(() => {
    if (isJoining) return;
    isJoining = true;
    join()
      // There is no leader, or it does not respond. The next interval tries again.
      .catch((error: unknown) => log.debug({ err: error }, "the request to become a voter failed"))
      .finally(() => (isJoining = false));
  }, timerMs(intervalMs));
  timer.unref();
  return { stop: () => clearInterval(timer) };
}
