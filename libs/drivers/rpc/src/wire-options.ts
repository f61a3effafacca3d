import type { ChannelOptions, Metadata } from "@grpc/grpc-js";
import { BrokerDefinition } from "@moldau/contracts";
import { BUNDLES_KEY } from "./pipe/bundles";
import { FRAME_BYTES_MAX, PIPE_WINDOW_BYTES } from "./pipe/pipe";

/** The options of one end of a connection between two processes. The other end may have different ones. */
export interface WireOptions {
  /** HTTP/2 and pipe window, in each direction. */
  windowBytes?: number;
  /**
   * The longest message that this end accepts: a client's largest request or response (socket.request.max.bytes, fetch.max.bytes)
   * and what surrounds it. It is announced to the other end, which rejects longer calls before it sends them.
   */
  maxMessageBytes?: number;
  /** A connection on which nothing arrives for this long is closed. A live peer pings about once a second (`liveness.ts`). */
  silenceMs?: number;
  /** Whether records may travel on bulk lanes; both ends must allow it. Default: true. */
  bulkLanes?: boolean;
}

/** Metadata key of the caller's node id. */
export const NODE_ID_KEY = "moldau-node-id";
/** Metadata key of the W3C trace context on plain gRPC calls. A call in a pipe has it in its frame. */
export const TRACEPARENT_KEY = "traceparent";

const SILENCE_MS = 3500;
/** Streams per connection: a pipe for each service, and the metadata streams. */
const STREAMS_MAX = 100;

/** Metadata key, in both directions, of the longest message that its sender accepts. */
const MESSAGE_MAX_KEY = "moldau-message-bytes-max";

/** Announces the longest message that this end accepts, and that it accepts bundles: several small frames in one message. */
export function announce(metadata: Metadata, options: WireOptions): void {
  metadata.set(BUNDLES_KEY, "1");
  metadata.set(MESSAGE_MAX_KEY, String(maxMessageOf(options)));
}

/** The longest message that the other end accepts. The default applies if it names no valid limit. */
export function peerMessageLimit(metadata: Metadata): number {
  const bytes = Number(metadata.get(MESSAGE_MAX_KEY)[0]);
  return bytes > 0 ? bytes : FRAME_BYTES_MAX;
}

/** Only the messages of brokers have records. */
export function hasBulkLanes(service: { readonly fullName: string }, options: WireOptions): boolean {
  return service.fullName === BrokerDefinition.fullName && options.bulkLanes !== false;
}

export function windowOf(options: WireOptions): number {
  return options.windowBytes ?? PIPE_WINDOW_BYTES;
}

export function maxMessageOf(options: WireOptions): number {
  return options.maxMessageBytes ?? FRAME_BYTES_MAX;
}

export function silenceOf(options: WireOptions): number {
  return options.silenceMs ?? SILENCE_MS;
}

/**
 * grpc-js options for both ends. They omit `grpc.keepalive_time_ms`, which leaves its pings off: the response to a ping
 * waits behind data, so a busy connection would time out.
 */
export function channelOptions(options: WireOptions): ChannelOptions {
  return {
    "grpc-node.flow_control_window": windowOf(options),
    "grpc.max_receive_message_length": maxMessageOf(options),
    "grpc.max_send_message_length": -1, // the pipes know the other end's limit
    "grpc.max_concurrent_streams": STREAMS_MAX,
    "grpc.initial_reconnect_backoff_ms": 50,
    "grpc.max_reconnect_backoff_ms": 800, // grpc-js adds a jitter of 20 %
    "grpc.use_local_subchannel_pool": 1,
    "grpc.service_config_disable_resolution": 1,
    "grpc.enable_retries": 0,
    "grpc.enable_channelz": 0,
    "grpc.enable_http_proxy": 0,
  };
}
