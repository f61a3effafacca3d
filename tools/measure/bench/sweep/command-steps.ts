// The arguments of the commands that the sweep times, in their order. A shell runs them in the folder with the files of
// fill-cluster.ts. $B is the cluster's address, $DATA its data folder, and $RECORDS the size of the topic `events`.

const kafka = (tool: string, args: string) => `kafka-${tool} --bootstrap-server $B ${args}`;

const reading = `
explain
status --data $DATA
completion bash
profile list
topic list
topic describe wide
topic skew wide
group list
group describe wide
group jobs emails
group jobs emails --id job-999
schedule list
txn list
txn find-hanging
cluster info
cluster health
cluster replicas
cluster storage
cluster quorum describe
cluster finalize --dry-run
partition list
config list
config describe topic wide
quota list
user list
acl list
tenant list
offer list
rebalance plan
balancer status
export > cluster.yaml
diff -f cluster.yaml
apply -f cluster.yaml --yes
mirror list
workload list
client list
top --count 1
doctor
trace --last
schema list
schema show evolved
schema check evolved evolved.avsc
schema diff evolved 1 evolved.avsc
schema types evolved
query "SELECT type, sum(amount) FROM events GROUP BY ALL"
query "SELECT type, sum(amount) FROM avro GROUP BY ALL"
capture list
view-copy list
connect list
connect show connector-0
connect validate connector.json
connect dry-run connector.json
connect offsets connector-0
connect plugins
consume events -e
consume avro -e --schema
log dump --deep-iteration --files $DATA/broker-1/events-0/00000000000000000000.log
kafka-dump-log --print-data-log --files $DATA/broker-1/events-0/00000000000000000000.log`;

const changing = `
profile save other --bootstrap $B
profile delete other
topic create written --partitions 6
topic alter wide --config retention.ms=86400000
topic reassign wide --brokers 1 --dry-run
topic redrive topic-0.dead-letters --execute
produce written < events.jsonl
schema register written-value event.avsc
produce written --schema < events.jsonl
schema delete written-value
backup create copy --topic events
backup list copy
backup verify copy
backup prune copy --keep 1
restore copy --prefix restored.
topic delete restored.events --yes
group reset-offsets wide --all-topics --to-latest --execute
group create-queue added
group pause emails
group resume emails
group cancel-job emails emails:0:998
group run-job emails emails:0:997
group run-jobs emails --state delayed --execute
group cancel-jobs emails --state waiting --execute
group redrive emails
group delete group-1
schedule trigger topic-2 schedule-0
schedule pause topic-2 schedule-0
schedule resume topic-2 schedule-0
schedule remove topic-2 schedule-0
partition set-replication 1 wide
partition elect
config set topic wide retention.ms=96400000
config unset topic wide retention.ms
quota set --client-id batch producer_byte_rate=10000000
quota unset --client-id batch producer_byte_rate
user create ada < password
user passwd ada < password
acl add --user ada --producer --topic wide
acl remove --user ada
user delete ada
policy set small -p ..100000 --warn-only
policy list
policy violations small
policy delete small
rebalance apply
rebalance unthrottle
balancer mode
connect create connector.json
connect pause added
connect resume added
connect restart added
connect stop added
connect delete added`;

const kafkaTools = [
  kafka("topics", "--describe"),
  kafka("configs", "--describe --entity-type topics"),
  kafka("console-producer", "--topic written < events.jsonl"),
  kafka("console-consumer", "--topic events --from-beginning --max-messages $RECORDS"),
  kafka("avro-console-consumer", "--topic avro --from-beginning --max-messages $RECORDS --property $REGISTRY"),
  kafka(
    "avro-console-producer",
    "--topic avro --property value.schema.file=event.avsc --property $REGISTRY < events.jsonl",
  ),
  kafka("consumer-groups", "--describe --all-groups"),
  kafka("groups", "--list"),
  kafka("share-groups", "--describe --all-groups"),
  kafka("streams-groups", "--list"),
  kafka("acls", "--list"),
  kafka("get-offsets", ""),
  kafka("reassign-partitions", "--generate --topics-to-move-json-file topics.json --broker-list 1"),
  kafka("leader-election", "--election-type preferred --all-topic-partitions"),
  kafka("delete-records", "--offset-json-file offsets.json"),
  kafka("log-dirs", "--describe"),
  "kafka-cluster cluster-id --bootstrap-server $B",
  kafka("features", "describe"),
  kafka("metadata-quorum", "describe --status"),
  kafka("broker-api-versions", ""),
  kafka("transactions", "list"),
  kafka("client-metrics", "--list"),
  "kafka-producer-perf-test --topic written --num-records $RECORDS --record-size 100 --throughput -1 --producer-props bootstrap.servers=$B",
  kafka("consumer-perf-test", "--topic events --num-records $RECORDS"),
  kafka("verifiable-producer", "--topic written --max-messages $RECORDS"),
  kafka("verifiable-consumer", "--topic events --group-id verifying --max-messages $RECORDS"),
];

export const commandSteps = [...`${reading}${changing}`.trim().split("\n"), ...kafkaTools];
