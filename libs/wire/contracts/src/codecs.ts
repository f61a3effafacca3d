import { assert } from "@moldau/base";
import { generatedCodec, twoPassCodec, type Codec, type EmbeddedSizes, type GeneratedType } from "./codec";
import {
  AppendReply,
  AppendRequest,
  ReadReply,
  ReadRequest,
  SubscribeReply,
  SubscribeRequest,
} from "./generated/moldau/v1/broker";
import { Frame, KafkaAnswer, KafkaCall } from "./generated/moldau/v1/common";
import { ShareReply, ShareRequest } from "./generated/moldau/v1/share";
import * as generated from "./generated/two-pass-codecs";
import type { LocalReadResult } from "./local-read-result";

/** The two-pass codecs (see `TwoPasses`), by name. They exist for messages with records, and for others that are sent as often. */
export const codecs = {
  AppendRequest: twoPassCodec(generated.appendRequest),
  AppendReply: twoPassCodec(generated.appendReply),
  ReadRequest: twoPassCodec(generated.readRequest),
  ReadReply: twoPassCodec({ ...generated.readReply, size: sizeWithoutFiles }),
  SubscribeRequest: twoPassCodec(generated.subscribeRequest),
  SubscribeReply: twoPassCodec(generated.subscribeReply),
  ShareRequest: twoPassCodec(generated.shareRequest),
  ShareReply: twoPassCodec(generated.shareReply),
  KafkaCall: twoPassCodec(generated.kafkaCall),
  KafkaAnswer: twoPassCodec(generated.kafkaAnswer),
  Frame: twoPassCodec(generated.frame),
  LeaderPush: twoPassCodec(generated.leaderPush),
  FollowerReport: twoPassCodec(generated.followerReport),
} as const;

/**
 * Measures a reply, and asserts that it has no records in a file. Those are not a field of the message. If they were left out,
 * the reader would think that it has reached the end of the log.
 */
function sizeWithoutFiles(reply: ReadReply, sizes: EmbeddedSizes): number {
  for (const result of reply.partitions as LocalReadResult[]) {
    assert(result.recordsInFile === undefined, "records that lie in a file cannot go to another process");
  }
  return generated.readReply.size(reply, sizes);
}

const inTwoPasses = new Map<unknown, unknown>([
  [AppendRequest, codecs.AppendRequest],
  [AppendReply, codecs.AppendReply],
  [ReadRequest, codecs.ReadRequest],
  [ReadReply, codecs.ReadReply],
  [SubscribeRequest, codecs.SubscribeRequest],
  [SubscribeReply, codecs.SubscribeReply],
  [ShareRequest, codecs.ShareRequest],
  [ShareReply, codecs.ShareReply],
  [KafkaCall, codecs.KafkaCall],
  [KafkaAnswer, codecs.KafkaAnswer],
  [Frame, codecs.Frame],
]);

/** The codec of a message type: the one in two passes if there is one, otherwise that of ts-proto. */
export function codecOf<T>(type: GeneratedType<T>): Codec<T> {
  return (inTwoPasses.get(type) as Codec<T> | undefined) ?? generatedCodec(type);
}
