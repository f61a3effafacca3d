import { KafkaError } from "@moldau/base";
import { KafkaClientError } from "@moldau/client";
import { httpErrorOf } from "./errors";

it.each([
  ["SASL_AUTHENTICATION_FAILED", 40101, 40101],
  ["GROUP_AUTHORIZATION_FAILED", 40301, 40301],
  ["UNKNOWN_TOPIC_OR_PARTITION", 40401, 40403],
  ["RECORD_LIST_TOO_LARGE", 413, 413],
  ["INVALID_TIMESTAMP", 42206, 42206],
  ["UNKNOWN_MEMBER_ID", 40903, 40903],
  ["THROTTLING_QUOTA_EXCEEDED", 42901, 42901],
  ["UNKNOWN_SERVER_ERROR", 50002, 50002],
  ["NOT_ENOUGH_REPLICAS", 50003, 50003],
  ["INVALID_CONFIG", 40002, 40002],
] as const)("%s is %i in version 2 and %i in version 3", (name, v2, v3) => {
  const error = new KafkaClientError("failed", KafkaError[name]);
  expect([httpErrorOf(error, "v2").code, httpErrorOf(error, "v3").code]).toEqual([v2, v3]);
});
