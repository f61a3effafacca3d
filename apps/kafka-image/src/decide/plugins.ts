// The Java plug-ins of Connect that Moldau has built in, by the names of their packages.

/** A name is `OWNER/NAME:VERSION` on Confluent Hub, or that of a folder or an archive. */
const BUILT_IN = [
  /debezium-connector-(postgres(ql)?|mysql|mariadb|jdbc)(?![a-z])/,
  /kafka-connect-(jdbc|datagen|s3(?!-source)|hdfs(?!\d?-source)|elasticsearch(?!-source))(?![a-z])/,
  /confluentinc[/-]kafka-connect-http(?![a-z])/,
  /kafka-connect-(avro|protobuf|json-schema)-converter/,
  /confluentinc[/-]connect-transforms/,
  // The connectors have their own drivers.
  /^(postgresql|mysql-connector|mariadb-java-client)[^/]*\.jar$/,
];

export function isBuiltIn(name: string): boolean {
  return BUILT_IN.some((pattern) => pattern.test(name));
}

export function javaPluginProblem(names: readonly string[]): string {
  return `Moldau cannot run Java plug-ins, and has no replacement for ${names.join(", ")}. Keep the original image for this service; it works with Moldau's brokers.`;
}
