import { Lease } from "./lease";

afterEach(() => jest.useRealTimers());

it("takes over a current lease only when the pod of its holder is gone", async () => {
  jest.useFakeTimers({ advanceTimers: true });
  const metadata = { name: "operator", namespace: "kafka" };
  const api = {
    get: jest.fn().mockResolvedValue({ metadata: { resourceVersion: "1" }, spec: { holderIdentity: "old" } }),
    list: jest
      .fn()
      .mockResolvedValueOnce([{ metadata: { name: "old" } }])
      .mockResolvedValue([]),
    save: jest.fn().mockResolvedValue({}),
  };
  await new Lease(api, metadata, "new").acquire(jest.fn());
  expect(api.list).toHaveBeenCalledTimes(2);
  expect(api.save.mock.calls).toMatchObject([[{ spec: { holderIdentity: "new" } }]]);
});
