# A case for each alert, silent at first and firing later: promtool test rules alerts.test.yaml
rule_files:
  - alerts.yaml
evaluation_interval: 1m
tests:
  - name: MoldauRoleMissing, for a release without a gateway pod and for a cluster whose only process has gone
    interval: 1m
    input_series:
      - series: 'up{job="moldau",namespace="kafka",strimzi_io_cluster="prod",instance="a"}'
        values: 1x20
      - series: 'kafka_controller_kafkacontroller_activecontrollercount{job="moldau",namespace="kafka",strimzi_io_cluster="prod",instance="a"}'
        values: 1x20
      - series: 'kafka_server_replicamanager_underreplicatedpartitions{job="moldau",namespace="kafka",strimzi_io_cluster="prod",instance="a"}'
        values: 1x20
      - series: 'moldau_transactional_ids{job="moldau",namespace="kafka",strimzi_io_cluster="prod",instance="a"}'
        values: 1x20
      - series: 'kafka_server_fetchsessioncache_numincrementalfetchsessions{job="moldau-edge",instance="c"}'
        values: 1 stale
    alert_rule_test:
      - alertname: MoldauRoleMissing
        eval_time: 2m
      - alertname: MoldauRoleMissing
        eval_time: 15m
        exp_alerts:
          - exp_labels: { check: gateways, severity: critical, job: moldau, namespace: kafka, strimzi_io_cluster: prod, role: gateway }
            exp_annotations:
              summary: "No process with the role gateway is running"
              runbook_url: "docs/reference/problems.md#moldaurolemissing"
          - exp_labels: { check: gateways, severity: critical, job: moldau-edge, role: gateway }
            exp_annotations:
              summary: "No process with the role gateway is running"
              runbook_url: "docs/reference/problems.md#moldaurolemissing"
  - name: a healthy cluster does not hide another one of the same job
    interval: 1m
    input_series:
      - series: 'kafka_controller_kafkacontroller_activecontrollercount{job="moldau",namespace="kafka",strimzi_io_cluster="prod",instance="a"}'
        values: 0x9
      - series: 'kafka_controller_kafkacontroller_activecontrollercount{job="moldau",namespace="kafka",strimzi_io_cluster="staging",instance="b"}'
        values: 1x9
    promql_expr_test:
      - expr: count by (strimzi_io_cluster) (ALERTS{alertname="MoldauNoActiveController"})
        eval_time: 5m
        exp_samples: [{ labels: '{strimzi_io_cluster="prod"}', value: 1 }]
  - name: MoldauProcessDown
    interval: 1m
    input_series:
      - series: 'up{job="moldau",instance="a:9644"}'
        values: 1x9 0x9
    alert_rule_test:
      - alertname: MoldauProcessDown
        eval_time: 12m
      - alertname: MoldauProcessDown
        eval_time: 14m
        exp_alerts:
          - exp_labels:
              severity: warning
              check: processes
              job: moldau
              instance: a:9644
            exp_annotations:
              summary: "a:9644 does not respond"
              runbook_url: "docs/reference/problems.md#moldauprocessdown"
  - name: MoldauNoActiveController
    interval: 1m
    input_series:
      - series: 'kafka_controller_kafkacontroller_activecontrollercount{job="moldau",instance="a:9644"}'
        values: 1x9 0x9
      - series: 'kafka_controller_kafkacontroller_activecontrollercount{job="moldau",instance="b:9644"}'
        values: 0x9 0 0 0 1x9
    alert_rule_test:
      - alertname: MoldauNoActiveController
        eval_time: 10m
      - alertname: MoldauNoActiveController
        eval_time: 12m
        exp_alerts:
          - exp_labels:
              severity: critical
              check: controllers
              job: moldau
            exp_annotations:
              summary: "No controller is active: topics and leaders cannot change"
              runbook_url: "docs/reference/problems.md#moldaunoactivecontroller"
  - name: MoldauPartitionsOffline
    interval: 1m
    input_series:
      - series: 'kafka_controller_kafkacontroller_offlinepartitionscount{job="moldau",instance="a:9644"}'
        values: 0x9 3x9
    alert_rule_test:
      - alertname: MoldauPartitionsOffline
        eval_time: 10m
      - alertname: MoldauPartitionsOffline
        eval_time: 12m
        exp_alerts:
          - exp_labels:
              severity: critical
              check: replication
              job: moldau
            exp_annotations:
              summary: "3 partitions have no leader: they can be neither written nor read"
              runbook_url: "docs/reference/problems.md#moldaupartitionsoffline"
  - name: MoldauPartitionsUnderMinIsr
    interval: 1m
    input_series:
      - series: 'kafka_server_replicamanager_underminisrpartitioncount{job="moldau",instance="a:9644"}'
        values: 0x9 2x9
    alert_rule_test:
      - alertname: MoldauPartitionsUnderMinIsr
        eval_time: 10m
      - alertname: MoldauPartitionsUnderMinIsr
        eval_time: 12m
        exp_alerts:
          - exp_labels:
              severity: critical
              check: replication
              job: moldau
            exp_annotations:
              summary: "2 partitions have too few replicas in sync: writes with acks=all are refused"
              runbook_url: "docs/reference/problems.md#moldaupartitionsunderminisr"
  - name: MoldauPartitionsUnderReplicated
    interval: 1m
    input_series:
      - series: 'kafka_server_replicamanager_underreplicatedpartitions{job="moldau",instance="a:9644"}'
        values: 0x4 7 7 7 0x4 7x9
    alert_rule_test:
      - alertname: MoldauPartitionsUnderReplicated
        eval_time: 14m
      - alertname: MoldauPartitionsUnderReplicated
        eval_time: 18m
        exp_alerts:
          - exp_labels:
              severity: warning
              check: replication
              job: moldau
            exp_annotations:
              summary: "7 partitions have a replica out of sync"
              runbook_url: "docs/reference/problems.md#moldaupartitionsunderreplicated"
  - name: MoldauReplicasDamaged
    interval: 1m
    input_series:
      - series: 'moldau_damaged_replicas{job="moldau",instance="a:9644"}'
        values: 0x4 2 2 2 0x4 2x9
    alert_rule_test:
      - alertname: MoldauReplicasDamaged
        eval_time: 7m
      - alertname: MoldauReplicasDamaged
        eval_time: 18m
        exp_alerts:
          - exp_labels:
              severity: critical
              check: replication
              job: moldau
            exp_annotations:
              summary: "2 replicas have corrupt or missing records that are not repaired"
              runbook_url: "docs/reference/problems.md#moldaureplicasdamaged"
  - name: MoldauUncleanElection
    interval: 1m
    input_series:
      - series: 'kafka_controller_controllerstats_uncleanleaderelections_total{job="moldau",instance="a:9644"}'
        values: 0x9 1x30
    alert_rule_test:
      - alertname: MoldauUncleanElection
        eval_time: 9m
      - alertname: MoldauUncleanElection
        eval_time: 11m
        exp_alerts:
          - exp_labels:
              severity: critical
              check: replication
              job: moldau
            exp_annotations:
              summary: "A replica that may lack records became leader"
              runbook_url: "docs/reference/problems.md#moldauuncleanelection"
  - name: MoldauLogDirectoryOffline
    interval: 1m
    input_series:
      - series: 'kafka_log_logmanager_offlinelogdirectorycount{job="moldau",instance="a:9644"}'
        values: 0x9 1x9
    alert_rule_test:
      - alertname: MoldauLogDirectoryOffline
        eval_time: 9m
      - alertname: MoldauLogDirectoryOffline
        eval_time: 10m
        exp_alerts:
          - exp_labels:
              severity: critical
              check: disks
              job: moldau
              instance: a:9644
            exp_annotations:
              summary: "a:9644 has lost log directories: 1"
              runbook_url: "docs/reference/problems.md#moldaulogdirectoryoffline"
  - name: MoldauDiskAlmostFull
    interval: 1m
    input_series:
      - series: 'moldau_log_directory_size_bytes{job="moldau",instance="a:9644",logDirectory="/data"}'
        values: 1000x30
      - series: 'moldau_log_directory_free_bytes{job="moldau",instance="a:9644",logDirectory="/data"}'
        values: 160x9 140x20
    alert_rule_test:
      - alertname: MoldauDiskAlmostFull
        eval_time: 14m
      - alertname: MoldauDiskAlmostFull
        eval_time: 16m
        exp_alerts:
          - exp_labels:
              severity: warning
              check: disks
              job: moldau
              instance: a:9644
              logDirectory: /data
            exp_annotations:
              summary: "14% of the disk of /data on a:9644 is free"
              runbook_url: "docs/reference/problems.md#moldaudiskalmostfull"
  - name: MoldauDiskFull
    interval: 1m
    input_series:
      - series: 'moldau_log_directory_full{job="moldau",instance="a:9644",logDirectory="/data"}'
        values: 0x9 1x9
    alert_rule_test:
      - alertname: MoldauDiskFull
        eval_time: 10m
      - alertname: MoldauDiskFull
        eval_time: 12m
        exp_alerts:
          - exp_labels: { check: disks, severity: critical, job: moldau, instance: "a:9644", logDirectory: /data }
            exp_annotations:
              summary: "a:9644 rejects writes to /data, because only the disk's reserve is left"
              runbook_url: "docs/reference/problems.md#moldaudiskfull"
  - name: MoldauEventLoopBusy
    interval: 1m
    input_series:
      - series: 'moldau_event_loop_utilization{job="moldau",instance="a:9644"}'
        values: 0.8x9 0.95x20
    alert_rule_test:
      - alertname: MoldauEventLoopBusy
        eval_time: 14m
      - alertname: MoldauEventLoopBusy
        eval_time: 16m
        exp_alerts:
          - exp_labels:
              severity: warning
              check: processes
              job: moldau
              instance: a:9644
            exp_annotations:
              summary: "a:9644 is busy for 95% of the time"
              runbook_url: "docs/reference/problems.md#moldaueventloopbusy"
  - name: MoldauRequestsFailing
    interval: 1m
    input_series:
      - series: 'kafka_network_requestmetrics_errors_total{job="moldau",instance="a:9644",request="Produce",error="NONE"}'
        values: 0+600x30
      - series: 'kafka_network_requestmetrics_errors_total{job="moldau",instance="a:9644",request="Produce",error="DUPLICATE_RESOURCE"}'
        values: 0+300x30
      - series: 'kafka_network_requestmetrics_errors_total{job="moldau",instance="a:9644",request="Produce",error="NOT_ENOUGH_REPLICAS"}'
        values: 0x9 0+100x20
    alert_rule_test:
      - alertname: MoldauRequestsFailing
        eval_time: 14m
      - alertname: MoldauRequestsFailing
        eval_time: 18m
        exp_alerts:
          - exp_labels:
              severity: warning
              check: gateways
              job: moldau
              instance: a:9644
            exp_annotations:
              summary: "10% of the writes and reads at a:9644 fail"
              runbook_url: "docs/reference/problems.md#moldaurequestsfailing"
  - name: MoldauConsumerBehind
    interval: 1m
    input_series:
      - series: 'kafka_consumergroup_lag_seconds{job="moldau",instance="a:9644",group="billing",topic="orders",partition="0",consumergroup="billing"}'
        values: 0x9 600x30
      - series: 'kafka_consumergroup_lag_seconds{job="moldau",instance="a:9644",group="billing",topic="orders",partition="1",consumergroup="billing"}'
        values: 0x40
      - series: 'kafka_consumergroup_current_offset{job="moldau",instance="a:9644",group="billing",topic="orders",partition="0",consumergroup="billing"}'
        values: 7x40
      # A new group needs 13 minutes for the records of a day.
      - series: 'kafka_consumergroup_lag_seconds{job="moldau",instance="a:9644",group="new",topic="orders",partition="0",consumergroup="new"}'
        values: _x7 86400-6600x12 0x20
      - series: 'kafka_consumergroup_current_offset{job="moldau",instance="a:9644",group="new",topic="orders",partition="0",consumergroup="new"}'
        values: _x7 0+1000x33
      # Without committed offsets: one group waits at the end of a quiet partition, the other one is stuck.
      - series: 'kafka_consumergroup_lag_seconds{job="moldau",instance="a:9644",group="waiting",topic="orders",partition="2",consumergroup="waiting"}'
        values: 0x9 600x30
      - series: 'kafka_consumergroup_lag{job="moldau",instance="a:9644",group="waiting",topic="orders",partition="2",consumergroup="waiting"}'
        values: 50x40
      - series: 'kafka_consumergroup_lag_seconds{job="moldau",instance="a:9644",group="stuck",topic="orders",partition="0",consumergroup="stuck"}'
        values: 0x9 600x30
      - series: 'kafka_consumergroup_lag{job="moldau",instance="a:9644",group="stuck",topic="orders",partition="0",consumergroup="stuck"}'
        values: 50+1x40
    alert_rule_test:
      - alertname: MoldauConsumerBehind
        eval_time: 19m
      - alertname: MoldauConsumerBehind
        eval_time: 21m
        exp_alerts:
          - exp_labels:
              severity: warning
              check: consumers
              job: moldau
              group: billing
              topic: orders
            exp_annotations:
              summary: "Group billing is 10m 0s behind in orders"
              runbook_url: "docs/reference/problems.md#moldauconsumerbehind"
          - exp_labels:
              severity: warning
              check: consumers
              job: moldau
              group: stuck
              topic: orders
            exp_annotations:
              summary: "Group stuck is 10m 0s behind in orders"
              runbook_url: "docs/reference/problems.md#moldauconsumerbehind"
  - name: MoldauCertificateExpires
    interval: 1m
    input_series:
      - series: 'moldau_certificate_expiry_days{job="moldau",instance="a:9644",listener="SSL"}'
        values: 14x9 13x20
    alert_rule_test:
      - alertname: MoldauCertificateExpires
        eval_time: 19m
      - alertname: MoldauCertificateExpires
        eval_time: 21m
        exp_alerts:
          - exp_labels:
              severity: warning
              check: certificates
              job: moldau
              instance: a:9644
              listener: SSL
            exp_annotations:
              summary: "The certificate of listener SSL on a:9644 expires in 13 days"
              runbook_url: "docs/reference/problems.md#moldaucertificateexpires"
  - name: MoldauBucketFailing
    interval: 1m
    input_series:
      - series: 'moldau_broker_remote_storage_failing_partitions{job="moldau",instance="a"}'
        values: 0x4 3x10
    alert_rule_test:
      - eval_time: 9m
        alertname: MoldauBucketFailing
      - eval_time: 11m
        alertname: MoldauBucketFailing
        exp_alerts:
          - exp_labels: { check: bucket, severity: warning, job: moldau, instance: a }
            exp_annotations:
              summary: "a cannot use the bucket for 3 partitions"
              runbook_url: "docs/reference/problems.md#moldaubucketfailing"
  - name: MoldauUploadsBehind
    interval: 1m
    input_series:
      - series: 'moldau_broker_remote_copy_lag_seconds{job="moldau",instance="a",topic="orders"}'
        values: 0x4 1200x10
    alert_rule_test:
      - eval_time: 9m
        alertname: MoldauUploadsBehind
      - eval_time: 11m
        alertname: MoldauUploadsBehind
        exp_alerts:
          - exp_labels: { check: bucket, severity: warning, job: moldau, topic: orders }
            exp_annotations:
              summary: "A segment of orders has waited 20m 0s for its upload"
              runbook_url: "docs/reference/problems.md#moldauuploadsbehind"
  - name: MoldauMetadataUploadBehind
    interval: 1m
    input_series:
      - series: 'moldau_remote_storage_metadata_lag_seconds{job="moldau",instance="a"}'
        values: 0x4 600x10
    alert_rule_test:
      - eval_time: 9m
        alertname: MoldauMetadataUploadBehind
      - eval_time: 11m
        alertname: MoldauMetadataUploadBehind
        exp_alerts:
          - exp_labels: { check: bucket, severity: warning, job: moldau, instance: a }
            exp_annotations:
              summary: "A restore would miss the metadata changes of the last 10m 0s"
              runbook_url: "docs/reference/problems.md#moldaumetadatauploadbehind"
  - name: MoldauBucketFenced
    interval: 1m
    input_series:
      - series: 'moldau_remote_storage_fenced{job="moldau",instance="a"}'
        values: 0x4 1x10
    alert_rule_test:
      - eval_time: 9m
        alertname: MoldauBucketFenced
      - eval_time: 11m
        alertname: MoldauBucketFenced
        exp_alerts:
          - exp_labels: { check: bucket, severity: critical, job: moldau, instance: a }
            exp_annotations:
              summary: "Another cluster owns the bucket, so this cluster uploads nothing"
              runbook_url: "docs/reference/problems.md#moldaubucketfenced"
  - name: MoldauQueueBehind
    interval: 1m
    input_series:
      - series: 'moldau_share_group_waiting_age_seconds{job="moldau",group="mailers",topic="emails",partition="0"}'
        values: 0x14 600x15
    alert_rule_test:
      - eval_time: 24m
        alertname: MoldauQueueBehind
      - eval_time: 26m
        alertname: MoldauQueueBehind
        exp_alerts:
          - exp_labels: { check: queues, severity: warning, job: moldau, group: mailers, topic: emails }
            exp_annotations:
              summary: "Jobs of share group mailers are waiting in emails, and the oldest is 10m 0s old"
              runbook_url: "docs/reference/problems.md#moldauqueuebehind"
  - name: MoldauQueueNearRetention
    interval: 1m
    input_series:
      - series: 'moldau_share_group_retention_used_ratio{job="moldau",group="mailers",topic="emails"}'
        values: 0.4x4 0.6x10
    alert_rule_test:
      - eval_time: 4m
        alertname: MoldauQueueNearRetention
      - eval_time: 8m
        alertname: MoldauQueueNearRetention
        exp_alerts:
          - exp_labels: { check: queues, severity: warning, job: moldau, group: mailers, topic: emails }
            exp_annotations:
              summary: "Unfinished jobs of share group mailers have used 60% of the retention of emails"
              runbook_url: "docs/reference/problems.md#moldauqueuenearretention"
  - name: MoldauQueueLostJobs
    interval: 1m
    input_series:
      - series: 'moldau_share_group_expired_records_total{job="moldau",group="mailers",topic="emails"}'
        values: 0x4 137x10
      - series: 'moldau_share_group_expired_records_total{job="moldau",group="shop.mailers",topic="shop.emails"}'
        values: 0x4 137x10
      - series: 'moldau_tenant_share_group{job="moldau",tenant="shop",group="shop.mailers"}'
        values: 1x15
    alert_rule_test:
      - eval_time: 4m
        alertname: MoldauQueueLostJobs
      - eval_time: 8m
        alertname: MoldauQueueLostJobs
        exp_alerts:
          - exp_labels: { check: queues, severity: critical, job: moldau, group: mailers, topic: emails }
            exp_annotations:
              summary: "Jobs were deleted from emails before share group mailers had finished them"
              runbook_url: "docs/reference/problems.md#moldauqueuelostjobs"
  - name: MoldauDeadLettersWaiting
    interval: 1m
    input_series:
      - series: 'moldau_share_group_records{job="moldau",group="mailers",topic="emails",partition="0",state="dead_letter_pending"}'
        values: 0x4 2x10
    alert_rule_test:
      - eval_time: 9m
        alertname: MoldauDeadLettersWaiting
      - eval_time: 11m
        alertname: MoldauDeadLettersWaiting
        exp_alerts:
          - exp_labels: { check: queues, severity: warning, job: moldau, group: mailers }
            exp_annotations:
              summary: "Share group mailers cannot write 2 dead letters"
              runbook_url: "docs/reference/problems.md#moldaudeadletterswaiting"
  - name: MoldauClusterCertificateExpires
    interval: 1m
    input_series:
      - series: 'moldau_cluster_certificate_expires_seconds{job="moldau",instance="a:9644"}'
        values: 1210200x40
    alert_rule_test:
      - alertname: MoldauClusterCertificateExpires
        eval_time: 19m
      - alertname: MoldauClusterCertificateExpires
        eval_time: 21m
        exp_alerts:
          - exp_labels:
              severity: critical
              check: certificates
              job: moldau
              instance: a:9644
            exp_annotations:
              summary: "The certificate of a:9644 for the other roles expires in 13d 23h 49m 0s"
              runbook_url: "docs/reference/problems.md#moldauclustercertificateexpires"
  - interval: 1m
    input_series:
      - series: 'moldau_metric_series_omitted{job="moldau",instance="a",metric="kafka_consumergroup_lag"}'
        values: "7x15"
    alert_rule_test:
      - eval_time: 9m
        alertname: MoldauSeriesOmitted
      - eval_time: 11m
        alertname: MoldauSeriesOmitted
        exp_alerts:
          - exp_labels: { check: processes, severity: warning, job: moldau, instance: a }
            exp_annotations:
              summary: "a leaves out 7 series of a metric: alerts do not see them"
              runbook_url: "docs/reference/problems.md#moldauseriesomitted"
  - name: MoldauNodeLost
    interval: 1m
    input_series:
      - series: 'moldau_node_absent{job="moldau",node_id="7",roles="gateway",reason="lost"}'
        values: _x10 1x80
    alert_rule_test:
      - alertname: MoldauNodeLost
        eval_time: 10m
      - alertname: MoldauNodeLost
        eval_time: 80m
        exp_alerts:
          - exp_labels: { job: moldau, check: gateways, severity: warning, node_id: "7", roles: gateway }
            exp_annotations:
              summary: "Node 7 (gateway) is not running, and has not shut down cleanly"
              runbook_url: "docs/reference/problems.md#moldaunodelost"
  - name: MoldauServiceDown
    interval: 1m
    input_series:
      - series: 'moldau_health_finding{job="moldau",check="registry",subject="registry",level="degraded"}'
        values: _x10 1x80
    alert_rule_test:
      - alertname: MoldauServiceDown
        eval_time: 10m
      - alertname: MoldauServiceDown
        eval_time: 80m
        exp_alerts:
          - exp_labels: { job: moldau, severity: critical, check: registry, subject: registry }
            exp_annotations:
              summary: "A process of the service registry is down or cannot work"
              runbook_url: "docs/reference/problems.md#moldauservicedown"
  - name: MoldauQueryFailed
    interval: 1m
    input_series:
      - series: 'moldau_health_finding{job="moldau",check="queries",subject="CTAS_TOTALS_1",level="degraded"}'
        values: _x10 1x80
    alert_rule_test:
      - alertname: MoldauQueryFailed
        eval_time: 10m
      - alertname: MoldauQueryFailed
        eval_time: 80m
        exp_alerts:
          - exp_labels: { job: moldau, severity: critical, check: queries, subject: CTAS_TOTALS_1 }
            exp_annotations:
              summary: "The query CTAS_TOTALS_1 has failed or is stuck"
              runbook_url: "docs/reference/problems.md#moldauqueryfailed"
  - name: MoldauConnectorFailed
    interval: 1m
    input_series:
      - series: 'moldau_health_finding{job="moldau",check="connectors",subject="feed",level="degraded"}'
        values: _x10 1x80
    alert_rule_test:
      - alertname: MoldauConnectorFailed
        eval_time: 10m
      - alertname: MoldauConnectorFailed
        eval_time: 80m
        exp_alerts:
          - exp_labels: { job: moldau, severity: critical, check: connectors, subject: feed }
            exp_annotations:
              summary: "The connector feed has failed or is stuck"
              runbook_url: "docs/reference/problems.md#moldauconnectorfailed"
  - name: MoldauStreamsStuck
    interval: 1m
    input_series:
      - series: 'moldau_health_finding{job="moldau",check="streams",subject="scoring",level="degraded"}'
        values: _x10 1x80
    alert_rule_test:
      - alertname: MoldauStreamsStuck
        eval_time: 10m
      - alertname: MoldauStreamsStuck
        eval_time: 80m
        exp_alerts:
          - exp_labels: { job: moldau, severity: warning, check: streams, subject: scoring }
            exp_annotations:
              summary: "The streams application scoring does not process its input"
              runbook_url: "docs/reference/problems.md#moldaustreamsstuck"
  - name: MoldauQueueStuck
    interval: 1m
    input_series:
      - series: 'moldau_health_finding{job="moldau",check="queues",subject="emails",level="degraded"}'
        values: _x10 1x80
    alert_rule_test:
      - alertname: MoldauQueueStuck
        eval_time: 10m
      - alertname: MoldauQueueStuck
        eval_time: 80m
        exp_alerts:
          - exp_labels: { job: moldau, severity: warning, check: queues, subject: emails }
            exp_annotations:
              summary: "The queue emails does not finish its jobs"
              runbook_url: "docs/reference/problems.md#moldauqueuestuck"
  - name: MoldauIncidentOpen
    interval: 1m
    input_series:
      - series: 'moldau_health_finding{job="moldau",check="incidents",subject="shop",level="degraded"}'
        values: _x10 1x80
    alert_rule_test:
      - alertname: MoldauIncidentOpen
        eval_time: 10m
      - alertname: MoldauIncidentOpen
        eval_time: 80m
        exp_alerts:
          - exp_labels: { job: moldau, severity: critical, check: incidents, subject: shop }
            exp_annotations:
              summary: "The workload or topic shop has lost, skipped or falsified data"
              runbook_url: "docs/reference/problems.md#moldauincidentopen"
  - name: MoldauServiceCertificateExpires
    interval: 1m
    input_series:
      - series: 'moldau_health_finding{job="moldau",check="certificates",subject="sql",level="warning"}'
        values: _x10 1x80
      - series: 'moldau_health_finding{job="moldau",check="certificates",subject="1",level="warning"}'
        values: 1x90
    alert_rule_test:
      - alertname: MoldauServiceCertificateExpires
        eval_time: 15m
      - alertname: MoldauServiceCertificateExpires
        eval_time: 80m
        exp_alerts:
          - exp_labels: { job: moldau, severity: warning, check: certificates, subject: sql }
            exp_annotations:
              summary: "A certificate of the service sql has expired, or expires within 14 days"
              runbook_url: "docs/reference/problems.md#moldauservicecertificateexpires"
  - name: MoldauRestoreUnfinished
    interval: 1m
    input_series:
      - series: 'moldau_health_finding{job="moldau",check="restore",subject="app-stopped-by-restore",level="degraded"}'
        values: _x10 1x80
    alert_rule_test:
      - alertname: MoldauRestoreUnfinished
        eval_time: 10m
      - alertname: MoldauRestoreUnfinished
        eval_time: 80m
        exp_alerts:
          - exp_labels: { job: moldau, severity: warning, check: restore, subject: app-stopped-by-restore }
            exp_annotations:
              summary: "A restore is unfinished, or has stopped a streams application (topic app-stopped-by-restore)"
              runbook_url: "docs/reference/problems.md#moldaurestoreunfinished"
  - name: MoldauMirrorStopped
    interval: 1m
    input_series:
      - series: 'moldau_mirror_stopped_partitions{job="moldau",mirror="old",topic="orders"}'
        values: 0x10 2x80
    alert_rule_test:
      - alertname: MoldauMirrorStopped
        eval_time: 10m
      - alertname: MoldauMirrorStopped
        eval_time: 80m
        exp_alerts:
          - exp_labels: { job: moldau, severity: critical, check: mirrors, mirror: old, topic: orders }
            exp_annotations:
              summary: "Mirror old has stopped copying 2 partitions of orders"
              runbook_url: "docs/reference/problems.md#moldaumirrorstopped"
  - name: MoldauMirrorBehind
    interval: 1m
    input_series:
      - series: 'moldau_mirror_lag_seconds{job="moldau",mirror="old",topic="orders"}'
        values: 30x10 90x80
    alert_rule_test:
      - alertname: MoldauMirrorBehind
        eval_time: 10m
      - alertname: MoldauMirrorBehind
        eval_time: 80m
        exp_alerts:
          - exp_labels: { job: moldau, severity: warning, check: mirrors, mirror: old }
            exp_annotations:
              summary: "Mirror old is 1m 30s behind its source"
              runbook_url: "docs/reference/problems.md#moldaumirrorbehind"
  - name: MoldauMirrorFailing
    interval: 1m
    input_series:
      - series: 'moldau_mirror_problems{job="moldau",mirror="old",kind="source"}'
        values: _x10 1x80
    alert_rule_test:
      - alertname: MoldauMirrorFailing
        eval_time: 10m
      - alertname: MoldauMirrorFailing
        eval_time: 80m
        exp_alerts:
          - exp_labels: { job: moldau, severity: critical, check: mirrors, mirror: old, kind: source }
            exp_annotations:
              summary: "Mirror old has a problem of the kind source"
              runbook_url: "docs/reference/problems.md#moldaumirrorfailing"
  - name: MoldauMirrorLateWrites
    interval: 1m
    input_series:
      - series: 'moldau_mirror_problems{job="moldau",mirror="old",kind="late-write"}'
        values: _x20 1x70
    alert_rule_test:
      - alertname: MoldauMirrorLateWrites
        eval_time: 10m
      - alertname: MoldauMirrorLateWrites
        eval_time: 80m
        exp_alerts:
          - exp_labels: { job: moldau, severity: critical, check: mirrors, mirror: old }
            exp_annotations:
              summary: "The source of mirror old has accepted writes that this cluster does not have"
              runbook_url: "docs/reference/problems.md#moldaumirrorlatewrites"
  - name: a gateway that was stopped on purpose raises no alert, unlike a lost gateway and a stopped broker
    interval: 1m
    input_series:
      - series: 'up{job="moldau",instance="a"}'
        values: 1 0x60
      - series: 'moldau_node_info{job="moldau",instance="a",node_id="1"}'
        values: 1 stale
      - series: 'moldau_node_absent{job="moldau",instance="z",node_id="1",roles="gateway",reason="stopped"}'
        values: _ 1x60
      - series: 'up{job="moldau",instance="b"}'
        values: 1 0x60
      - series: 'moldau_node_info{job="moldau",instance="b",node_id="2"}'
        values: 1 stale
      - series: 'moldau_node_absent{job="moldau",instance="z",node_id="2",roles="gateway",reason="lost"}'
        values: _ 1x60
      - series: 'up{job="moldau",instance="c"}'
        values: 1 0x60
      - series: 'moldau_node_info{job="moldau",instance="c",node_id="3"}'
        values: 1 stale
      - series: 'moldau_node_absent{job="moldau",instance="z",node_id="3",roles="broker,gateway",reason="stopped"}'
        values: _ 1x60
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="MoldauProcessDown"})
        eval_time: 50m
        exp_samples: [{ labels: '{instance="b"}', value: 1 }, { labels: '{instance="c"}', value: 1 }]
