"""Confluent's Python serializers write or read the samples of differential.ts. Prints one line of outcomes for each trial."""

import base64
import decimal
import json
import sys
from datetime import date, datetime, time, timedelta
from uuid import UUID

from confluent_kafka.schema_registry import SchemaRegistryClient
from confluent_kafka.schema_registry.avro import AvroDeserializer, AvroSerializer
from confluent_kafka.schema_registry.json_schema import JSONDeserializer, JSONSerializer
from confluent_kafka.schema_registry.protobuf import ProtobufDeserializer, ProtobufSerializer
from confluent_kafka.serialization import MessageField, SerializationContext
from google.protobuf import descriptor_pb2, descriptor_pool, message_factory, struct_pb2

decimal.getcontext().prec = 1000
job = json.load(sys.stdin)
registry = SchemaRegistryClient({"url": job["url"]})
pool = descriptor_pool.Default()
for file in descriptor_pb2.FileDescriptorSet.FromString(base64.b64decode(job["descriptors"])).file:
    if not file.name.startswith("google/"):
        pool.Add(file)


def struct(fields):
    message = struct_pb2.Struct()
    message.update(fields)
    return message


def evaluate(expression):
    known = (decimal.Decimal, date, datetime, time, timedelta, struct, UUID)
    return eval(expression, {each.__name__: each for each in known})


def loads(text):
    return json.loads(text, parse_float=decimal.Decimal)


def dumps(value):
    """The json module cannot print a Decimal as a number."""
    if isinstance(value, dict):
        return "{%s}" % ",".join(f"{json.dumps(key)}:{dumps(item)}" for key, item in value.items())
    if isinstance(value, list):
        return "[%s]" % ",".join(map(dumps, value))
    return str(value) if isinstance(value, decimal.Decimal) else json.dumps(value)


def comparable(value):
    """Unlike ==, this tells 0.0 from -0.0 and True from 1, and takes NaN for NaN."""
    if isinstance(value, dict):
        return {key: comparable(item) for key, item in value.items()}
    if isinstance(value, list):
        return [comparable(item) for item in value]
    if hasattr(value, "SerializeToString"):
        return value.SerializeToString(deterministic=True)
    return type(value), repr(value) if isinstance(value, float) else value


def tools_for(trial):
    """How to make a value, a serializer and a deserializer."""
    schema = trial["schema"]
    if job["schemaType"] == "AVRO":
        return evaluate, lambda: AvroSerializer(registry, schema), lambda: AvroDeserializer(registry)
    if job["schemaType"] == "JSON":
        return (
            loads,
            lambda: JSONSerializer(schema, registry, json_encode=dumps),
            lambda: JSONDeserializer(None, schema_registry_client=registry, json_decode=loads),
        )
    message = message_factory.GetMessageClass(pool.FindMessageTypeByName(trial["message"]))
    return (
        lambda expression: message(**evaluate(expression)),
        lambda: ProtobufSerializer(message, registry),
        lambda: ProtobufDeserializer(message, schema_registry_client=registry),
    )


for trial in job["trials"]:
    value_of, serializer, deserializer = tools_for(trial)
    convert = deserializer() if job["reads"] else serializer()
    context = SerializationContext(trial["topic"], MessageField.VALUE)
    outcomes = []
    for sample in trial["samples"]:
        if sample is None:
            outcomes.append({})
            continue
        value = value_of(sample["python"])
        try:
            if job["reads"]:
                read = convert(base64.b64decode(sample["bytes"]), context)
                outcomes.append({} if comparable(read) == comparable(value) else {"error": f"it is {read!r}"})
            else:
                outcomes.append({"bytes": base64.b64encode(convert(value, context)).decode()})
        except Exception as error:
            outcomes.append({"error": repr(error)[:300]})
    print(json.dumps(outcomes))
