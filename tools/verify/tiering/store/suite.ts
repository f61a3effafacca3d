// The object store as tiered storage uses it, against MinIO.
import assert from "node:assert/strict";
import { openObjectStore } from "@moldau/object-store";
import { CONTRACT } from "../../../../libs/drivers/object-store/src/testing/contract";
import type { MinioServer } from "../../../support/minio/minio-server";
import { checkEach } from "../../../support/suites";
import { Bucket } from "../../../support/minio/bucket";
import { describeWithMinio } from "../with-minio";

/** S3's smallest part. */
const PART_BYTES = 5 * 1024 * 1024;

async function keepsContract({ bucket, env }: MinioServer): Promise<string> {
  const failedRequests: string[] = [];
  for (const [index, [name, check]] of Object.entries(CONTRACT).entries()) {
    const open = () =>
      openObjectStore(`s3://${bucket}/contract/${index}`, {
        env,
        partBytes: PART_BYTES,
        checksum: "crc32c",
        // Only rejections count. With racing conditional writes, MinIO sometimes closes a connection without a response.
        onRequest: ({ operation, outcome, receivedBytes }) =>
          void (outcome === "error" && receivedBytes > 0 && failedRequests.push(`${name}: ${operation}`)),
      });
    const [store, other] = await Promise.all([open(), open()]);
    await check({ store, other, partBytes: PART_BYTES });
    for (const each of [store, other]) each.close();
  }
  // A rejected request would be a fallback to MD5.
  assert.deepEqual(failedRequests, []);
  return `${Object.keys(CONTRACT).length} checks`;
}

async function failsToStart(starting: ReturnType<Bucket["startCluster"]>, message: RegExp): Promise<string> {
  const error = await starting.then(
    (cluster) => cluster.stop().then(() => "the cluster started"),
    (failure: Error) => failure.message,
  );
  assert.match(error, /before it ended \(status 2\)/);
  assert.match(error, message);
  return error.trim().split("\n").at(-1)!;
}

describeWithMinio("the object store", (minio) => {
  checkEach(
    {
      "the contract holds with CRC-32C": () => keepsContract(minio()),
      "wrong credentials end the start": (bucket) =>
        failsToStart(
          bucket.startCluster({ env: { AWS_SECRET_ACCESS_KEY: "wrong" } }),
          /SignatureDoesNotMatch.*check the credentials/,
        ),
      "a missing bucket ends the start": (bucket) =>
        failsToStart(
          bucket.startCluster({ args: ["-o", "moldau.remote.storage.url=s3://absent/prod"] }),
          /the bucket must exist/,
        ),
      "an empty bucket cannot be restored": (bucket) =>
        failsToStart(bucket.startCluster({ args: ["--restore"] }), /contains no cluster to restore/),
    },
    () => new Bucket(minio(), "prod"),
  );
});
