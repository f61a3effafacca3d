/**
 * Limits what reading one message may cost. The size of the frame does not limit that: an empty string takes one byte there and
 * dozens in memory, and a response may have an entry for each.
 */
export interface ReadBudget {
  /** Elements of all arrays, including nested ones, and unknown tagged fields. */
  readonly elements: number;
  /** Estimated memory of those, in addition to the bytes of the frame. */
  readonly memoryBytes: number;
  /** Tagged fields of one structure. */
  readonly tags: number;
  /** Strings longer than LONG_STRING_BYTES. */
  readonly longStrings: number;
}

/** Only the size of the frame limits the cost. */
export const UNLIMITED: ReadBudget = {
  elements: Infinity,
  memoryBytes: Infinity,
  tags: Infinity,
  longStrings: Infinity,
};

/** Apache Kafka has the same limit since 4.4, and no configuration key for it either. */
export const MAX_TAGS = 10_000;

/**
 * V8 hashes longer strings by their length alone: thousands of them as keys of a map are compared with each other, byte by byte.
 * Source: String::kMaxHashCalcLength.
 */
export const LONG_STRING_BYTES = 16_383;
/** One request can configure the throttled replicas of this many topics with thousands of partitions each. */
export const MAX_LONG_STRINGS = 100;

/**
 * The budget for the header of a request, which is read before anything is known about the client. Current headers have
 * no tagged fields.
 */
export const HEADER_BUDGET: ReadBudget = {
  elements: MAX_TAGS,
  memoryBytes: Infinity,
  tags: MAX_TAGS,
  longStrings: MAX_LONG_STRINGS,
};

/**
 * The budget for a response that a client reads. It allows the metadata of a million partitions, but does not let a response
 * fill the client's heap.
 */
export const ANSWER_BUDGET: ReadBudget = {
  elements: Infinity,
  memoryBytes: 2 ** 30,
  tags: MAX_TAGS,
  longStrings: Infinity,
};

/** The budget for subscriptions and assignments, which the members of a group exchange as opaque bytes. */
export const EMBEDDED_BUDGET: ReadBudget = {
  elements: 1_000_000,
  memoryBytes: 2 ** 27,
  tags: MAX_TAGS,
  longStrings: MAX_LONG_STRINGS,
};

// V8's memory usage on 64-bit machines, rounded up; measured by read-budget.spec.ts. The generator contains the sizes of fields.

/** An array with its first elements; it grows by half. */
export const ARRAY_BYTES = 176;
/** An unknown tagged field: the object, its view of the frame, and its list entry. */
export const TAG_BYTES = 192;
