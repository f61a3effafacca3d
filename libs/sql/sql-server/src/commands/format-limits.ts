// Which formats of commands the service can store without stopping a server of an earlier release.
import type { Admin } from "@moldau/client";
import type { COMMAND_VERSION } from "@moldau/sql";
import type { CommandStore } from "./command-store";

/**
 * For each format since 4, a feature that came with the same release. `moldau cluster finalize` enables it, and a new cluster has it.
 * A new value of COMMAND_VERSION does not compile without its row.
 */
const FINALIZING_FEATURES: Readonly<Partial<Record<number, string>> & Record<typeof COMMAND_VERSION, string>> = {
  4: "moldau.tenant.version",
  5: "moldau.queue.version",
};

type Store = Pick<CommandStore, "liveServers" | "state"> & { readonly admin: Pick<Admin, "describeFeatures"> };

export function formatLimitsOf(
  store: Store,
): Record<"hasOlderServers" | "allowsRollback", (version: number) => Promise<boolean>> {
  return {
    hasOlderServers: async (version) =>
      (await store.liveServers()).some(({ commandVersion = 2 }) => commandVersion < version),
    async allowsRollback(version) {
      const feature = FINALIZING_FEATURES[version];
      if (feature === undefined || store.state.highestVersion >= version) return false;
      const { supported, finalized } = await store.admin.describeFeatures();
      if (!supported.some(({ name }) => name.startsWith("moldau."))) return false;
      return !finalized.some(({ name, max }) => name === feature && max > 0);
    },
  };
}
