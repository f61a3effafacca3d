import { KafkaError } from "@moldau/base";
import { Shard, type ShardEffect } from "@moldau/shards";
import {
  NotebookMachine,
  type Note,
  type NotebookRequest,
} from "../../../../libs/cores/shards/src/testing/notebook-machine";
import { expect, type Scenario } from "./scenario";

type Effects = ShardEffect<string, Note, string>[];

/** A shard of notes that has claimed a log with `length` entries. */
function claimed(length: number): { shard: Shard<NotebookRequest, string, Note, string>; effects: Effects } {
  const shard = new Shard((timeline) => new NotebookMachine(timeline), {
    sizeOf: () => 10,
    batchBytesMax: 1_000,
    waitingBytesMax: 10_000,
    refusedPauseMs: 100,
  });
  shard.start();
  return { shard, effects: shard.onClaimed({ logStartOffset: 0, markerOffset: length }, 0) };
}

function replyOf(effects: Effects, call: number): string | undefined {
  const found = effects.find((effect) => effect.do === "reply" && effect.call === call);
  return found?.do === "reply" ? found.reply : undefined;
}

export const scenarios: Readonly<Record<string, Scenario>> = {
  "a coordinator answers after the underlying records are committed": () => {
    const { shard } = claimed(0);
    const asked = shard.submit(1, { do: "set", key: "offset", value: "5" }, 0);
    expect(replyOf(asked, 1) === undefined, "there is no answer before the commit");
    expect(
      replyOf(shard.submit(2, { do: "get", key: "offset" }, 0), 2) === undefined,
      "a read of the new value waits as well",
    );
    const done = shard.onAppended();
    expect(replyOf(done, 1) !== undefined && replyOf(done, 2) === "5", "both are answered after the commit");
  },

  "a new owner serves after it has replayed the log": () => {
    const { shard, effects } = claimed(1);
    expect(effects[0]?.do === "read", "it reads the log up to its claim");
    const early = shard.submit(1, { do: "get", key: "offset" }, 0);
    expect(early[0]?.do === "refuse", "it rejects requests before that");
    shard.onEntries([{ key: "offset", value: "5" }], 1, 0);
    expect(replyOf(shard.submit(2, { do: "get", key: "offset" }, 0), 2) === "5", "afterwards it has the whole state");
  },

  "a coordinator discards records that its log rejected": () => {
    const { shard } = claimed(0);
    shard.submit(1, { do: "set", key: "offset", value: "5" }, 0);
    shard.onRefused(KafkaError.NOT_ENOUGH_REPLICAS, 0);
    expect(replyOf(shard.submit(2, { do: "get", key: "offset" }, 0), 2) === "nothing", "the rejected value is gone");
  },
};
