# See ../application.ts.
import asyncio
import itertools
import sys

from aiokafka import AIOKafkaConsumer, AIOKafkaProducer
from aiokafka.helpers import create_ssl_context

ca_file, password, topic = sys.argv[1:]
numbers = itertools.count()
stopping = asyncio.Event()
security = {
    "security_protocol": "SASL_SSL",
    "ssl_context": create_ssl_context(cafile=ca_file),
    "sasl_mechanism": "SCRAM-SHA-512",
    "sasl_plain_username": "admin",
    "sasl_plain_password": password,
}


def report(line):
    print(line, flush=True)


async def produce(bootstrap, rate, client_id):
    async with AIOKafkaProducer(bootstrap_servers=bootstrap, client_id=client_id, **security) as producer:
        for partition in itertools.cycle(await producer.partitions_for(topic)):
            if stopping.is_set():
                return
            key = str(next(numbers))
            try:
                await producer.send_and_wait(topic, b"tea " * 50, key.encode(), partition)
                report(f"acknowledged {key} {client_id}")
            except Exception as error:
                report(f"error {error!r}")
            await asyncio.sleep(1 / int(rate))


async def consume(bootstrap, group, min_bytes):
    own = {"group_id": group, "client_id": f"{group}-reader", "fetch_min_bytes": int(min_bytes), "auto_offset_reset": "earliest"}
    try:
        async with AIOKafkaConsumer(topic, bootstrap_servers=bootstrap, **own, **security) as consumer:
            async for record in consumer:
                report(f"consumed {group} {record.key.decode()}")
    except Exception as error:
        report(f"error {error!r}")


async def main():
    producers, consumers = [], []
    while line := await asyncio.to_thread(sys.stdin.readline):
        match line.split():
            case ["consume", *words]:
                consumers.append(asyncio.create_task(consume(*words)))
            case ["produce", bootstrap, _codec, rate, *ids]:
                producers += [asyncio.create_task(produce(bootstrap, rate, client_id)) for client_id in ids]
            case _:
                stopping.set()
                await asyncio.gather(*producers)
                stopping.clear()
        report("done")


asyncio.run(main())
