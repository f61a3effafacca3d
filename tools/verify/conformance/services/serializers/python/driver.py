"""Confluent's Python serializers. ../job.ts describes input and output."""

import base64
import json
import sys

from confluent_kafka.schema_registry import Schema, SchemaRegistryClient, header_schema_id_serializer
from confluent_kafka.schema_registry.avro import AvroDeserializer, AvroSerializer
from confluent_kafka.schema_registry.json_schema import JSONDeserializer, JSONSerializer
from confluent_kafka.schema_registry.protobuf import ProtobufDeserializer, ProtobufSerializer
from confluent_kafka.serialization import MessageField, SerializationContext
from google.protobuf import descriptor_pb2, json_format, message_factory

HEADER = "__value_schema_id"
job = json.load(sys.stdin)
registry = SchemaRegistryClient({"url": job["url"]})
files = descriptor_pb2.FileDescriptorSet.FromString(base64.b64decode(job["descriptors"])).file
Order = message_factory.GetMessages(files)["shop.Order"]


def write(task):
    conf = {"schema.id.serializer": header_schema_id_serializer} if task["inHeader"] else {}
    context = SerializationContext(task["topic"], MessageField.VALUE, [])
    schema, value = Schema.from_dict(task["schema"]), task["value"]
    if schema.schema_type == "AVRO":
        written = AvroSerializer(registry, schema, conf=conf)(value, context)
    elif schema.schema_type == "JSON":
        written = JSONSerializer(schema, registry, conf=conf)(value, context)
    else:
        written = ProtobufSerializer(Order, registry, conf)(json_format.ParseDict(value, Order()), context)
    header = dict(context.headers).get(HEADER)
    return {"bytes": base64.b64encode(written).decode(), "header": header and base64.b64encode(header).decode()}


def read(task):
    headers = [(HEADER, base64.b64decode(task["header"]))] if task["inHeader"] else []
    record = base64.b64decode(task["bytes"]), SerializationContext(task["topic"], MessageField.VALUE, headers)
    if task["schema"]["schemaType"] == "AVRO":
        return {"value": AvroDeserializer(registry)(*record)}
    if task["schema"]["schemaType"] == "JSON":
        return {"value": JSONDeserializer(None, schema_registry_client=registry)(*record)}
    return {"value": json_format.MessageToDict(ProtobufDeserializer(Order, schema_registry_client=registry)(*record))}


for task in job["tasks"]:
    try:
        print(json.dumps(read(task) if "bytes" in task else write(task)))
    except Exception as error:
        print(json.dumps({"error": repr(error)}))
