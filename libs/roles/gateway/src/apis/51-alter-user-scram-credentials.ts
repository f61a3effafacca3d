/** AlterUserScramCredentials, version 0: the controller sets and removes the SCRAM credentials of users. KIP: 554. */
import type { KafkaErrorCode } from "@moldau/base";
import { readAlterUserScramCredentialsRequest, writeAlterUserScramCredentialsResponse } from "@moldau/protocol";
import { type ResponseFrame, encodeResponse, type Call, decode } from "../requests/call";
import type { Gateway, Handler } from "../gateway";
import { defaultTimeoutMs, errorMessage, toController } from "./controller-requests";

export const alterUserScramCredentials: Handler = (call, gateway) => {
  const { deletions, upsertions } = decode(call, readAlterUserScramCredentialsRequest);
  const users = new Set([...deletions, ...upsertions].map(({ name }) => name));
  return changeAccounts(call, gateway, (error) =>
    encodeResponse(call, writeAlterUserScramCredentialsResponse, {
      results: [...users].map((user) => ({ user, ...error })),
    }),
  );
};

/** Forwards a change of users, ACLs or tokens to the controller. */
export function changeAccounts(
  call: Call,
  gateway: Gateway,
  refuse: (error: { errorCode: KafkaErrorCode; errorMessage: string }) => Uint8Array[],
): Promise<ResponseFrame> | ResponseFrame {
  return toController(call, gateway, defaultTimeoutMs, (errorCode) => refuse({ errorCode, errorMessage }));
}
