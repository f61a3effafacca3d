// A driver reads one `Job` as JSON from standard input, and prints one `Outcome` a line. Bytes are in base64.
import type { Schema } from "@moldau/serdes";

export interface Job {
  /** Of the registry. */
  url: string;
  /** schemas/shop/order.proto with its imports, as a FileDescriptorSet from Buf's compiler. */
  descriptors: string;
  tasks: Task[];
}

/** Write `value`, or read `bytes`. */
export interface Task extends Outcome {
  topic: string;
  /** Its references are registered. Serializers for Protobuf register what the descriptors say instead. */
  schema: Schema;
  /** Whether the record names its schema in a header. */
  inHeader: boolean;
}

export interface Outcome {
  value?: unknown;
  bytes?: string;
  header?: string | null;
  error?: string;
}
