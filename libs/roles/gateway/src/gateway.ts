/**
 * `self` is the default of `moldau.advertise`, under which a gateway serves only the broker in its own process. A standalone
 * gateway serves all brokers.
 */
import type { Clock, NodeId } from "@moldau/base";
import type { DynamicConfig } from "@moldau/config";
import { FetchSessions, ResponseMemory } from "@moldau/fetch";
import { type ProducerIds, type RoleContext, startProducerIds } from "@moldau/host";
import type { ClientPlan, MetadataImage } from "@moldau/metadata";
import type { QuotaShares } from "@moldau/quotas";
import type { Access } from "@moldau/security";
import type { Address, AdvertisePolicy, AdvertisedEndpoints } from "./advertise";
import type { ResponseFrame, Call } from "./requests/call";
import type { ClientMetrics } from "./client-metrics/client-metrics";
import { gatewayClientMetrics } from "./client-metrics/gateway-client-metrics";
import { ClientMonitor } from "./clients/client-monitor";
import type { Cell } from "@moldau/telemetry";
import { ClientQuotas } from "./quotas/client-quotas";
import { CoordinatorResets } from "./handover/coordinator-resets";
import { Redirects } from "./handover/redirects";
import { countLiveNodes } from "./live-nodes";
import { Mirrors } from "./mirrors/mirrors";
import { NodeDescriptions } from "./node-descriptions";
import { PipelineMonitor } from "./pipeline/pipeline-monitor";
import { ClientAddresses, type Origin } from "./pools/client-addresses";
import { queuedBytesMax } from "./connections/connection-limits";
import { CallAudit } from "./requests/call-audit";
import { RequestBudgets } from "./requests/request-budgets";
import { AppendLinger } from "./routing/append-linger";
import { RackTraffic } from "./routing/rack-traffic";
import { ShareSessions } from "./share/share-sessions";
import { Subscriptions } from "./subscriptions/subscriptions";
import { Deliveries } from "./traces/deliveries";
import { ProducerTraces } from "./traces/producer-traces";

/** What every API handler works with. All of its state can be rebuilt. */
export class Gateway {
  readonly sessions: FetchSessions;
  readonly responseMemory: ResponseMemory;
  readonly subscriptions: Subscriptions;
  readonly shareSessions: ShareSessions;
  readonly producerIds: ProducerIds;
  readonly nodes = new NodeDescriptions();
  /** Undefined without a receiver for clients' own metrics. */
  readonly clientMetrics: ClientMetrics | undefined;
  readonly clients: ClientMonitor;
  readonly pipeline: PipelineMonitor;
  readonly producerTraces: ProducerTraces;
  readonly deliveries: Deliveries;
  readonly mirrors: Mirrors;
  readonly quotas: ClientQuotas;
  readonly budgets: RequestBudgets;
  readonly sentFromFiles: Cell;
  readonly rackTraffic: RackTraffic;
  /** Undefined under `self`, where the broker is in this process. */
  readonly appendLinger: AppendLinger | undefined;
  /** Undefined under `self`, where the broker's own shutdown moves the clients. */
  readonly redirects: Redirects | undefined;
  /** Undefined without an audit log. */
  readonly audit: CallAudit | undefined;
  readonly coordinatorResets: CoordinatorResets;
  /**
   * The listener for administrators of the controllers, as it is advertised. `isOfQuorum` is set if the controllers also reach
   * each other at this listener, which means that every controller has it.
   */
  controllerListener: (Address & { readonly isOfQuorum: boolean }) | undefined;
  /** The policies of the listeners in `moldau.advertise.map`, by listener. */
  readonly furtherPolicies = new Map<string, AdvertisePolicy>();
  /**
   * Set while the pool moves part of a crowd to another gateway. A crowd is a share of the clients that is too large for one
   * gateway.
   */
  crowdMove: ClientPlan["crowdMove"];
  private knownAddresses: ClientAddresses | undefined;

