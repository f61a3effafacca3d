// npm run bench -- tiering: the performance goals of tiered storage, with MinIO on the same machine. Prints results and asserts nothing.
import { availableParallelism } from "node:os";
import { withMinio } from "../../../support/minio/bucket";
import type { MinioServer } from "../../../support/minio/minio-server";
import { oneOf } from "../options";
import { measureHistory } from "./history";
import { measureJoin } from "./join";
import { measureOpen } from "./open";
import { usage, values } from "./options";
import { measureProduce, measureProduceToDirectory } from "./produce";

const parts: Record<string, (minio: MinioServer) => Promise<void>> = {
  produce: measureProduce,
  directory: measureProduceToDirectory,
  history: measureHistory,
  join: measureJoin,
  open: measureOpen,
};

if (values.help) console.log(usage);
else {
  const names = values.parts.split(",").map((name) => oneOf("--parts", Object.keys(parts), name));
  withMinio(async (minio) => {
    console.log(
      `Node ${process.version}, ${availableParallelism()} cores for the cluster, its clients and MinIO. Medians, with ranges.`,
    );
    for (const name of names) await parts[name]!(minio);
  });
}
