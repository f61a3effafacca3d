import type { Admin } from "@moldau/client";
import { openUploadWindow } from "./upload-window";

const SEGMENT_BYTES = 1024 ** 3;

it("lets a restore get at most two segments ahead of the uploads", async () => {
  const uploaded = [-1, 9];
  const admin = {
    describeConfigs: async () => [{ name: "segment.bytes", value: String(SEGMENT_BYTES) }],
    offsetsFor: async () => [{ offset: uploaded.shift(), error: null }],
  } as unknown as Admin;
  const add = await openUploadWindow(admin, { topic: "orders", partition: 0 }, new AbortController().signal);
  for (const responsesLeft of [2, 2, 0]) {
    await add({ bytes: SEGMENT_BYTES, records: 10 }, { isLast: false });
    expect(uploaded).toHaveLength(responsesLeft);
  }
});
