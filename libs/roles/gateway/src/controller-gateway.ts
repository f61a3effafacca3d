import { advertisedAddress, type Listener, type RoleContext, type RunningRole } from "@moldau/host";
import { type Connection, createKafkaServer, type ExchangeMemory } from "@moldau/net";
import { ClientListeners } from "./connections/client-listeners";
import { clientLimits } from "./connections/connection-limits";
import { ConnectionRecords } from "./connections/connection-records";
import { Authenticator, type ClientSession } from "./connections/authenticator";
import { Gateway } from "./gateway";
import { dispatch, type Origin } from "./requests/dispatch";
import { CloseConnection } from "./requests/channel";
import { handleControllerVersions } from "./requests/controller-apis";
import { RequestMetrics } from "./requests/request-metrics";

const STOP_GRACE_MS = 1_500;

type Session = Omit<Origin, "signal" | "memory" | "channel"> & ClientSession;

/**
 * Serves the listeners of controllers (controller.listener.names): the requests that Kafka's tools send with `--bootstrap-controller`,
 * also while there is no broker. As in Kafka, its connections are counted apart from those of clients. KIP-919.
 */
export async function startControllerGateway(
  context: RoleContext<"gateway">,
  controllers: readonly Listener[],
): Promise<RunningRole> {
  const { config, observer, telemetry, sharedPorts } = context;
  const limits = clientLimits(config);
  const records = new ConnectionRecords(telemetry);
  const metrics = new RequestMetrics(telemetry.metrics);
  const complete = Promise.withResolvers<void>();
  const server = createKafkaServer<Session>({
    limits,
    ready: complete.promise,
    open: (connection) => ({
      listener: connection.label,
      forControllers: true,
      targetNode: undefined,
      ...authenticator.openSession(connection),
    }),
    handle,
    closed: (connection, reason, endedBy) => {
      gateway.clients.table.disconnected(connection.data.client, context.clock.monotonicMs());
      records.closed(connection, reason, endedBy);
    },
    refused: (client, port, reason, refusedFor, listener) => {
      records.refused(client, port, reason, refusedFor);
      if (listener !== undefined) authenticator.handshakeFailed(listener, client, reason);
    },
  });
  const authenticator = new Authenticator({
    context,
    gateway: () => gateway,
    answerVersions: handleControllerVersions,
  });
  const listeners = new ClientListeners(server, telemetry.log, sharedPorts, (name) => authenticator.open(name));
  const [first] = controllers;
  const gateway = new Gateway(context, { kind: "self", listener: first!.name }, () => context.random.next());
  try {
    for (const each of controllers) {
      const bound = await listeners.open(each);
      const { host, port } = advertisedAddress(config, each);
      gateway.controllerListener ??= { host, port: port || bound, isOfQuorum: sharedPorts?.[0]?.port === bound };
    }
  } catch (error) {
    await server.close(0);
    throw error;
  }
  gateway.clients.start();
  complete.resolve();

  async function handle(frame: Uint8Array, connection: Connection<Session>, memory: ExchangeMemory) {
    const { signal, data } = connection;
    try {
      if (!authenticator.admits(data, frame)) {
        if (!observer.caughtUp) throw new CloseConnection("the cluster's user credentials are not loaded yet");
        return await authenticator.receive(frame, connection);
      }
      return await dispatch(frame, { signal, memory, channel: connection, ...data }, gateway, metrics);
    } catch (error) {
      if (!signal.aborted) records.failed(connection, error);
      throw error;
    }
  }

  return {
    notReady: () => (observer.caughtUp ? [] : ["waiting for the cluster's metadata"]),
    drain: () => Promise.resolve(),
    async stop() {
      await server.close(STOP_GRACE_MS);
      records.stop();
      authenticator.stop();
      gateway.audit?.stop();
    },
  };
}
