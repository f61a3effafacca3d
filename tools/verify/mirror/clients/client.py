"""librdkafka. ../application.ts describes the arguments, commands and events."""
import itertools
import sys
import threading
import time

from confluent_kafka import OFFSET_BEGINNING, Consumer, KafkaError, Producer, TopicPartition

running = {}
numbers = itertools.count()
output = threading.Lock()


def emit(*words):
    with output:
        print(*words, sep="\t", flush=True)


def on_error(error):
    # The others only report that the client reconnects.
    if error.fatal():
        emit("error", error)


def config(side, more):
    at = sys.argv.index(side)
    return {
        "bootstrap.servers": sys.argv[at + 1],
        "security.protocol": "SASL_SSL",
        "ssl.ca.location": sys.argv[at + 2],
        "sasl.mechanisms": "SCRAM-SHA-512",
        "sasl.username": sys.argv[1],
        "sasl.password": sys.argv[2],
        "error_cb": on_error,
        **more,
    }


def produce(stopped, side, topic):
    def delivered(error, message):
        if error:
            emit("error", error)
        else:
            emit("acknowledged", side, message.partition(), message.offset(), message.value().decode(), round(1000 * message.latency()))

    producer = Producer(config(side, {"enable.idempotence": True, "compression.type": "zstd"}))
    partitions = len(producer.list_topics(topic).topics[topic].partitions)
    while not stopped.is_set():
        number = next(numbers)
        producer.produce(topic, f"librdkafka-{number}", partition=number % partitions, on_delivery=delivered)
        producer.poll(0)
        time.sleep(0.04)
    producer.flush()


def poll(consumer, event, side):
    """Returns the partition whose end has been reached, if any."""
    message = consumer.poll(0.1)
    if message is None:
        return None
    if not message.error():
        emit(event, side, message.partition(), message.offset(), (message.value() or b"null").decode())
    elif message.error().code() == KafkaError._PARTITION_EOF:
        return message.partition()
    else:
        emit("error", message.error())
    return None


def consume(stopped, side, topic, group):
    consumer = Consumer(config(side, {"group.id": group, "auto.offset.reset": "earliest", "auto.commit.interval.ms": 1000}))
    consumer.subscribe([topic])
    while not stopped.is_set():
        poll(consumer, "consumed", side)
    consumer.close()


def read(side, topic, isolation, group, _count):
    settings = {"group.id": group, "isolation.level": isolation, "enable.auto.commit": False, "enable.partition.eof": True, "check.crcs": True}
    consumer = Consumer(config(side, settings))
    unfinished = set(consumer.list_topics(topic).topics[topic].partitions)
    consumer.assign([TopicPartition(topic, partition, OFFSET_BEGINNING) for partition in unfinished])
    while unfinished:
        unfinished.discard(poll(consumer, "read", side))
    consumer.close()


def attempt(work, *arguments):
    try:
        work(*arguments)
    except Exception as error:
        emit("error", repr(error))


for line in sys.stdin:
    command, side, *rest = line.rstrip("\n").split("\t")
    if command == "read":
        attempt(read, side, *rest)
    elif command == "stop":
        stopped, thread = running.pop((rest[0], side))
        stopped.set()
        thread.join()
    else:
        stopped = threading.Event()
        work = {"produce": produce, "consume": consume}[command]
        thread = threading.Thread(target=attempt, args=(work, stopped, side, *rest), daemon=True)
        running[command, side] = stopped, thread
        thread.start()
    emit("done")
