// Kafka's tools are `moldau` commands. Two of their arguments refer to things that only the original images have.
import { randomBytes } from "node:crypto";
import { formatProperties } from "@moldau/base";
import { saltPassword } from "@moldau/sasl";
import { type ScramChange, scramChangeOf } from "../decide/scram-arguments";
import { runMoldau, temporaryFile } from "../start/run-moldau";

const FIND_BROKERS_MS = 60_000;
/** Salts are as long as those that Kafka creates. */
const SALT_BYTES = 26;

export async function kafkaTool(name: string, args: readonly string[]): Promise<void> {
  const scram = name === "kafka-configs" ? scramChangeOf(args) : undefined;
  if (scram !== undefined) return addUser(scram);
  const translated =
    name === "kafka-storage"
      ? await replaceOption(args, ["-c", "--config"], async (file) => ["--config", await storageFile(file)])
      : await replaceOption(args, ["--zookeeper"], async (connect) => ["--bootstrap-server", await brokersOf(connect)]);
  runMoldau([name, ...translated]);
}

/** Replaces the first `--flag value` or `--flag=value` with what `replace` makes of the value. */
export async function replaceOption(
  args: readonly string[],
  flags: readonly string[],
  replace: (value: string) => Promise<string[]>,
): Promise<readonly string[]> {
  const at = args.findIndex((arg) => flags.includes(arg.split("=")[0]!));
  const attached = /=(.*)/s.exec(args[at] ?? "")?.[1];
  const value = attached ?? args[at + 1];
  if (at < 0 || value === undefined) return args;
  return args.toSpliced(at, attached === undefined ? 2 : 1, ...(await replace(value)));
}

async function brokersOf(connect: string): Promise<string> {
  return (await import("../zookeeper/clients.js")).findBrokers(connect, FIND_BROKERS_MS);
}

async function addUser({ connect, name, passwords, remaining }: ScramChange): Promise<void> {
  const credentials = passwords.map(({ mechanism, password, iterations }) => {
    const salt = randomBytes(SALT_BYTES);
    const saltedPassword = Buffer.from(saltPassword(mechanism, password, salt, iterations)).toString("base64");
    return { name, mechanism, iterations, salt: salt.toString("base64"), saltedPassword };
  });
  const isStored = await (await import("../zookeeper/clients.js")).addCredentials(connect, credentials);
  console.log(
    `Completed updating ${remaining ? "the SCRAM credentials" : "config"} for entity: user-principal '${name}'.`,
  );
  if (!isStored) console.error("The user is created when a broker of this ZooKeeper is ready.");
  // The other changes need a broker, and may fail by themselves.
  if (remaining !== undefined) await kafkaTool("kafka-configs", remaining);
}

/** For the file that the original image would have written, it returns one with the id and the directories of this node. */
async function storageFile(file: string): Promise<string> {
  const [{ isFileOfImage, readNode }, { kraftSettings }, { joinDirectories }] = await Promise.all([
    import("../start/read-node.js"),
    import("../decide/kraft-node.js"),
    import("@moldau/config"),
  ]);
  if (!isFileOfImage(file)) return file;
  const { given, logDirs, metadataDir } = readNode(file);
  const directories = { "log.dirs": joinDirectories(logDirs), "metadata.log.dir": metadataDir };
  return temporaryFile(formatProperties([...kraftSettings(given), ...Object.entries(directories)]));
}
