import { ApiKey } from "@moldau/protocol";
import type { ClientInformation } from "../requests/call";
import type { ClientAddresses } from "./client-addresses";
import { countLoad, takeLoad } from "./client-load";

it("counts the records of a client that has just moved, but not its reconnection", () => {
  const client: ClientInformation = { port: 1 };
  for (const api of ["ApiVersions", "SaslHandshake", "SaslAuthenticate", "Metadata", "Produce"] as const)
    countLoad({ apiKey: ApiKey[api], body: new Uint8Array(32_768), client }, null);
  expect(client).toMatchObject({ load: 1.5, carriesRecords: true });
});

it.each([
  [undefined, { load: 40, following: 1 }],
  ["librdkafka", { load: 40, following: 1 }],
  ["apache-kafka-java", { load: 10, following: 0 }],
])("counts a group's connection only for a route that it would move with (%s)", (softwareName, expected) => {
  const origin = (targetNode: number, load: number, carriesRecords: boolean) => ({
    listener: "CLIENT",
    targetNode,
    client: { port: 1, share: 7, load, carriesRecords, ...(softwareName && { softwareName }) },
  });
  const addresses = { isElsewhere: () => false } as unknown as ClientAddresses;
  const origins = [origin(1, 30, false), origin(1, 10, true), origin(2, 5, false)];
  expect(takeLoad(origins, { addresses, balanced: [], seconds: 1 })).toEqual({
    total: 45,
    shared: 0,
    connections: 1,
    routes: [{ share: 7, brokerId: 1, connections: 1, ...expected }],
  });
});
