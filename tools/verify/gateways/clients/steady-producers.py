"""Producers, each of which sends five records a second to every partition. The argument is the JSON of steady-producers.ts.

Prints "ready" when all are connected. When its input ends, it sends on until all earlier records are acknowledged, and then prints
the longest wait of each producer and partition.
"""
import json
import select
import sys
import time

from confluent_kafka import Producer

task = json.loads(sys.argv[1])
topic, partitions = task["topic"], task["partitions"]
longest, failed = {}, []
# The number of unacknowledged records, by whether they were sent after the end of the input.
pending = {False: 0, True: 0}


def connect(number):
    return Producer({"client.id": f"app-{number}", "log_level": 0, **task["settings"]})


producers = [connect(number) for number in range(task["count"])]


def send_to_all(is_late=False):
    for i, producer in enumerate(producers):
        for partition in range(partitions):
            def delivered(error, record, key=(i, partition)):
                pending[is_late] -= 1
                if error:
                    failed.append(str(error))
                else:
                    longest[key] = max(longest.get(key, 0), record.latency())

            pending[is_late] += 1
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
send_to_all()
while pending[False] > 0:
    time.sleep(0.2)
    send_to_all(is_late=True)
flush()
print(json.dumps({"seconds": list(longest.values()), "failed": failed}), flush=True)
