import type { RoleContext } from "@moldau/host";

/** The value of `ReadReply.streamVersion`. */
export const STREAM_VERSION = 1;

/**
 * Whether replication streams are enabled. A stream needs a connection beside gRPC's, so disabling bulk lanes disables
 * streams too.
 */
export function usesStreams({ config }: Pick<RoleContext, "config">): boolean {
  return config.boolean("moldau.replication.stream.enable") && config.boolean("moldau.bulk.lane.enable");
}
