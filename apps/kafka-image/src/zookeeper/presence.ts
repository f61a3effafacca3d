// Carries the announcements through the user's ZooKeeper, which also reaches brokers on other machines. Each process keeps its
// announcement in an ephemeral node, so nothing remains in ZooKeeper.
import { sleep } from "@moldau/timers";
import { type Announcement, type Ensemble, splitServer, type ZooKeeperState } from "../decide/ensemble";
import { type Listing, runningBrokers } from "../decide/zookeeper-listing";
import { type Message, parseMessage } from "../start/ensemble-socket";
import { Session } from "./session";

/** The nodes are at the root, because the chroot path may not exist. */
const NODE_PREFIX = "moldau-";
/** The requests of each round also keep the session alive. */
const ROUND_MS = 1_000;
/** After this many attempts to connect, the pause grows to RARE_ATTEMPT_MS, because the user may have removed ZooKeeper. */
const EAGER_ATTEMPTS = 60;
const RARE_ATTEMPT_MS = 10_000;
const NODES_MAX = 256;

interface Listener {
  own(): Announcement;
  /** Gets the announcements of the other running brokers after each round. */
  report(state: ZooKeeperState, peers: readonly Announcement[]): void;
}

/** Runs until the process exits, and does not keep it alive. */
export async function stayPresent(ensemble: Ensemble, listener: Listener): Promise<never> {
  let session: Session | undefined;
  process.once("exit", () => session?.close());
  for (let attempt = 0; ; attempt++) {
    const { server, chroot } = splitServer(ensemble[attempt % ensemble.length]!);
    try {
      session = await Session.open(server);
      await exchange(session, chroot, listener);
    } catch (error) {
      const { message, code } = error as NodeJS.ErrnoException;
      listener.report({ kind: "unreachable", reason: `${server}: ${code ?? message}` }, []);
    }
    session?.close();
    session = undefined;
    await sleep(attempt < EAGER_ATTEMPTS ? ROUND_MS : RARE_ATTEMPT_MS, { ref: false });
  }
}

/**
 * Publishes this broker's announcement in ZooKeeper, and keeps reading the announcements of the others. A broker lists the
 * nodes after it has created its own, so of two brokers at least one sees the other at once.
 */
async function exchange(session: Session, chroot: string, listener: Listener): Promise<never> {
  const ownName = NODE_PREFIX + listener.own().token;
  const ownText = () => JSON.stringify({ ensemble: [chroot], from: listener.own() } satisfies Message);
  let stored = ownText();
  await session.create(`/${ownName}`, stored);
  const startMs = performance.now();
  for (let first: Listing | undefined; ; await sleep(ROUND_MS, { ref: false })) {
    if (stored !== ownText()) {
      stored = ownText();
      await session.setData(`/${ownName}`, stored);
    }
    const peers = await readPeers(session, chroot);
    peers.delete(ownName);
    const latest = { brokers: [...peers.keys()], kafkaIds: await session.getChildren(`${chroot}/brokers/ids`) };
    first ??= latest;
    const age = { ageMs: performance.now() - startMs, timeoutMs: session.timeoutMs };
    const { brokers, kafkaIds, isComplete } = runningBrokers({ first, latest }, age);
    listener.report(
      { kind: "listed", kafkaIds, isComplete },
      brokers.map((name) => peers.get(name)!),
    );
  }
}

async function readPeers(session: Session, chroot: string): Promise<Map<string, Announcement>> {
  const names = (await session.getChildren("/")).filter((name) => name.startsWith(NODE_PREFIX));
  const peers = new Map<string, Announcement>();
  for (const name of names.slice(0, NODES_MAX)) {
    const message = parseMessage((await session.getData(`/${name}`)) ?? "");
    if (message?.from && message.ensemble[0] === chroot) peers.set(name, message.from);
  }
  return peers;
}
