# See ../application.ts.
import itertools
import os
import sys
import threading
import time

from confluent_kafka import Consumer, KafkaError, Producer
from opentelemetry import trace
from opentelemetry.exporter.otlp.proto.http.trace_exporter import OTLPSpanExporter
from opentelemetry.instrumentation.confluent_kafka import ConfluentKafkaInstrumentor
from opentelemetry.sdk.trace import TracerProvider
from opentelemetry.sdk.trace.export import BatchSpanProcessor

ca_file, password, topic = sys.argv[1:]
is_traced = "OTEL_EXPORTER_OTLP_ENDPOINT" in os.environ
if is_traced:
    provider = TracerProvider()
    provider.add_span_processor(BatchSpanProcessor(OTLPSpanExporter()))
    trace.set_tracer_provider(provider)
numbers = itertools.count()
stopping = threading.Event()
security = {
    "security.protocol": "SASL_SSL",
    "ssl.ca.location": ca_file,
    "sasl.mechanism": "SCRAM-SHA-512",
    "sasl.username": "admin",
    "sasl.password": password,
    "error_cb": lambda error: error.code() == KafkaError._AUTHENTICATION and report(f"unauthenticated {error.str()}"),
}


def report(line):
    os.write(1, f"{line}\n".encode())


def delivered(error, record):
    report(f"error {error}" if error else f"acknowledged {record.key().decode()} {threading.get_ident()}")


def produce(bootstrap, codec, rate, client_id):
    producer = Producer({**security, "bootstrap.servers": bootstrap, "client.id": client_id, "compression.type": codec})
    partitions = len(producer.list_topics(topic).topics[topic].partitions)
    sender = ConfluentKafkaInstrumentor.instrument_producer(producer) if is_traced else producer
    began, sent = time.monotonic(), 0
    while not stopping.wait(began + sent / int(rate) - time.monotonic()):
        sender.produce(topic, value="tea " * 50, key=str(next(numbers)), partition=sent % partitions, on_delivery=delivered)
        producer.poll(0)
        sent += 1
    producer.flush()


def consume(bootstrap, group, min_bytes):
    own = {"group.id": group, "client.id": f"{group}-reader", "fetch.min.bytes": min_bytes, "auto.offset.reset": "earliest"}
    consumer = Consumer({**security, "bootstrap.servers": bootstrap, **own})
    consumer.subscribe([topic])
    while True:
        for record in consumer.consume(500, 0.1):
            context = dict(record.headers() or []).get("traceparent", b"").decode()
            report(f"error {record.error()}" if record.error() else f"consumed {group} {record.key().decode()} {context}")


def start(work, *args):
    thread = threading.Thread(target=work, args=args, daemon=True)
    thread.start()
    return thread


threading.excepthook = lambda failure: report(f"error {failure.exc_value!r}")
producers = []
for command, *words in map(str.split, sys.stdin):
    if command == "consume":
        start(consume, *words)
    elif command == "produce":
        producers += [start(produce, *words[:3], client_id) for client_id in words[3:]]
    else:
        stopping.set()
        for thread in producers:
            thread.join()
        stopping.clear()
    report("done")
