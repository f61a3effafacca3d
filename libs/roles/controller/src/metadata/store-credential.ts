import { KafkaError, type NodeId } from "@moldau/base";
import type { StoreCredential } from "@moldau/container";
import { ScramMechanismCode } from "@moldau/metadata";
import {
  ApiKey,
  Reader,
  readAlterUserScramCredentialsResponse,
  Writer,
  writeAlterUserScramCredentialsRequest,
} from "@moldau/protocol";
import type { PeersOf } from "@moldau/rpc";
import { NODE_PRINCIPAL } from "@moldau/security";
import { QUORUM_LISTENER } from "../quorum";

const CALL_MS = 5_000;
const PERMANENT: readonly number[] = [KafkaError.UNACCEPTABLE_CREDENTIAL, KafkaError.UNSUPPORTED_SASL_MECHANISM];

/** Sends AlterUserScramCredentials to the active controller, as this node. */
export function credentialStoreOf(peers: Pick<PeersOf<"controller">, "controller">, nodeId: NodeId): StoreCredential {
  return async (credential) => {
    const writer = new Writer();
    const upsertion = { ...credential, mechanism: ScramMechanismCode[credential.mechanism] };
    writeAlterUserScramCredentialsRequest(writer, { deletions: [], upsertions: [upsertion] }, 0);
    const { errorCode = KafkaError.NONE, body } = await peers.controller().handle(
      {
        apiKey: ApiKey.AlterUserScramCredentials,
        apiVersion: 0,
        body: writer.toBytes(),
        clientId: `controller-${nodeId}`,
        principal: NODE_PRINCIPAL,
        clientHost: "127.0.0.1",
        listener: QUORUM_LISTENER,
        targetNodeId: -1,
        byDelegationToken: false,
      },
      { traceparent: "", deadlineMs: CALL_MS, callerNodeId: nodeId },
    );
    if (errorCode !== KafkaError.NONE) throw new Error(`the controller responded with error ${errorCode}`);
    const result = readAlterUserScramCredentialsResponse(new Reader(body), 0).results[0]!;
    if (result.errorCode === KafkaError.NONE) return undefined;
    const reason = result.errorMessage ?? `error ${result.errorCode}`;
    if (PERMANENT.includes(result.errorCode)) return reason;
    throw new Error(reason);
  };
}
