#!/bin/bash
# Creates the user, the folders and the commands of the images of Apache, Confluent, Bitnami and Debezium. The build runs it as root.
set -euo pipefail
dist=/opt/moldau/node_modules/moldau/dist
program=/usr/local/bin/kafka-image
scripts=/etc/confluent/docker

link() { mkdir -p "$(dirname "$2")" && ln -s "$1" "$2"; }
script() { mkdir -p "$(dirname "$1")" && printf '#!/bin/bash\n%s\n' "$2" > "$1" && chmod 775 "$1"; }

# Health checks and init containers rely on /bin/sh being Bash, as it is in Confluent's image.
ln -sf bash /bin/sh
echo 'appuser:x:1000:1000::/home/appuser:/bin/bash' >> /etc/passwd
echo 'appuser:x:1000:' >> /etc/group
sed -i 's/^root:.*:$/&appuser/' /etc/group

# One program has all commands, and chooses by the name of its link. See apps/kafka-image.
printf '#!/usr/local/bin/node\nrequire("node:module").enableCompileCache("%s/.cache");\nrequire("%s/kafka-image.cjs");\n' "$dist" "$dist" > "$program"
chmod 755 "$program"
for tool in $(NODE_DISABLE_COMPILE_CACHE=1 moldau kafka | awk '{ print $1 }') kafka-storage kafka-dump-log kafka-server-start connect-distributed; do
  for path in "/usr/bin/$tool" {/opt,/opt/bitnami,}"/kafka/bin/$tool.sh"; do link "$program" "$path"; done
done
for command in schema-registry-start kafka-rest-start ksql-server-start ksqldb-{server,cli} ksql confluent-hub cub dub ub \
  start {watch,create}-topic list-topics healthcheck server test-cluster; do
  link "$program" "/usr/bin/$command"
done

# Testcontainers and users edit these scripts, and call them one by one.
script $scripts/bash-config '# The start needs no shell options.'
script $scripts/configure '# The launch reads the variables itself. Commands that are appended here run before it.'
script $scripts/ensure '# The launch checks the data directory itself.'
script $scripts/run "set -e; $scripts/configure; $scripts/ensure; exec $scripts/launch"
link "$program" $scripts/launch
link "$program" $scripts/healthcheck.sh
link $scripts /etc/kafka/docker
for path in /opt/bitnami/scripts/kafka/run.sh /run.sh /usr/bin/start-kafka.sh /usr/bin/docker/run; do link $scripts/run $path; done
for path in /opt/bitnami/scripts/kafka/entrypoint.sh /entrypoint.sh /docker-entrypoint.sh /__cacert_entrypoint.sh; do script $path 'exec "$@"'; done
script /opt/bitnami/scripts/kafka/setup.sh '# The launch reads the variables itself.'
# The brokers of this container keep their record in the folder; see embedded-store.ts. Scripts wait for the port.
script /usr/bin/zookeeper-server-start 'mkdir -p /dev/shm/zookeeper
echo "===> This stand-in for ZooKeeper serves only the broker in this container."
port=$(sed -n "s/^clientPort=//p" "${@: -1}" 2> /dev/null)
trap exit TERM; nc -lkd "${port:-2181}" > /dev/null & wait'
mkdir -p /etc/kafka/secrets /mnt/shared/config /opt/kafka/config /opt/bitnami/kafka/config "$dist/.cache"
chown -R 1000:0 /etc/confluent /etc/kafka /mnt/shared /opt/kafka /opt/bitnami "$dist/.cache"
chmod -R ug+w /etc/confluent /etc/kafka /mnt/shared /opt/kafka /opt/bitnami

# A new volume or tmpfs takes its owner and mode from the folder that it covers, and the container may run as any user.
install -d -o 1000 -g 0 -m 777 /home/appuser /var/lib/moldau /var/lib/kafka /var/lib/kafka/data \
  /bitnami /bitnami/kafka /bitnami/kafka/data /tmp/kraft-combined-logs /tmp/kafka-logs /kafka /kafka/{data,config,connect} \
  /usr/share/java /usr/share/confluent-hub-components /etc/kafka-connect /etc/kafka-connect/jars
