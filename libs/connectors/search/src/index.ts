import { defineSink } from "@moldau/connect";
import { ignoredSearchKeys, searchKeys, unsupportedSearchKeys } from "./config";

const load = () => import("./search-task.js");

export const searchSink = defineSink({
  name: "io.confluent.connect.elasticsearch.ElasticsearchSinkConnector",
  aliases: [
    "io.aiven.kafka.connect.opensearch.OpensearchSinkConnector",
    "io.aiven.kafka.connect.opensearch.OpenSearchSinkConnector",
  ],
  documentation: "Writes records as documents to Elasticsearch or OpenSearch.",
  config: searchKeys,
  storesOffsets: { target: "index" },
  ignoredKeys: ignoredSearchKeys,
  unsupportedKeys: unsupportedSearchKeys,
  validate: async (context) => (await load()).validate(context),
  start: async (context) => (await load()).SearchTask.start(context),
});

export const plugins = [searchSink];