  constructor(
    readonly context: RoleContext<"gateway">,
    readonly policy: AdvertisePolicy,
    random: () => number,
    quotaShares?: QuotaShares,
  ) {
    this.sessions = new FetchSessions(
      { slots: context.config.number("max.incremental.fetch.session.cache.slots"), evictionMs: 120_000 },
      random,
      () => this.brokersServed(),
    );
    this.shareSessions = new ShareSessions(context);
    this.clients = new ClientMonitor(context);
    this.pipeline = new PipelineMonitor(context);
    this.producerTraces = new ProducerTraces(context);
    this.deliveries = new Deliveries(context);
    this.mirrors = new Mirrors(context);
    this.quotas = new ClientQuotas(context.config, context.clock, quotaShares);
    this.rackTraffic = new RackTraffic(context);
    // The other half is left to requests, and to the least that each further response gets.
    this.responseMemory = new ResponseMemory(queuedBytesMax(context.config) / 2);
    this.subscriptions = new Subscriptions(context, this.rackTraffic, this.responseMemory, random);
    this.appendLinger = policy.kind === "self" ? undefined : new AppendLinger(context.config);
    this.budgets = new RequestBudgets(context.config);
    this.sentFromFiles = context.telemetry.metrics
      .counter("moldau_gateway_sent_from_files_bytes_total", "Bytes of records sent directly from log files")
      .cell();
    this.redirects = policy.kind === "self" ? undefined : new Redirects(context.clock);
    this.audit = context.audit && new CallAudit(context.audit);
    this.coordinatorResets = new CoordinatorResets(context.nodeId, context.clock);
    this.producerIds = startProducerIds(context);
    this.clientMetrics = gatewayClientMetrics(context, { next: random });
  }

  get image(): MetadataImage {
    return this.context.observer.image;
  }

  get access(): Access {
    return this.context.access;
  }

  get config(): DynamicConfig {
    return this.context.config;
  }

  get clock(): Clock {
    return this.context.clock;
  }

  /** The addresses of the nodes for clients of this gateway's first listener. */
  get endpoints(): AdvertisedEndpoints {
    return this.addresses.forShare(this.policy.listener, 0);
  }

  /** The addresses of the nodes for the client of a request. */
  endpointsForClient(origin: Origin): AdvertisedEndpoints {
    return this.addresses.forClient(origin, this.crowdMove);
  }

  /** The addresses from the newest image. */
  get addresses(): ClientAddresses {
    const { image, policy, knownAddresses } = this;
    if (knownAddresses?.holdFor(image)) return knownAddresses;
    this.knownAddresses = new ClientAddresses(image, {
      nodeId: this.context.nodeId,
      pool: (policy.kind !== "self" && policy.pool) || "",
      policyOf: (listener) => this.policyOf(listener),
    });
    return this.knownAddresses;
  }

  policyOf(listener: string): AdvertisePolicy {
    return this.furtherPolicies.get(listener) ?? this.policy;
  }

  /** How many brokers' clients this gateway may have: twice an equal share, since clients spread unevenly and gateways fail. */
  private brokersServed(): number {
    if (this.policy.kind === "self") return 1;
    const gateways = Math.max(2, this.addresses.gatewayIds.length);
    return Math.max(1, Math.ceil((2 * countLiveNodes(this.image, "broker")) / gateways));
  }

  /**
   * The node that a client has addressed: the one that its port or host name stands for, or this process. Undefined at a
   * bootstrap port, which serves all nodes.
   */
  addressedNode({ targetNode }: Pick<Call, "targetNode">): NodeId | undefined {
    if (targetNode !== undefined || this.policy.kind !== "self") return targetNode;
    const { nodeId } = this.context;
    const isListed = this.image.brokers.get(nodeId)?.roles.includes("broker") ?? true;
    return isListed || this.endpoints.of(nodeId) !== undefined ? nodeId : undefined;
  }

  /** The node that serves requests without a target: this node if it stores data, else the first that is advertised. */
  homeNode(): NodeId {
    return this.endpoints.of(this.context.nodeId)?.nodeId ?? this.endpoints.all()[0]?.nodeId ?? -1;
  }
}

/** One API. A rejection closes the client's connection, so handlers turn failures into error codes. */
export type Handler = (call: Call, gateway: Gateway) => Promise<ResponseFrame> | ResponseFrame;
