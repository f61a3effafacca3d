"""A member of a share group with confluent-kafka; see cases/share-groups.mjs. Arguments: bootstrap, topic, group."""
import json
import signal
import sys

from confluent_kafka import AcknowledgeType, KafkaException, ShareConsumer


def emit(event, **fields):
    print(json.dumps({"event": event, **fields}), flush=True)


def handle(consumer, message):
    """Returns the job if it was accepted."""
    job, count = message.value().decode(), message.delivery_count()
    emit("received", job=job, deliveryCount=count)
    if job.startswith("bad"):
        consumer.acknowledge(message, AcknowledgeType.REJECT)
    elif job.startswith("retry") and count == 1:
        consumer.acknowledge(message, AcknowledgeType.RELEASE)
    else:
        consumer.acknowledge(message, AcknowledgeType.ACCEPT)
        return job
    return None


def main(bootstrap, topic, group):
    stopped = []
    signal.signal(signal.SIGTERM, lambda *_: stopped.append(True))
    consumer = ShareConsumer(
        {
            "bootstrap.servers": bootstrap,
            "group.id": group,
            "share.acknowledgement.mode": "explicit",
            "max.poll.records": 20,
        }
    )
    consumer.subscribe([topic])
    while not stopped:
        try:
            handled = [(each.partition(), handle(consumer, each)) for each in consumer.poll(0.5) if not each.error()]
            if not handled:
                continue
            stored = {at.partition for at, error in consumer.commit_sync(20).items() if error is None}
            emit("accepted", jobs=[job for partition, job in handled if job and partition in stored])
        except KafkaException as error:
            emit("problem", error=str(error))
    consumer.close()
    emit("done")


main(*sys.argv[1:])
