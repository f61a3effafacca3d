import os
import sys

from testcontainers.community.kafka import KafkaContainer

image = sys.argv[1]
variants = {"zookeeper": KafkaContainer(image), "kraft": KafkaContainer(image).with_kraft()}
for variant, container in variants.items():
    container.start(timeout=120)
    print("started", variant, container.get_wrapped_container().id, container.get_bootstrap_server(), flush=True)

# A finalizer could remove the containers.
os._exit(0)
