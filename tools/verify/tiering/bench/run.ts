// The performance goals of tiered storage, with MinIO on the same machine. Prints results and asserts nothing.
import { availableParallelism } from "node:os";
import { withMinio } from "../tiered-cluster";
import { measureHistory } from "./history";
import { measureJoin } from "./join";
import { measureOpen } from "./open";
import { measureProduce, measureProduceToDirectory } from "./produce";

const parts = {
  produce: measureProduce,
  directory: measureProduceToDirectory,
  history: measureHistory,
  join: measureJoin,
  open: measureOpen,
};
const only = new RegExp(`^(${/--only=(\S+)/.exec(process.argv.join(" "))?.[1]?.replaceAll(",", "|") ?? ".*"})$`);

withMinio(async (minio) => {
  console.log(
    `Node ${process.version}, ${availableParallelism()} cores for the cluster, its clients and MinIO. Medians, with ranges.`,
  );
  for (const [name, measure] of Object.entries(parts)) if (only.test(name)) await measure(minio);
});
