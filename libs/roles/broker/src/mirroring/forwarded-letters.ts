// During a cut-over, dead letters go to the source like all other writes. A broker has no connection to the source, so the
// gateway that fetches the dead-letter partition takes them with its next report.
import { KafkaError } from "@moldau/base";
import { newAppendResult } from "@moldau/contracts";
import { mirrorsOf, phaseOfTopic } from "@moldau/metadata";
import type { BrokerCore } from "../broker-core";
import type { Broker } from "../schemas/leader-of";
import { ledMirror } from "./led-mirror";

/** Wraps `append`. While a mirror forwards writes, the dead letters wait for a gateway instead of being appended locally. */
export function withForwardedLetters(core: BrokerCore, append: Broker["append"]): Broker["append"] {
  return async (request, call) => {
    const [asked, ...others] = request.partitions;
    const hosted = asked && others.length === 0 && ledMirror(core, asked);
    if (typeof hosted !== "object" || hosted.mirror.topic.state !== "copying") return append(request, call);
    const { topic, letters } = hosted.mirror;
    const mirror = mirrorsOf(core.observer.image).get(topic.mirror);
    if (!mirror || phaseOfTopic(mirror, hosted.topic) !== "forwarding") return append(request, call);

    const id = Math.floor(Math.random() * Number.MAX_SAFE_INTEGER);
    const timedOut = {
      errorCode: KafkaError.REQUEST_TIMED_OUT as number,
      errorMessage: "the mirror's source has not confirmed the write",
    };
    const { errorCode, errorMessage } = await new Promise<typeof timedOut>((done) => {
      letters.set(id, { batch: new Uint8Array(asked!.records), done });
      core.timers.after(request.timeoutMs, () => done(timedOut));
    });
    letters.delete(id);
    return { partitions: [{ ...newAppendResult(asked!, errorCode), errorMessage }] };
  };
}
