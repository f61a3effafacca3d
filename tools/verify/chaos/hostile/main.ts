// The process of the hostile clients. After the first message from the run every act is repeated in its own loop, against the
// gateways in turn, until the process is killed.
import { delay } from "../cluster/machine";
import { type Act, acts } from "./acts";

/** Sent to the run when the process is ready, and then once a second. */
export interface HostileProgress {
  done: Record<string, number>;
  unanswered: number;
}

const gateways = JSON.parse(process.argv[2]!) as string[];
const progress: HostileProgress = { done: Object.fromEntries(acts.map(({ name }) => [name, 0])), unanswered: 0 };

async function repeat(act: Act, index: number): Promise<void> {
  // Staggered, so that each act also shows its own effect.
  await delay(index * 300);
  for (let turn = index; ; turn++) {
    const result = await act.run(gateways[turn % gateways.length]!);
    progress.done[act.name]!++;
    if (result === "unanswered") progress.unanswered++;
    await delay(act.everyMs);
  }
}

const tell = () => process.send?.(progress);
tell();
process.once("message", () => {
  acts.forEach((act, index) => void repeat(act, index));
  setInterval(tell, 1_000);
});
process.on("disconnect", () => process.exit(0));
