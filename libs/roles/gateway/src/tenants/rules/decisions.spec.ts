// Nothing new reaches tenants without a decision.
import { join } from "node:path";
import { extensionCalls } from "@moldau/extensions";
import { apis } from "@moldau/protocol";
import { readFileSync, readdirSync } from "node:fs";
import { servedApis } from "../../requests/served-apis";
import { apiRules } from "./api-rules";
import { callRules, callsOf } from "./call-rules";

it("has a rule for each API", () => {
  const nameOf = (key: number) => apis.get(key)!.name;
  expect([...apiRules.keys()].map(nameOf).sort()).toEqual([...servedApis.keys()].map(nameOf).sort());
});

it("has a rule for each extension call", () => {
  expect(Object.keys(callRules).sort()).toEqual(Object.keys(extensionCalls).sort());
});

it("has only unchanged calls on an API that is mapped in place, where calls are not examined", () => {
  const inPlace = [...apiRules].filter(([, rule]) => rule.isInPlace);
  expect(inPlace.flatMap(([key]) => callsOf(apis.get(key)!.name).map((name) => [name, callRules[name]]))).toEqual([
    ["consumerGroup", "unchanged"],
    ["inspection", "unchanged"],
  ]);
});

/** Texts, ids and bytes that do not refer to a topic, a group or a transaction in any API. */
const UNNAMED = `aclId assignorName authBytes clientHost clientId clientInstanceId clientSoftwareName clientSoftwareVersion clusterId
  committedMetadata configKeys configurationKeys credentialId damageState documentation entityType failure feature groupInstanceId groupState
  groupType hmac host hostFilter instanceId leader logDir mechanism mechanisms member memberId metrics path processId protocolData
  protocolName protocolType rack rackId reason replicaDirectoryId requestedMetrics salt saltedPassword serverAssignor stateFilters
  statesFilter stores subtopologyId successors tokenId transactionState typesFilter unknownStateFilters uploadId voterDirectoryId`;

/** By API key: further fields without a mark. They have no such name there, or the API's rule handles them. */
const UNMARKED: Record<string, string> = {
  name: "11 18 19 32 33 44 50 51 55 80 89 93",
  metadata: "9",
  key: "48 49 88 89",
  value: "19 32 33 44 88 89",
  errorMessage: "29 30 31 36 48 49 50 51 55 57 64 80 81 94",
  resourceName: "29 30 31",
  resourceNameFilter: "29 31",
  principal: "29 30 31",
  principalFilter: "29 31",
  principalType: "38 41",
  principalName: "38 41",
  ownerPrincipalType: "38",
  ownerPrincipalName: "38",
  tokenRequesterPrincipalType: "38 41",
  tokenRequesterPrincipalName: "38 41",
  match: "48",
  entityName: "48 49",
  user: "50 51",
};

it("has a mark or a reason for each field that could hold a name", () => {
  const folder = join(__dirname, "../../../../../wire/protocol/schema");
  const unnamed = new Set(UNNAMED.split(/\s+/));
  const undecided = readdirSync(folder)
    .filter((file) => /^\d/.test(file))
    .flatMap((file) =>
      [...readFileSync(join(folder, file), "utf8").matchAll(/(\w+): (?:\[\])?(?:string|uuid|bytes) (?!.*entityType=)/g)]
        .filter(([, name]) => !unnamed.has(name!) && !UNMARKED[name!]?.split(" ").includes(`${parseInt(file)}`))
        .map(([, name]) => `${file}: ${name!}`),
    );
  expect(undecided).toEqual([]);
});
