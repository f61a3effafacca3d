import type { Predicate, Transform } from "@moldau/connect";
import { changeTopicCase, extractTimestamp, timestampNowField } from "./community/transform-common";
import { drop, filterByContent, gzipDecompress, tombstoneHandler } from "./confluent/contents";
import { extractTopic, messageTimestampRouter } from "./confluent/routing";
import { byLogicalTableRouter } from "./debezium/by-logical-table-router";
import { eventRouter } from "./debezium/event-router";
import { extractNewRecordState } from "./debezium/extract-new-record-state";
import { extractChangedRecordState, headerToValue } from "./debezium/headers";
import { timezoneConverter } from "./debezium/timezone-converter";
import { cast } from "./kafka/cast";
import { insertField, maskField } from "./kafka/field-values";
import { dropHeaders, headerFrom, insertHeader } from "./kafka/headers";
import { extractField, flatten, hoistField, replaceField, setSchemaMetadata, valueToKey } from "./kafka/reshape";
import { filter, predicates, regexRouter, timestampRouter } from "./kafka/routing";
import { timestampConverter } from "./kafka/timestamp-converter";
import { changeRows } from "./moldau/change-rows";

export const plugins: readonly (Transform | Predicate)[] = [
  ...cast,
  dropHeaders,
  ...extractField,
  filter,
  ...flatten,
  ...headerFrom,
  ...hoistField,
  ...insertField,
  insertHeader,
  ...maskField,
  regexRouter,
  ...replaceField,
  ...setSchemaMetadata,
  ...timestampConverter,
  timestampRouter,
  valueToKey,
  byLogicalTableRouter,
  eventRouter,
  extractNewRecordState,
  extractChangedRecordState,
  headerToValue,
  timezoneConverter,
  ...drop,
  ...extractTopic,
  ...filterByContent,
  ...gzipDecompress,
  messageTimestampRouter,
  tombstoneHandler,
  changeTopicCase,
  ...extractTimestamp,
  ...timestampNowField,
  changeRows,
  ...predicates,
];
