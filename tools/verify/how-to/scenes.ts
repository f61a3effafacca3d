// The cluster that each page begins with, and what happens to it between the commands.
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { ReferenceCluster } from "../../support/apache-kafka/reference.mjs";
import { checkFilled, fill, keepWriting } from "./clients";
import { installMirrorMaker, linkLastRelease } from "./programs";
import { CONFIG, NODES, root, type Site } from "./site";

/** Sets the site up, has the page followed, and says what it has checked afterwards. */
type Scene = (site: Site, follow: () => Promise<void>) => Promise<string>;

const DATA = "/var/lib/moldau/node";
const CLUSTER_ID = "h0wT0CLusterOfTheTests";
const BEHIND = 200;
const AT_THE_END = 250;
const AT_KAFKA = "--bootstrap kafka.example:9092";

/** Starts the three nodes with the file that docs/operations/operating.md shows. */
async function startNodes(site: Site): Promise<void> {
  const shown = /```properties\n(.*?)```/s.exec(readFileSync(join(root, "docs/operations/operating.md"), "utf8"))![1]!;
  await site.run("", "moldau cert node 1 2 3 --roles controller,broker,coordinator,gateway");
  for (const [index, node] of NODES.entries()) {
    const file = `${shown.replace(/(?<=node\.id=|\/node-)1/g, `${index + 1}`)}offsets.topic.num.partitions=4\n`;
    writeFileSync(site.local(node, CONFIG), site.local(node, file));
    await site.run("", `scp -r certs/${node} ${node}.example:/etc/moldau/`);
    const moldau = site.installed.get(node) ?? "moldau";
    await site.run(node, `${moldau} kafka-storage format --config ${CONFIG} --cluster-id ${CLUSTER_ID}`);
    await site.run(node, "systemctl start moldau@node");
  }
  await site.run("", "moldau cluster health --wait 120 --node 1,2,3");
}

const atRest: Scene = async (site, follow) => {
  await startNodes(site);
  await fill(site.bootstrap, BEHIND);
  await follow();
  await checkFilled(site.bootstrap, BEHIND);
  return "records and offsets are as before";
};

const atWork: Scene = async (site, follow) => {
  let sends = 0;
  const verdict = await atRest(site, async () => {
    const end = new AbortController();
    const { checked } = await keepWriting(site.bootstrap, end.signal);
    await follow().finally(() => end.abort());
    sends = await checked;
  });
  return `${verdict}; of ${sends} sends meanwhile none failed or was lost`;
};

export const scenes: Readonly<Record<string, Scene>> = {
  "add-a-broker": atWork,
  "replace-a-disk": atWork,
  "replace-a-controller": atRest,
  "manage-resources-in-files": atRest,
  backup: atRest,
  "find-why-a-client-is-slow": atWork,
  upgrade(site, follow) {
    const program = linkLastRelease(site.directory);
    for (const node of NODES) site.installed.set(node, `node ../${program}`);
    return atWork(site, follow);
  },
  async "move-from-apache-kafka"(site, follow) {
    installMirrorMaker(join(site.directory, "bin"));
    const kafka = new ReferenceCluster({
      dir: site.local("kafka", "/var/lib/kafka"),
      port: Number(site.local("kafka", "9092")),
      options: { "offsets.topic.replication.factor": 1, "offsets.topic.num.partitions": 4 },
    });
    site.standIns.set("systemctl stop kafka", () => kafka.stop({ keep: true }));
    try {
      await kafka.start();
      await startNodes(site);
      await fill([kafka.bootstrap], AT_THE_END);
      await site.run("", `moldau topic create clicks --partitions 1 ${AT_KAFKA}`);
      await follow();
      for (const bootstrap of [site.bootstrap, [kafka.bootstrap]]) await checkFilled(bootstrap, AT_THE_END);
      return "after the mirror, MirrorMaker and the import, Moldau had Kafka's records and offsets";
    } finally {
      await kafka.stop();
    }
  },
};

async function lose(site: Site, nodes: readonly string[], folder: string): Promise<void> {
  await Promise.all(nodes.map((node) => site.crash(node)));
  for (const node of nodes) rmSync(site.local(node, folder), { recursive: true });
}

async function loseNode(site: Site, id: number): Promise<void> {
  await lose(site, [`node-${id}`], DATA);
  await site.run("", `until moldau cluster health | grep 'not running: ${id}'; do sleep 2; done`);
}

export const events: Readonly<Record<string, (site: Site) => Promise<unknown>>> = {
  "node 2 is lost": (site) => loseNode(site, 2),
  "node 3 is lost": (site) => loseNode(site, 3),
  "all nodes are lost": (site) => lose(site, NODES, DATA),
  async "nodes 2 and 3 lose their metadata"(site) {
    const folder = `${DATA}/__cluster_metadata-0`;
    await lose(site, NODES.slice(1), folder);
    // If node 1 is the leader, it would send them its metadata until it notices that it has no majority.
    const inspect = `moldau recover-quorum --config ${CONFIG} --dry-run`;
    await site.run(NODES[0]!, `while ${inspect} | grep 'leads the quorum'; do sleep 1; done`);
    for (const node of NODES.slice(1)) {
      await site.run(node, "systemctl start moldau@node");
      await site.run(node, `until test -f ${folder}/quorum-state; do sleep 1; done`);
    }
  },
  async "a forgotten producer writes to Kafka"(site) {
    await site.run("", `while echo forgotten; do sleep 0.5; done | moldau produce clicks ${AT_KAFKA} &`);
    await site.run("", "until moldau consume clicks -e | grep forgotten; do sleep 1; done");
  },
  "the forgotten producer stops": (site) => site.run("", "kill %1"),
  async "the migration is undone"(site) {
    await checkFilled(site.bootstrap, AT_THE_END);
    for (const what of ["group delete billing", "topic delete orders", "topic delete clicks"]) {
      await site.run("", `moldau ${what} --yes`);
    }
  },
  "a client gets a small quota": (site) =>
    site.run("", "moldau quota set --client-id importer producer_byte_rate=500 && sleep 5"),
};
