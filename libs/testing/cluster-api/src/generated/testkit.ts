// Generated from libs/testing/testkit/src/api.ts by npm run generate:manual. Do not edit.
import type { Definition } from "../definition";

export const testkit: Definition = {
  "options": {
    "type": "object",
    "properties": {
      "mode": {
        "description": "Where the nodes run: `embedded` in this process (the default), `child` together in one child process, and `split` each in its own child process. Only the nodes of a `split` cluster can be stopped individually.",
        "type": "string",
        "enum": [ "child", "embedded", "split" ]
      },
      "brokers": {
        "description": "The number of brokers, whose node ids count from 1. Default: 1.",
        "type": "integer"
      },
      "controllers": {
        "description": "The number of controllers: 1 (the default), 3 or 5.",
        "type": "integer"
      },
      "coordinators": {
        "description": "The number of coordinators. Default: 1.",
        "type": "integer"
      },
      "gateways": {
        "description": "The number of standalone gateways, if `advertise` is `ports`. Default: 1.",
        "type": "integer"
      },
      "advertise": {
        "description": "Whether clients connect to the brokers (`self`, the default) or to standalone gateways (`ports`).",
        "type": "string",
        "enum": [ "ports", "self" ]
      },
      "racks": {
        "description": "The racks of the brokers and standalone gateways, which are assigned in turn.",
        "type": "array",
        "items": {
          "type": "string"
        }
      },
      "clientListener": {
        "description": "The name and security protocol of a listener that `config` secures, instead of `tls` and `sasl`. Default: PLAINTEXT.",
        "type": "string"
      },
      "dataDir": {
        "description": "The data directory, which is kept. Default: a temporary directory, which is deleted.",
        "type": "string"
      },
      "externalListener": {
        "description": "Gives the brokers a second listener, for clients beyond loopback. This is the `host:port` of the first broker, and further brokers take the next ports. `advertiseExternally` changes the addresses that it advertises.",
        "type": "string"
      },
      "externalAddresses": {
        "description": "What the external listener advertises at first: a `host:port` for each broker. Default: the addresses that it listens at.",
        "type": "array",
        "items": {
          "type": "string"
        }
      },
      "config": {
        "description": "Configuration keys for all nodes.",
        "type": "object",
        "additionalProperties": {
          "type": "string"
        }
      },
      "direct": {
        "description": "Roles pass objects to each other without encoding them, as they do in production when they share a process.",
        "type": "boolean"
      },
      "readyMs": {
        "description": "How long to wait for the cluster, or for a restarted node, to become ready. Default: 20 s.",
        "type": "integer"
      },
      "offsetsTopic": {
        "description": "Creates `__consumer_offsets` before the call returns. By default the first consumer group creates it.",
        "type": "boolean"
      },
      "tls": {
        "description": "Encrypts client connections, with a new certificate authority (CA) that is in `client.tls`.",
        "type": "boolean"
      },
      "sasl": {
        "description": "Requires clients to authenticate, with PLAIN, SCRAM-SHA-256 or SCRAM-SHA-512. The superuser `admin` is in `client.sasl`. `users` has the passwords of further users, by name.",
        "type": [ "boolean", "object" ],
        "properties": {
          "users": {
            "type": "object",
            "additionalProperties": {
              "type": "string"
            }
          }
        },
        "required": [ "users" ],
        "additionalProperties": false
      },
      "registry": {
        "description": "Also starts a schema registry, at `registryUrl`.",
        "type": "boolean"
      },
      "rest": {
        "description": "Also starts a REST proxy, at `restUrl`. It uses the registry if there is one.",
        "type": "boolean"
      },
      "sql": {
        "description": "Also starts a SQL server, at `sqlUrl`. It runs in a child process, whose heap `memoryMb` limits. `functionsDir` is a folder with custom functions.",
        "type": [ "boolean", "object" ],
        "properties": {
          "functionsDir": {
            "type": "string"
          },
          "memoryMb": {
            "type": "integer"
          }
        },
        "additionalProperties": false
      },
      "connect": {
        "description": "Also starts a Connect worker, at `connectUrl`. `config` has keys of the worker, such as `plugin.path`.",
        "type": [ "boolean", "object" ],
        "properties": {
          "config": {
            "type": "object",
            "additionalProperties": {
              "type": "string"
            }
          }
        },
        "additionalProperties": false
      },
      "apply": {
        "description": "Files or folders for `moldau apply`. They are applied before the call returns, and again by `reset()`.",
        "type": [ "array", "string" ],
        "items": {
          "type": "string"
        }
      },
      "secretsDir": {
        "description": "The folder with the secrets of these files, and for generated passwords. Default: `secrets` in `dataDir`.",
        "type": "string"
      }
    },
    "additionalProperties": false
  },
  "properties": {
    "type": "object",
    "properties": {
      "bootstrap": {
        "description": "For a client's `bootstrap` or `brokers` option.",
        "type": "array",
        "items": {
          "type": "string"
        }
      },
      "client": {
        "description": "The options for `moldau/client`, including those for TLS and SASL.",
        "type": "object",
        "properties": {
          "tls": {
            "type": "object",
            "properties": {
              "ca": {
                "type": "string"
              },
              "cert": {
                "type": "string"
              },
              "key": {
                "type": "string"
              }
            },
            "required": [ "ca", "cert", "key" ],
            "additionalProperties": false
          },
          "sasl": {
            "type": "object",
            "properties": {
              "mechanism": {
                "type": "string",
                "enum": [ "PLAIN" ]
              },
              "username": {
                "type": "string"
              },
              "password": {
                "type": "string"
              }
            },
            "required": [ "mechanism", "username", "password" ],
            "additionalProperties": false
          },
          "bootstrap": {
            "description": "The bootstrap servers, as `host:port`. List several in case one is down.",
            "type": "array",
            "items": {
              "type": "string"
            }
          }
        },
        "required": [ "bootstrap" ],
        "additionalProperties": false
      },
      "nodes": {
        "type": "array",
        "items": {
          "type": "object",
          "properties": {
            "nodeId": {
              "type": "integer"
            },
            "roles": {
              "type": "array",
              "items": {
                "type": "string",
                "enum": [ "broker", "controller", "coordinator", "gateway" ]
              }
            }
          },
          "required": [ "nodeId", "roles" ],
          "additionalProperties": false
        }
      },
      "dataDir": {
        "type": "string"
      },
      "registryUrl": {
        "description": "Defined if the options enable these services.",
        "type": "string"
      },
      "restUrl": {
        "type": "string"
      },
      "sqlUrl": {
        "type": "string"
      },
      "connectUrl": {
        "type": "string"
      }
    },
    "required": [ "bootstrap", "client", "nodes", "dataDir" ],
    "additionalProperties": false
  },
  "clusterMethods": [
    {
      "name": "createTopics",
      "description": "Creates topics, by name, and produces their records in order.",
      "parameters": [
        {
          "field": "topics"
        }
      ],
      "request": {
        "type": "object",
        "properties": {
          "topics": {
            "type": "object",
            "additionalProperties": {
              "type": "object",
              "properties": {
                "partitions": {
                  "description": "Default: the cluster's `num.partitions`.",
                  "type": "integer"
                },
                "replicationFactor": {
                  "description": "Default: `default.replication.factor` if the cluster's `config` sets it, else the number of brokers, up to 3.",
                  "type": "integer"
                },
                "configs": {
                  "type": "object",
                  "additionalProperties": {
                    "type": "string"
                  }
                },
                "records": {
                  "description": "A string is the value of a record without a key.",
                  "type": "array",
                  "items": {
                    "type": [ "object", "string" ],
                    "properties": {
                      "headers": {
                        "type": [ "array", "object" ],
                        "items": {
                          "type": "object",
                          "properties": {
                            "name": {
                              "type": "string"
                            },
                            "value": {
                              "type": [ "null", "object", "string" ],
                              "properties": {
                                "base64": {
                                  "type": "string",
                                  "description": "Bytes that are not UTF-8 text.",
                                  "contentEncoding": "base64",
                                  "pattern": "^[A-Za-z0-9+/]*={0,2}$"
                                }
                              },
                              "required": [ "base64" ],
                              "additionalProperties": false
                            }
                          },
                          "required": [ "name", "value" ],
                          "additionalProperties": false
                        },
                        "additionalProperties": {
                          "type": [ "array", "null", "object", "string" ],
                          "properties": {
                            "base64": {
                              "type": "string",
                              "description": "Bytes that are not UTF-8 text.",
                              "contentEncoding": "base64",
                              "pattern": "^[A-Za-z0-9+/]*={0,2}$"
                            }
                          },
                          "required": [ "base64" ],
                          "additionalProperties": false,
                          "items": {
                            "type": [ "null", "object", "string" ],
                            "properties": {
                              "base64": {
                                "type": "string",
                                "description": "Bytes that are not UTF-8 text.",
                                "contentEncoding": "base64",
                                "pattern": "^[A-Za-z0-9+/]*={0,2}$"
                              }
                            },
                            "required": [ "base64" ],
                            "additionalProperties": false
                          }
                        }
                      },
                      "partition": {
                        "description": "If omitted, the partition is chosen by the hash of the key (murmur2, as in Java's client), or by the sticky partitioner for records without a key.",
                        "type": "integer"
                      },
                      "key": {
                        "type": [ "null", "object", "string" ],
                        "properties": {
                          "base64": {
                            "type": "string",
                            "description": "Bytes that are not UTF-8 text.",
                            "contentEncoding": "base64",
                            "pattern": "^[A-Za-z0-9+/]*={0,2}$"
                          }
                        },
                        "required": [ "base64" ],
                        "additionalProperties": false
                      },
                      "value": {
                        "type": [ "null", "object", "string" ],
                        "properties": {
                          "base64": {
                            "type": "string",
                            "description": "Bytes that are not UTF-8 text.",
                            "contentEncoding": "base64",
                            "pattern": "^[A-Za-z0-9+/]*={0,2}$"
                          }
                        },
                        "required": [ "base64" ],
                        "additionalProperties": false
                      },
                      "timestampMs": {
                        "type": "integer"
                      },
                      "delayMs": {
                        "description": "Share groups deliver the record only this long after its timestamp. It becomes the header `moldau.delay.ms`. Other consumers receive the record at once. Requires Moldau.",
                        "type": "integer"
                      },
                      "jobId": {
                        "description": "The id by which the job is found and cancelled, of at most 512 bytes. It becomes the header `moldau.job.id`. A record is not written while a recent one of its partition has the same id, and the id chooses the partition of a record without a key. In a topic that does not deduplicate, the record is rejected, unless it or the queue has `deduplicationMs: 0`.",
                        "type": [ "integer", "string" ]
                      },
                      "deduplicationMs": {
                        "description": "Shortens the queue's deduplication period for this job. With 0, the job is written in any case, and does not make a later job a duplicate.",
                        "type": "integer"
                      }
                    },
                    "required": [ "value" ],
                    "additionalProperties": false
                  }
                }
              },
              "additionalProperties": false
            }
          }
        },
        "required": [ "topics" ],
        "additionalProperties": false
      }
    },
    {
      "name": "waitForRecords",
      "description": "Waits until a topic has at least `count` committed records, and returns all of them by partition and offset. The topic need not exist yet.",
      "parameters": [
        {
          "field": "topic"
        },
        {
          "field": "count"
        },
        {
          "options": [ "timeoutMs" ]
        }
      ],
      "request": {
        "type": "object",
        "properties": {
          "topic": {
            "type": "string"
          },
          "count": {
            "type": "integer"
          },
          "timeoutMs": {
            "description": "Default: 20 s.",
            "type": "integer"
          }
        },
        "required": [ "topic", "count" ],
        "additionalProperties": false
      },
      "response": {
        "type": "array",
        "items": {
          "type": "object",
          "properties": {
            "topic": {
              "type": "string"
            },
            "partition": {
              "type": "integer"
            },
            "offset": {
              "type": "integer"
            },
            "timestampMs": {
              "type": "integer"
            },
            "timestampType": {
              "description": "Whether `timestampMs` was set by the producer or by the broker; absent if unknown.",
              "type": "string",
              "enum": [ "CreateTime", "LogAppendTime" ]
            },
            "leaderEpoch": {
              "description": "Epoch of the leader that appended the record; absent if the cluster is too old to report it.",
              "type": "integer"
            },
            "key": {
              "type": [ "null", "object", "string" ],
              "properties": {
                "base64": {
                  "type": "string",
                  "description": "Bytes that are not UTF-8 text.",
                  "contentEncoding": "base64",
                  "pattern": "^[A-Za-z0-9+/]*={0,2}$"
                }
              },
              "required": [ "base64" ],
              "additionalProperties": false
            },
            "value": {
              "type": [ "null", "object", "string" ],
              "properties": {
                "base64": {
                  "type": "string",
                  "description": "Bytes that are not UTF-8 text.",
                  "contentEncoding": "base64",
                  "pattern": "^[A-Za-z0-9+/]*={0,2}$"
                }
              },
              "required": [ "base64" ],
              "additionalProperties": false
            },
            "headers": {
              "type": "array",
              "items": {
                "type": "object",
                "properties": {
                  "name": {
                    "type": "string"
                  },
                  "value": {
                    "type": [ "null", "object", "string" ],
                    "properties": {
                      "base64": {
                        "type": "string",
                        "description": "Bytes that are not UTF-8 text.",
                        "contentEncoding": "base64",
                        "pattern": "^[A-Za-z0-9+/]*={0,2}$"
                      }
                    },
                    "required": [ "base64" ],
                    "additionalProperties": false
                  }
                },
                "required": [ "name", "value" ],
                "additionalProperties": false
              }
            }
          },
          "required": [ "topic", "partition", "offset", "timestampMs", "key", "value", "headers" ],
          "additionalProperties": false
        }
      }
    },
    {
      "name": "waitForGroup",
      "description": "Waits until a group has processed every committed record of its topics, which are by default those that it is assigned or has offsets for. A consumer group must commit its offsets, and a share group must acknowledge. The loops of `moldau/client` in the same process commit at once.",
      "parameters": [
        {
          "field": "groupId"
        },
        {
          "options": [ "timeoutMs", "topics" ]
        }
      ],
      "request": {
        "type": "object",
        "properties": {
          "groupId": {
            "type": "string"
          },
          "timeoutMs": {
            "description": "Default: 20 s.",
            "type": "integer"
          },
          "topics": {
            "type": "array",
            "items": {
              "type": "string"
            }
          }
        },
        "required": [ "groupId" ],
        "additionalProperties": false
      }
    },
    {
      "name": "settled",
      "description": "Waits until the cluster has reacted to all earlier changes: every node has the same metadata, partitions have their leaders and in-sync replicas, coordinators have loaded their groups, due uploads are done, and mirrors have copied what they have seen at their sources. It does not wait for what needs a stopped node, but needs an active controller.",
      "parameters": [
        {
          "options": [ "timeoutMs" ]
        }
      ],
      "request": {
        "type": "object",
        "properties": {
          "timeoutMs": {
            "description": "Default: 20 s.",
            "type": "integer"
          }
        },
        "additionalProperties": false
      }
    },
    {
      "name": "makeJobsDue",
      "description": "Ends the delays and retry backoffs of a share group's jobs, and sends the next job of each schedule of its topics, instead of at its time. Returns the number of these jobs. It does not wait for them to run.",
      "parameters": [
        {
          "field": "groupId"
        }
      ],
      "request": {
        "type": "object",
        "properties": {
          "groupId": {
            "type": "string"
          }
        },
        "required": [ "groupId" ],
        "additionalProperties": false
      },
      "response": {
        "type": "integer"
      }
    },
    {
      "name": "reset",
      "description": "Clears all faults, starts stopped nodes, and deletes all topics, groups, schemas, connectors and SQL sources. Users, ACLs, quotas and the configuration remain.",
      "parameters": [],
      "request": {
        "type": "object",
        "properties": {},
        "additionalProperties": false
      }
    },
    {
      "name": "stopNode",
      "description": "Stops a node cleanly, as SIGTERM does: its leaders and clients first move to other nodes.",
      "parameters": [
        {
          "field": "node"
        }
      ],
      "request": {
        "type": "object",
        "properties": {
          "node": {
            "anyOf": [
              {
                "type": "integer"
              },
              {
                "type": "string",
                "enum": [ "broker", "controller", "coordinator", "gateway" ]
              }
            ]
          }
        },
        "required": [ "node" ],
        "additionalProperties": false
      }
    },
    {
      "name": "killNode",
      "description": "Ends a node's process with SIGKILL.",
      "parameters": [
        {
          "field": "node"
        }
      ],
      "request": {
        "type": "object",
        "properties": {
          "node": {
            "anyOf": [
              {
                "type": "integer"
              },
              {
                "type": "string",
                "enum": [ "broker", "controller", "coordinator", "gateway" ]
              }
            ]
          }
        },
        "required": [ "node" ],
        "additionalProperties": false
      }
    },
    {
      "name": "startNode",
      "description": "Starts a stopped node with its data and ports, and waits until it is ready.",
      "parameters": [
        {
          "field": "node"
        }
      ],
      "request": {
        "type": "object",
        "properties": {
          "node": {
            "anyOf": [
              {
                "type": "integer"
              },
              {
                "type": "string",
                "enum": [ "broker", "controller", "coordinator", "gateway" ]
              }
            ]
          }
        },
        "required": [ "node" ],
        "additionalProperties": false
      }
    },
    {
      "name": "restartNode",
      "description": "Stops a node cleanly if it is running, and starts it again.",
      "parameters": [
        {
          "field": "node"
        }
      ],
      "request": {
        "type": "object",
        "properties": {
          "node": {
            "anyOf": [
              {
                "type": "integer"
              },
              {
                "type": "string",
                "enum": [ "broker", "controller", "coordinator", "gateway" ]
              }
            ]
          }
        },
        "required": [ "node" ],
        "additionalProperties": false
      }
    },
    {
      "name": "leaderOf",
      "description": "The node id of a partition's leader.",
      "parameters": [
        {
          "field": "topic"
        },
        {
          "field": "partition"
        }
      ],
      "request": {
        "type": "object",
        "properties": {
          "topic": {
            "type": "string"
          },
          "partition": {
            "type": "integer"
          }
        },
        "required": [ "topic" ],
        "additionalProperties": false
      },
      "response": {
        "type": "integer"
      }
    },
    {
      "name": "moveLeader",
      "description": "Makes another broker the leader and preferred leader of a partition, and returns its node id.",
      "parameters": [
        {
          "field": "topic"
        },
        {
          "options": [ "timeoutMs", "partition", "to" ]
        }
      ],
      "request": {
        "type": "object",
        "properties": {
          "topic": {
            "type": "string"
          },
          "timeoutMs": {
            "description": "Default: 20 s.",
            "type": "integer"
          },
          "partition": {
            "type": "integer"
          },
          "to": {
            "type": "integer"
          }
        },
        "required": [ "topic" ],
        "additionalProperties": false
      },
      "response": {
        "type": "integer"
      }
    },
    {
      "name": "cutConnections",
      "description": "Closes the connections of one client, or of all clients, and returns their number. Pending responses are lost.",
      "parameters": [
        {
          "options": [ "clientId" ]
        }
      ],
      "request": {
        "type": "object",
        "properties": {
          "clientId": {
            "type": "string"
          }
        },
        "additionalProperties": false
      },
      "response": {
        "type": "integer"
      }
    },
    {
      "name": "failRequests",
      "description": "Responds to the next requests of an API with an error. The requests have no effect unless `applied` is set, which imitates a write that succeeds although its client receives an error.",
      "parameters": [
        {
          "options": [ "api", "clientId", "count", "error", "applied" ]
        }
      ],
      "request": {
        "type": "object",
        "properties": {
          "api": {
            "description": "The name of one of Kafka's APIs, such as Produce, Fetch or OffsetCommit.",
            "type": "string",
            "enum": [ "AddOffsetsToTxn", "AddPartitionsToTxn", "AlterConfigs", "ConsumerGroupDescribe", "ConsumerGroupHeartbeat", "CreatePartitions", "CreateTopics", "DeleteGroups", "DeleteRecords", "DeleteTopics", "DescribeCluster", "DescribeConfigs", "DescribeGroups", "EndTxn", "Fetch", "FindCoordinator", "Heartbeat", "IncrementalAlterConfigs", "InitProducerId", "JoinGroup", "LeaveGroup", "ListGroups", "ListOffsets", "Metadata", "OffsetCommit", "OffsetDelete", "OffsetFetch", "OffsetForLeaderEpoch", "Produce", "ReadShareGroupState", "SaslAuthenticate", "ShareAcknowledge", "ShareFetch", "ShareGroupHeartbeat", "StreamsGroupHeartbeat", "SyncGroup", "TxnOffsetCommit" ]
          },
          "clientId": {
            "description": "Only the requests of this client. Default: those of all clients.",
            "type": "string"
          },
          "count": {
            "description": "How many requests are affected, in the whole cluster. Default: 1. `Infinity` lasts until the fault is cleared.",
            "type": [ "integer", "string" ],
            "pattern": "^Infinity$"
          },
          "error": {
            "description": "The name of one of Kafka's errors, such as NOT_ENOUGH_REPLICAS.",
            "type": "string",
            "enum": [ "BROKER_ID_NOT_REGISTERED", "BROKER_NOT_AVAILABLE", "CLUSTER_AUTHORIZATION_FAILED", "CONCURRENT_TRANSACTIONS", "CONTROLLER_ID_NOT_REGISTERED", "COORDINATOR_LOAD_IN_PROGRESS", "COORDINATOR_NOT_AVAILABLE", "CORRUPT_MESSAGE", "DELEGATION_TOKEN_AUTHORIZATION_FAILED", "DELEGATION_TOKEN_AUTH_DISABLED", "DELEGATION_TOKEN_EXPIRED", "DELEGATION_TOKEN_NOT_FOUND", "DELEGATION_TOKEN_OWNER_MISMATCH", "DELEGATION_TOKEN_REQUEST_NOT_ALLOWED", "DUPLICATE_BROKER_REGISTRATION", "DUPLICATE_RESOURCE", "DUPLICATE_SEQUENCE_NUMBER", "DUPLICATE_VOTER", "ELECTION_NOT_NEEDED", "ELIGIBLE_LEADERS_NOT_AVAILABLE", "FEATURE_UPDATE_FAILED", "FENCED_INSTANCE_ID", "FENCED_LEADER_EPOCH", "FENCED_MEMBER_EPOCH", "FENCED_STATE_EPOCH", "FETCH_SESSION_ID_NOT_FOUND", "FETCH_SESSION_TOPIC_ID_ERROR", "GROUP_AUTHORIZATION_FAILED", "GROUP_DELETION_FAILED", "GROUP_ID_NOT_FOUND", "GROUP_MAX_SIZE_REACHED", "GROUP_SUBSCRIBED_TO_TOPIC", "ILLEGAL_GENERATION", "ILLEGAL_SASL_STATE", "INCONSISTENT_CLUSTER_ID", "INCONSISTENT_GROUP_PROTOCOL", "INCONSISTENT_TOPIC_ID", "INCONSISTENT_VOTER_SET", "INELIGIBLE_REPLICA", "INVALID_COMMIT_OFFSET_SIZE", "INVALID_CONFIG", "INVALID_FETCH_SESSION_EPOCH", "INVALID_FETCH_SIZE", "INVALID_GROUP_ID", "INVALID_PARTITIONS", "INVALID_PRINCIPAL_TYPE", "INVALID_PRODUCER_EPOCH", "INVALID_PRODUCER_ID_MAPPING", "INVALID_RECORD", "INVALID_RECORD_STATE", "INVALID_REGISTRATION", "INVALID_REGULAR_EXPRESSION", "INVALID_REPLICATION_FACTOR", "INVALID_REPLICA_ASSIGNMENT", "INVALID_REQUEST", "INVALID_REQUIRED_ACKS", "INVALID_SESSION_TIMEOUT", "INVALID_SHARE_SESSION_EPOCH", "INVALID_TIMESTAMP", "INVALID_TOPIC_EXCEPTION", "INVALID_TRANSACTION_TIMEOUT", "INVALID_TXN_STATE", "INVALID_UPDATE_VERSION", "INVALID_VOTER_KEY", "KAFKA_STORAGE_ERROR", "LEADER_NOT_AVAILABLE", "LISTENER_NOT_FOUND", "LOG_DIR_NOT_FOUND", "MEMBER_ID_REQUIRED", "MESSAGE_TOO_LARGE", "MISMATCHED_ENDPOINT_TYPE", "NETWORK_EXCEPTION", "NEW_LEADER_ELECTED", "NON_EMPTY_GROUP", "NOT_CONTROLLER", "NOT_COORDINATOR", "NOT_ENOUGH_REPLICAS", "NOT_ENOUGH_REPLICAS_AFTER_APPEND", "NOT_LEADER_OR_FOLLOWER", "NO_REASSIGNMENT_IN_PROGRESS", "OFFSET_METADATA_TOO_LARGE", "OFFSET_MOVED_TO_TIERED_STORAGE", "OFFSET_NOT_AVAILABLE", "OFFSET_OUT_OF_RANGE", "OPERATION_NOT_ATTEMPTED", "OUT_OF_ORDER_SEQUENCE_NUMBER", "POLICY_VIOLATION", "POSITION_OUT_OF_RANGE", "PREFERRED_LEADER_NOT_AVAILABLE", "PRINCIPAL_DESERIALIZATION_FAILURE", "PRODUCER_FENCED", "REASSIGNMENT_IN_PROGRESS", "REBALANCE_IN_PROGRESS", "REBOOTSTRAP_REQUIRED", "RECORD_LIST_TOO_LARGE", "REPLICA_NOT_AVAILABLE", "REQUEST_TIMED_OUT", "RESOURCE_NOT_FOUND", "SASL_AUTHENTICATION_FAILED", "SECURITY_DISABLED", "SHARE_SESSION_LIMIT_REACHED", "SHARE_SESSION_NOT_FOUND", "SNAPSHOT_NOT_FOUND", "STALE_BROKER_EPOCH", "STALE_CONTROLLER_EPOCH", "STALE_MEMBER_EPOCH", "STREAMS_INVALID_TOPOLOGY", "STREAMS_INVALID_TOPOLOGY_EPOCH", "STREAMS_TOPOLOGY_DESCRIPTION_UPDATE_FAILED", "STREAMS_TOPOLOGY_FENCED", "TELEMETRY_TOO_LARGE", "THROTTLING_QUOTA_EXCEEDED", "TOPIC_ALREADY_EXISTS", "TOPIC_AUTHORIZATION_FAILED", "TOPIC_DELETION_DISABLED", "TRANSACTIONAL_ID_AUTHORIZATION_FAILED", "TRANSACTIONAL_ID_NOT_FOUND", "TRANSACTION_ABORTABLE", "TRANSACTION_COORDINATOR_FENCED", "UNACCEPTABLE_CREDENTIAL", "UNKNOWN_CONTROLLER_ID", "UNKNOWN_LEADER_EPOCH", "UNKNOWN_MEMBER_ID", "UNKNOWN_PRODUCER_ID", "UNKNOWN_SERVER_ERROR", "UNKNOWN_SUBSCRIPTION_ID", "UNKNOWN_TOPIC_ID", "UNKNOWN_TOPIC_OR_PARTITION", "UNRELEASED_INSTANCE_ID", "UNSTABLE_OFFSET_COMMIT", "UNSUPPORTED_ASSIGNOR", "UNSUPPORTED_COMPRESSION_TYPE", "UNSUPPORTED_ENDPOINT_TYPE", "UNSUPPORTED_FOR_MESSAGE_FORMAT", "UNSUPPORTED_SASL_MECHANISM", "UNSUPPORTED_VERSION", "VOTER_NOT_FOUND" ]
          },
          "applied": {
            "description": "The request takes effect although it fails.",
            "type": "boolean"
          }
        },
        "required": [ "api", "error" ],
        "additionalProperties": false
      },
      "response": {
        "type": "integer",
        "description": "The id of the fault, for `faultHits` and `faultClear`."
      }
    },
    {
      "name": "delayRequests",
      "description": "Holds the next requests of an API before they are handled. Later requests of the same connection wait too.",
      "parameters": [
        {
          "options": [ "api", "clientId", "count", "delayMs" ]
        }
      ],
      "request": {
        "type": "object",
        "properties": {
          "api": {
            "description": "The name of one of Kafka's APIs, such as Produce, Fetch or OffsetCommit.",
            "type": "string",
            "enum": [ "AddOffsetsToTxn", "AddPartitionsToTxn", "AlterConfigs", "ConsumerGroupDescribe", "ConsumerGroupHeartbeat", "CreatePartitions", "CreateTopics", "DeleteGroups", "DeleteRecords", "DeleteTopics", "DescribeCluster", "DescribeConfigs", "DescribeGroups", "EndTxn", "Fetch", "FindCoordinator", "Heartbeat", "IncrementalAlterConfigs", "InitProducerId", "JoinGroup", "LeaveGroup", "ListGroups", "ListOffsets", "Metadata", "OffsetCommit", "OffsetDelete", "OffsetFetch", "OffsetForLeaderEpoch", "Produce", "ReadShareGroupState", "SaslAuthenticate", "ShareAcknowledge", "ShareFetch", "ShareGroupHeartbeat", "StreamsGroupHeartbeat", "SyncGroup", "TxnOffsetCommit" ]
          },
          "clientId": {
            "description": "Only the requests of this client. Default: those of all clients.",
            "type": "string"
          },
          "count": {
            "description": "How many requests are affected, in the whole cluster. Default: 1. `Infinity` lasts until the fault is cleared.",
            "type": [ "integer", "string" ],
            "pattern": "^Infinity$"
          },
          "delayMs": {
            "description": "How long each request is held.",
            "type": "integer"
          }
        },
        "required": [ "api", "delayMs" ],
        "additionalProperties": false
      },
      "response": {
        "type": "integer",
        "description": "The id of the fault, for `faultHits` and `faultClear`."
      }
    },
    {
      "name": "expireMember",
      "description": "Removes a member from its group, as an expired session does, and returns its member id. Without `memberId` and `clientId`, the group must have exactly one member.",
      "parameters": [
        {
          "field": "groupId"
        },
        {
          "options": [ "memberId", "clientId" ]
        }
      ],
      "request": {
        "type": "object",
        "properties": {
          "groupId": {
            "type": "string"
          },
          "memberId": {
            "type": "string"
          },
          "clientId": {
            "type": "string"
          }
        },
        "required": [ "groupId" ],
        "additionalProperties": false
      },
      "response": {
        "type": "string"
      }
    },
    {
      "name": "advertiseExternally",
      "description": "Restarts the cluster with these addresses for its external listener: a `host:port` for each broker, in the order of their node ids. The mapped ports of a container are known only after its start.",
      "parameters": [
        {
          "field": "addresses"
        }
      ],
      "request": {
        "type": "object",
        "properties": {
          "addresses": {
            "type": "array",
            "items": {
              "type": "string"
            }
          }
        },
        "required": [ "addresses" ],
        "additionalProperties": false
      }
    },
    {
      "name": "metrics",
      "description": "Metrics of all roles, as Prometheus text.",
      "parameters": [],
      "request": {
        "type": "object",
        "properties": {},
        "additionalProperties": false
      },
      "response": {
        "type": "string"
      }
    },
    {
      "name": "restart",
      "description": "Stops cleanly, then starts with the same data and ports.",
      "parameters": [],
      "request": {
        "type": "object",
        "properties": {},
        "additionalProperties": false
      }
    },
    {
      "name": "stop",
      "description": "Stops the cluster, and deletes the data if this cluster created the directory. After `connectCluster`, it only closes this object's connections.",
      "parameters": [],
      "request": {
        "type": "object",
        "properties": {},
        "additionalProperties": false
      }
    }
  ],
  "faultMethods": [
    {
      "name": "hits",
      "description": "How many requests the fault has affected.",
      "parameters": [],
      "request": {
        "type": "object",
        "properties": {},
        "additionalProperties": false
      },
      "response": {
        "type": "integer"
      }
    },
    {
      "name": "clear",
      "description": "Ends the fault, and releases the requests that it is delaying.",
      "parameters": [],
      "request": {
        "type": "object",
        "properties": {},
        "additionalProperties": false
      }
    }
  ]
};
