import { apis } from "@moldau/protocol";
import { servedApis } from "../../../libs/roles/gateway/src/requests/served-apis";

/** The APIs that a gateway serves, with their versions, as a table. */
export function apiTable(): string {
  const rows = [...servedApis]
    .sort(([a], [b]) => a - b)
    .map(([key, { min, max }]) => `| ${key} | ${apis.get(key)?.name ?? ""} | ${min} to ${max} |`);
  return ["| Key | API | Versions |", "| --: | --- | --- |", ...rows].join("\n");
}
