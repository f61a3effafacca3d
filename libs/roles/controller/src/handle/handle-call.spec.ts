import { KafkaError } from "@moldau/base";
import { openAccess } from "@moldau/host";
import { ApiKey, writeDeleteTopicsRequest, Writer } from "@moldau/protocol";
import { ProposalRefusedError } from "../quorum";
import { kafkaCall } from "../testing/role-cluster";
import type { ControllerContext } from "./controller-api";
import { handleCall } from "./handle-call";

it("lets callers ask again if the quorum accepts no changes at the moment", async () => {
  const writer = new Writer();
  writeDeleteTopicsRequest(writer, { topicNames: ["t"], timeoutMs: 30_000 }, 5);
  const call = kafkaCall(ApiKey.DeleteTopics, 5, writer.toBytes());
  const answer = (error: Error) => {
    const queue = { decide: () => Promise.reject(error) };
    const context = { queue, mutations: { of: () => ({}) }, access: openAccess };
    return handleCall(call, context as unknown as ControllerContext, { isActive: true, leaderId: 7 });
  };
  expect(await answer(new ProposalRefusedError("leadership is being transferred to 8"))).toMatchObject({
    errorCode: KafkaError.NOT_CONTROLLER,
    leaderId: 7,
  });
  await expect(answer(new ProposalRefusedError("9000000 bytes in an entry", true))).rejects.toThrow("9000000 bytes");
});
