import { replaceOption } from "./kafka-tool";

test.each([
  ["--list --zookeeper zk:2181 --topic a=b", "--list --found ZK:2181 --topic a=b"],
  ["--zookeeper=zk:2181 --list", "--found ZK:2181 --list"],
  ["--list --zookeeper", "--list --zookeeper"],
  ["--list", "--list"],
])("%s becomes %s", async (given, expected) => {
  const replace = (value: string) => Promise.resolve(["--found", value.toUpperCase()]);
  expect((await replaceOption(given.split(" "), ["--zookeeper"], replace)).join(" ")).toBe(expected);
});
