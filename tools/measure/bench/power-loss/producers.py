"""Producers with default settings, each of which sends five records a second to every partition.

Prints "ready" when all are connected, sends until its input ends, and prints the longest wait of each producer and partition.
"""
import json
import select
import sys
import time

from confluent_kafka import Producer

bootstrap, topic, count, partitions = sys.argv[1], sys.argv[2], int(sys.argv[3]), int(sys.argv[4])
producers = [Producer({"bootstrap.servers": bootstrap, "client.id": f"app-{i}", "log_level": 0}) for i in range(count)]
longest, failed = {}, []


def send_to_all():
    for i, producer in enumerate(producers):
        for partition in range(partitions):
            def delivered(error, record, key=(i, partition)):
                if error:
                    failed.append(str(error))
                else:
                    longest[key] = max(longest.get(key, 0), record.latency())

            producer.produce(topic, b"value", partition=partition, on_delivery=delivered)
        producer.poll(0)


def flush():
    """A record's latency ends with its callback, so no producer may wait for another one."""
    while sum(producer.flush(0) for producer in producers) > 0:
        time.sleep(0.05)


send_to_all()
flush()
longest.clear()
print("ready", flush=True)
while not select.select([sys.stdin], [], [], 0.2)[0]:
    send_to_all()
flush()
print(json.dumps({"seconds": list(longest.values()), "failed": failed}), flush=True)
