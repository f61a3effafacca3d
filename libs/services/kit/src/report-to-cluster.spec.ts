import { KafkaError } from "@moldau/base";
import { createAdmin, KafkaClientError } from "@moldau/client";
import { reportToCluster } from "./report-to-cluster";

jest.mock("@moldau/client", () => ({ ...jest.requireActual<object>("@moldau/client"), createAdmin: jest.fn() }));

beforeEach(() => jest.useFakeTimers());
afterEach(() => jest.useRealTimers());

it("reports that the cluster rejects its password on new connections, but not that one has failed", async () => {
  const reportService = jest.fn().mockResolvedValue(true);
  const ownTenant = jest.fn().mockResolvedValue(undefined);
  jest.mocked(createAdmin).mockReturnValue({ reportService, ownTenant, close: async () => undefined } as never);
  const stop = reportToCluster({
    kind: "sql",
    groupId: "g",
    instance: "a",
    internalTopics: [],
    client: { bootstrap: [], sasl: { mechanism: "SCRAM-SHA-512", username: "sql", password: "former" } },
    log: undefined,
    standalone: { certificateDays: () => [] } as never,
  });
  const problemLater = async () => {
    await jest.advanceTimersByTimeAsync(90_000);
    return (reportService.mock.lastCall as [{ problem?: string }])[0].problem;
  };
  expect(await problemLater()).toBeUndefined();
  ownTenant.mockRejectedValue(new KafkaClientError("lost", KafkaError.NETWORK_EXCEPTION));
  expect(await problemLater()).toBeUndefined();
  ownTenant.mockRejectedValue(new KafkaClientError("rejected", KafkaError.SASL_AUTHENTICATION_FAILED));
  expect(await problemLater()).toMatch(/rejects its password/);
  expect(ownTenant).toHaveBeenCalledTimes(4);
  await stop();
});
