import { unusedVolumeWarnings } from "./volumes";

const warningsOf = (mounted: string[], directory: string) => unusedVolumeWarnings(new Set(mounted), [directory]);

test("a volume at Kafka's path that holds no data is reported with its remedy", () => {
  expect(warningsOf(["/", "/bitnami"], "/var/lib/moldau/data")).toEqual([
    expect.stringMatching(/^UNUSED VOLUME: \/bitnami .* in \/var\/lib\/moldau\/data\..*=\/bitnami\/kafka\/data$/),
  ]);
  expect(warningsOf(["/var/lib/kafka"], "/var/lib/kafka-logs")).toHaveLength(1);
});

test.each([
  [["/var/lib/kafka/data"], "/var/lib/kafka/data"],
  [["/var/lib/kafka"], "/var/lib/kafka/logs"],
  [["/var/lib/kafka/data", "/bitnami"], "/bitnami/kafka/data"],
  [["/tmp", "/var/lib/moldau"], "/data"],
])("%j with data in %s is not reported", (mounted, directory) => {
  expect(warningsOf(mounted, directory)).toEqual([]);
});
