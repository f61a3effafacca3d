// The program of a store's thread for tests. It computes the CRC of an upload, and rejects one above the given size.
import { crc32c } from "@moldau/record-batch";
import { serveStore } from "../thread/serve-store";

serveStore((bytesMax: number) => {
  let [crc, sizeBytes] = [0, 0];
  return {
    add(bytes) {
      sizeBytes += bytes.length;
      if (sizeBytes > bytesMax) throw new Error("too large");
      crc = crc32c(bytes, 0, bytes.length, crc);
    },
    finish: () => crc,
  };
});
