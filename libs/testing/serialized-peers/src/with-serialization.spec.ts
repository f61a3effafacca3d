import { ReadRequest } from "@moldau/contracts";
import { type CallContext, noContext, type Peers } from "@moldau/rpc";
import { withSerialization } from "./with-serialization";

it("removes only `acceptsFileRanges` from the context, as in a call from another process", async () => {
  const heard: CallContext[] = [];
  const broker = {
    read: (_request: ReadRequest, call: CallContext) => {
      heard.push(call);
      return Promise.resolve({ partitions: [] });
    },
  };
  const peers = withSerialization({ broker: () => broker } as unknown as Peers);
  const lend = (): void => undefined;
  const request = ReadRequest.decode(new Uint8Array());
  await peers.broker(1).read(request, { ...noContext, lend, acceptsFileRanges: true });
  await peers.broker(1).read(request, { ...noContext, lend });
  expect(heard).toEqual([
    { ...noContext, lend, acceptsFileRanges: false },
    { ...noContext, lend },
  ]);
});
