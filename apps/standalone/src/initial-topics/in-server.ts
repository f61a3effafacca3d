// Creates the initial topics, which an environment variable (`VARIABLE`) lists, when a server starts. The gateway sends the
// requests straight to the controller, because a client in its container would have no credentials, and might not reach the
// advertised address.
import { setTimeout as delay } from "node:timers/promises";
import { KafkaError, kafkaErrorName } from "@moldau/base";
import type { Role, RoleContext, RunningRole } from "@moldau/host";
import { ApiKey, Reader, readCreateTopicsResponse, Writer, writeCreateTopicsRequest } from "@moldau/protocol";
import { NODE_PRINCIPAL } from "@moldau/security";
import { type InitialTopic, initialTopics, VARIABLE } from "./variable";

const CREATE_TOPICS_VERSION = 7;
const TIMEOUT_MS = 10_000;
const RETRY_MS = 2_000;
/** The other brokers get about a minute to start. */
const ROUNDS_BEFORE_WARNING = 30;
const READY_POLL_MS = 25;
/** The errors that are retried, because the other brokers may not have started yet. */
const TRANSIENT: readonly number[] = [
  KafkaError.INVALID_REPLICATION_FACTOR,
  KafkaError.NOT_CONTROLLER,
  KafkaError.REQUEST_TIMED_OUT,
];

/**
 * Makes the gateway create the topics. The gateway reports ready after the first attempt, even a failed one, because the next node
 * may start only then.
 */
export function withInitialTopics(role: Role): Role {
  if (role.name !== "gateway" || !process.env[VARIABLE]) return role;
  return {
    ...role,
    async start(context: RoleContext<"gateway">): Promise<RunningRole> {
      const running = await role.start(context);
      const { log } = context.telemetry;
      let pending = initialTopics(process.env, (text) => log.warn(text));
      let rounds = 0;
      let isStopped = false;
      // An attempt resolves with the topic if it must be retried, and otherwise with an empty list.
      const attempt = async (topic: InitialTopic): Promise<InitialTopic[]> => {
        const { errorCode, errorMessage } = await create(topic, context).catch((error: Error) => ({
          errorCode: KafkaError.NOT_CONTROLLER,
          errorMessage: error.message,
        }));
        if (errorCode === KafkaError.NONE || errorCode === KafkaError.TOPIC_ALREADY_EXISTS) return [];
        const isRetried = TRANSIENT.includes(errorCode);
        const outcome = isRetried ? "will be retried" : "was not created";
        const text = `${VARIABLE}: ${topic.name} ${outcome}: ${errorMessage ?? kafkaErrorName(errorCode)}`;
        if (!isRetried || rounds === ROUNDS_BEFORE_WARNING) log.warn(text);
        else if (rounds === 0) log.info(text);
        return isRetried ? [topic] : [];
      };
      void (async () => {
        for (
          ;
          pending.length > 0 && !isStopped;
          await delay(rounds > 0 ? RETRY_MS : READY_POLL_MS, undefined, { ref: false })
        ) {
          if (running.notReady().length > 0) continue;
          pending = (await Promise.all(pending.map(attempt))).flat();
          rounds++;
        }
      })();
      return {
        ...running,
        notReady: (query) => [
          ...running.notReady(query),
          ...(rounds > 0 || pending.length === 0 ? [] : [`creating the topics of ${VARIABLE}`]),
        ],
        stop() {
          isStopped = true;
          return running.stop();
        },
      };
    },
  };
}

async function create(
  { name, partitions, replicationFactor, configs }: InitialTopic,
  { peers, nodeId, observer }: RoleContext<"gateway">,
) {
  const writer = new Writer();
  const entries = Object.entries(configs).map(([key, value]) => ({ name: key, value }));
  writeCreateTopicsRequest(
    writer,
    { topics: [{ name, numPartitions: partitions, replicationFactor, configs: entries }], timeoutMs: TIMEOUT_MS },
    CREATE_TOPICS_VERSION,
  );
  const sender = {
    clientId: "moldau-gateway",
    principal: NODE_PRINCIPAL,
    clientHost: "",
    listener: "",
    byDelegationToken: false,
  };
  const reply = await peers.controller().handle(
    {
      apiKey: ApiKey.CreateTopics,
      apiVersion: CREATE_TOPICS_VERSION,
      body: writer.toBytes(),
      targetNodeId: -1,
      ...sender,
    },
    { traceparent: "", deadlineMs: TIMEOUT_MS, callerNodeId: nodeId },
  );
  if (reply.errorCode) return { errorCode: reply.errorCode, errorMessage: null };
  if (reply.metadataOffset !== undefined) await observer.waitFor(reply.metadataOffset, TIMEOUT_MS);
  return readCreateTopicsResponse(new Reader(reply.body), CREATE_TOPICS_VERSION).topics[0]!;
}
