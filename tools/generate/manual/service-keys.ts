import type { ServiceKeys } from "@moldau/services-kit";
import { PROXY_KEYS } from "../../../libs/services/rest-proxy/src/settings/proxy-keys";
import { REGISTRY_KEYS } from "../../../libs/services/schema-registry/src/registry-keys";
import { SERVER_KEYS } from "../../../libs/sql/sql-server/src/server-keys";
import { code, table } from "./markdown";

const PAGES: Record<string, ServiceKeys> = {
  "../guides/rest-proxy.md": PROXY_KEYS,
  "../guides/schema-registry.md": REGISTRY_KEYS,
  "../sql/server.md": SERVER_KEYS,
};

/** The table of keys for the page of each HTTP service. */
export function serviceKeyTables(): [page: string, table: string][] {
  return Object.entries(PAGES).map(([page, declarations]) => {
    const rows: [keys: string, preset: string, meaning: string][] = [];
    for (const [key, { defaultText = "", documentation }] of Object.entries(declarations)) {
      if (documentation === undefined) rows.at(-1)![0] += `, ${code(key)}`;
      else rows.push([code(key), defaultText, documentation]);
    }
    return [page, table(["Key", "Default", "Meaning"], rows)];
  });
}
