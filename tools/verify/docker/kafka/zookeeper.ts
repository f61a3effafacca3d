// Brokers on several machines, with a real ZooKeeper. Each container has a network of its own, and the
// others reach it through a published port on the engine's bridge.
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { eventually, freePorts } from "@moldau/e2e-support";
import type { Program } from "../../../support/cluster";
import { check, describeUnless, includesLong } from "../../../support/suites";
import { missing } from "../../deploy-test/check";
import type { Part } from "../part";
import { zooKeeperJars } from "./zookeeper-service";

export const zooKeeper: Part = (docker) => {
  if (!includesLong) return;

  describeUnless(missing("java", "mvn", "ip"))("brokers on several machines", () => {
    const programs: Program[] = [];
    const machines: string[] = [];
    let host: string;
    let server: string;
    let classPath: string;

    function startJava(mainClass: string, settings: readonly string[]): Program {
      const { engine, directory } = docker();
      const file = join(directory, `${mainClass}.properties`);
      writeFileSync(file, settings.join("\n"));
      programs.push(engine.start(["java", "-XX:TieredStopAtLevel=1", "-cp", classPath, mainClass, file]));
      return programs.at(-1)!;
    }

    /** Returns the container's name. */
    async function startBroker(nodeId: number, chroot: string): Promise<string> {
      const { engine, images } = docker();
      const name = `moldau-verify-${process.pid}-machine-${machines.length}`;
      machines.push(name);
      const [port] = await freePorts(1);
      const variables = [
        `KAFKA_BROKER_ID=${nodeId}`,
        `KAFKA_ZOOKEEPER_CONNECT=${server}${chroot}`,
        `KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://${host}:${port}`,
        "KAFKA_LISTENERS=PLAINTEXT://:9092",
      ];
      await engine.docker("network", "create", name);
      const options = [`--name=${name}`, `--network=${name}`, `--publish=${host}:${port}:9092`];
      await engine.docker(
        "run",
        "-d",
        ...options,
        ...variables.map((each) => `--env=${each}`),
        await images.build("kafka"),
      );
      return name;
    }

    const shell = (name: string, command: string) => docker().engine.docker("exec", name, "sh", "-c", command);
    const logs = async (name: string) => (await docker().engine.attempt(["docker", "logs", name])).output;

    async function clusterIdOf(name: string): Promise<string> {
      await eventually(async () => expect(await logs(name)).toContain("Moldau is ready"), { timeoutMs: 180_000 });
      return /cluster (\S+), whose /.exec(await logs(name))![1]!;
    }

    beforeAll(async () => {
      const { engine, directory } = docker();
      classPath = `${await zooKeeperJars()}/*`;
      host = (await engine.run(["ip", "-4", "-brief", "address", "show", "docker0"])).match(/[\d.]+(?=\/)/)![0];
      const [port] = await freePorts(1);
      server = `${host}:${port}`;
      startJava("org.apache.zookeeper.server.ZooKeeperServerMain", [
        `dataDir=${join(directory, `zookeeper-${process.pid}`)}`,
        `clientPortAddress=${host}`,
        `clientPort=${port}`,
        "admin.enableServer=false",
      ]);
    });

    afterAll(async () => {
      for (const program of programs) program.child.kill("SIGKILL");
      for (const name of machines) {
        await docker().engine.attempt(["docker", "rm", "--force", "--volumes", name]);
        await docker().engine.attempt(["docker", "network", "rm", name]);
      }
    });

    check("they form one cluster, which a later broker and a killed one find too", async () => {
      const names = [await startBroker(1, ""), await startBroker(0, "")];
      const clusterId = await clusterIdOf(names[0]!);
      names.push(await startBroker(7, ""));
      for (const name of names) expect(await clusterIdOf(name)).toBe(clusterId);
      const options = "--bootstrap-server localhost:9092 --topic orders";
      await shell(names[0]!, `kafka-topics ${options} --create --replication-factor 3`);
      await shell(names[0]!, `echo tea | kafka-console-producer ${options} --sync`);

      await docker().engine.docker("restart", "--time=0", names[2]!);
      await eventually(() => shell(names[2]!, "moldau status"));
      expect(await shell(names[2]!, `kafka-console-consumer ${options} --from-beginning --max-messages 1`)).toBe(
        "tea\n",
      );
      expect(await clusterIdOf(await startBroker(1, "/other"))).not.toBe(clusterId);
    });

    check("a broker exits if brokers of Apache Kafka use its ZooKeeper", async () => {
      const [port] = await freePorts(1);
      startJava("kafka.Kafka", [
        "broker.id=2",
        `zookeeper.connect=${server}/mixed`,
        `listeners=PLAINTEXT://${host}:${port}`,
        `log.dirs=${join(docker().directory, `kafka-${process.pid}`)}`,
      ]);
      const name = await startBroker(1, "/mixed");
      expect(await docker().engine.docker("wait", name)).not.toBe("0\n");
      expect(await logs(name)).toContain("brokers of Apache Kafka use this ZooKeeper (ids: 2)");
    });
  });
};
