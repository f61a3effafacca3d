// Schemas for the parameters that several routes share. Numbers may arrive as strings, as they do in a query.
import { integerLike, refine, Type } from "@moldau/validation";

/** The longest string of Kafka's protocol. */
const TEXT_BYTES_MAX = 32_767;

export const text = refine(Type.String(), (value) =>
  Buffer.byteLength(value) <= TEXT_BYTES_MAX ? undefined : { message: `must have at most ${TEXT_BYTES_MAX} bytes` },
);

export const nonNegative = integerLike();

/** A query parameter that is on if it is "true". */
export const flag = Type.Optional(Type.String());

/** A count of partitions, or a partition. */
export const int32 = integerLike({ maximum: 2 ** 31 - 1 });

export const topicInput = Type.Object({ topic: text });
