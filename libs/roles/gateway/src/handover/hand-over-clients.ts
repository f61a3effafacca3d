/**
 * A client "keeps addresses" if it reconnects to a known address without requesting metadata, as kafkajs does. Only an error
 * code moves it. librdkafka requests metadata only on a second open connection, which `ConnectionPairs` arranges.
 */
import type { Clock } from "@moldau/base";
import type { Connection } from "@moldau/net";
import { sleep } from "@moldau/timers";
import type { Login } from "../logins/login";
import type { ClientInformation } from "../requests/call";
import { isLibrdkafka, keepsAddresses } from "./client-families";
import { dismissClients } from "./dismiss-clients";
import type { Redirects } from "./redirects";

const POLL_MS = 50;

interface Session {
  readonly client: ClientInformation;
  readonly login: Pick<Login, "isInProgress"> | undefined;
}

export interface HandoverOptions {
  connections(): readonly Pick<Connection<Session>, "closed" | "leave" | "label" | "data">[];
  /** The listeners whose clients find another gateway at the same address, or at another one. */
  listeners(successor: "same address" | "other address"): ReadonlySet<string>;
  redirects: Redirects;
  clock: Pick<Clock, "monotonicMs">;
  /** The time over which connections are closed. */
  clientsMs: number;
  /** When the handover ends at the latest, on `clock`. */
  deadlineMs: number;
}

/**
 * Sends the clients of a gateway that stops to the other gateways. The metadata already name those, but a client that
 * knows only this gateway's addresses has to request the metadata while this gateway still responds.
 *
 * 1. Connections are closed between two requests. Most clients then request metadata, also idle ones. Clients that keep
 *    addresses get errors instead.
 * 2. All clients that are still here get errors, and their connections are closed once more. Those of librdkafka
 *    are closed by `ConnectionPairs`, until the client stops coming back.
 * 3. Group members that keep addresses stay connected until a heartbeat has sent them to another gateway. A client
 *    that got an error has time for its next attempt, which may come after a backoff of a second.
 *
 * Behind a load balancer no address changes, so closing the connections is enough.
 */
export async function handOverClients(options: HandoverOptions): Promise<void> {
  const balanced = options.listeners("same address");
  const connections = options.connections().filter(({ label }) => balanced.has(label));
  await Promise.all([dismissClients(connections, options.clientsMs), redirectClients(options)]);
  await finishAuthentications(options);
}

/** kafkajs does not retry an interrupted authentication. A consumer that has moved may still come back for one heartbeat. */
async function finishAuthentications(options: HandoverOptions): Promise<void> {
  const { clock, clientsMs, deadlineMs } = options;
  const listeners = new Set([...options.listeners("same address"), ...options.listeners("other address")]);
  const isAuthenticating = () =>
    options
      .connections()
      .some(({ label, data }) => listeners.has(label) && keepsAddresses(data.client) && data.login?.isInProgress);
  const untilMs = Math.min(deadlineMs, clock.monotonicMs() + clientsMs);
  while (isAuthenticating() && clock.monotonicMs() < untilMs) await sleep(POLL_MS);
}

/** Carries out the three steps of `handOverClients`, for the listeners whose addresses change. */
async function redirectClients(options: HandoverOptions): Promise<void> {
  const { redirects, clock, clientsMs, deadlineMs } = options;
  const listeners = options.listeners("other address");
  const connections = (wanted: (client: ClientInformation) => boolean) =>
    options.connections().filter(({ label, data }) => listeners.has(label) && wanted(data.client));
  // The other gateways may be stopping too.
  const leftMs = () => (options.listeners("other address").size === 0 ? 0 : deadlineMs - clock.monotonicMs());
  const waitWhile = async (condition: () => boolean) => {
    while (condition() && leftMs() > 0) await sleep(POLL_MS);
  };
  const letClientsReact = () => {
    const untilMs = clock.monotonicMs() + clientsMs / 4;
    return waitWhile(() => clock.monotonicMs() < untilMs);
  };
  const dismiss = async (wanted: (client: ClientInformation) => boolean) => {
    await dismissClients(connections(wanted), Math.min(clientsMs / 2, leftMs()));
    await letClientsReact();
  };
  const expectsMembers = () =>
    redirects.expectsLostMember || connections((client) => redirects.isOfMember(client)).length > 0;
  const isPairing = () => connections(isLibrdkafka).length > 0;

  if (connections(() => true).length === 0 && !expectsMembers()) return;
  const startMs = clock.monotonicMs();
  redirects.enter("some", listeners);
  await dismiss((client) => !keepsAddresses(client));
  await waitWhile(() => isPairing() && clock.monotonicMs() < startMs + clientsMs / 2);
  redirects.enter("all", listeners);
  await dismiss((client) => !redirects.isOfMember(client) && !isLibrdkafka(client));
  await waitWhile(() => expectsMembers() || isPairing() || clock.monotonicMs() < redirects.rejectedMs + clientsMs / 2);
}
