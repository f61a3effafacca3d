# Alerts for Prometheus. The label `check` names the matching check of `moldau cluster health`.
# `runbook_url` begins with the external label moldau_repository, the URL at which you browse this repository.
# A cluster is one combination of the labels job, namespace and strimzi_io_cluster; the chart sets the last two.
groups:
  - name: moldau
    rules:
      # The processes of each role, counted by a metric that only this role has. A pod that is gone or pending has no `up`.
      - record: moldau_role:processes:count
        expr: count by (job, namespace, strimzi_io_cluster) (kafka_controller_kafkacontroller_activecontrollercount{job=~"moldau.*"})
        labels: { role: controller }
      - record: moldau_role:processes:count
        expr: count by (job, namespace, strimzi_io_cluster) (kafka_server_replicamanager_underreplicatedpartitions{job=~"moldau.*"})
        labels: { role: broker }
      - record: moldau_role:processes:count
        expr: count by (job, namespace, strimzi_io_cluster) (moldau_transactional_ids{job=~"moldau.*"})
        labels: { role: coordinator }
      - record: moldau_role:processes:count
        expr: count by (job, namespace, strimzi_io_cluster) (kafka_server_fetchsessioncache_numincrementalfetchsessions{job=~"moldau.*"})
        labels: { role: gateway }
      # A role is expected if it ran within the last hour, and in every release of the chart that has a pod.
      - alert: MoldauRoleMissing
        expr: |
          (
            max_over_time(moldau_role:processes:count[1h])
            or label_replace(count by (job, namespace, strimzi_io_cluster) (up{job=~"moldau.*", strimzi_io_cluster!=""}), "role", "controller", "", "")
            or label_replace(count by (job, namespace, strimzi_io_cluster) (up{job=~"moldau.*", strimzi_io_cluster!=""}), "role", "broker", "", "")
            or label_replace(count by (job, namespace, strimzi_io_cluster) (up{job=~"moldau.*", strimzi_io_cluster!=""}), "role", "coordinator", "", "")
            or label_replace(count by (job, namespace, strimzi_io_cluster) (up{job=~"moldau.*", strimzi_io_cluster!=""}), "role", "gateway", "", "")
          ) unless moldau_role:processes:count
        for: 3m
        labels:
          severity: critical
          check: "{{ $labels.role }}s"
        annotations:
          summary: "No process with the role {{ $labels.role }} is running"
          runbook_url: "{{ $externalLabels.moldau_repository }}docs/reference/problems.md#moldaurolemissing"
      - alert: MoldauProcessDown
        # A standalone gateway that has shut down cleanly was stopped on purpose.
        expr: |
          up{job=~"moldau.*"} == 0
          unless on (job, namespace, strimzi_io_cluster, instance) (
            last_over_time(moldau_node_info[15d])
            and on (job, namespace, strimzi_io_cluster, node_id) moldau_node_absent{roles="gateway", reason="stopped"}
            unless on (job, namespace, strimzi_io_cluster, instance) last_over_time(kafka_controller_kafkacontroller_activecontrollercount[15d])
          )
        for: 3m
        labels:
          severity: warning
          check: processes
        annotations:
          summary: "{{ $labels.instance }} does not respond"
          runbook_url: "{{ $externalLabels.moldau_repository }}docs/reference/problems.md#moldauprocessdown"
      - alert: MoldauNoActiveController
        expr: sum by (job, namespace, strimzi_io_cluster) (kafka_controller_kafkacontroller_activecontrollercount) == 0
        for: 1m
        labels:
          severity: critical
          check: controllers
        annotations:
          summary: "No controller is active: topics and leaders cannot change"
          runbook_url: "{{ $externalLabels.moldau_repository }}docs/reference/problems.md#moldaunoactivecontroller"
      - alert: MoldauPartitionsOffline
        expr: sum by (job, namespace, strimzi_io_cluster) (kafka_controller_kafkacontroller_offlinepartitionscount) > 0
        for: 1m
        labels:
          severity: critical
          check: replication
        annotations:
          summary: "{{ $value }} partitions have no leader: they can be neither written nor read"
          runbook_url: "{{ $externalLabels.moldau_repository }}docs/reference/problems.md#moldaupartitionsoffline"
      - alert: MoldauPartitionsUnderMinIsr
        expr: sum by (job, namespace, strimzi_io_cluster) (kafka_server_replicamanager_underminisrpartitioncount) > 0
        for: 1m
        labels:
          severity: critical
          check: replication
        annotations:
          summary: "{{ $value }} partitions have too few replicas in sync: writes with acks=all are refused"
          runbook_url: "{{ $externalLabels.moldau_repository }}docs/reference/problems.md#moldaupartitionsunderminisr"
      - alert: MoldauPartitionsUnderReplicated
        expr: sum by (job, namespace, strimzi_io_cluster) (kafka_server_replicamanager_underreplicatedpartitions) > 0
        for: 5m
        labels:
          severity: warning
          check: replication
        annotations:
          summary: "{{ $value }} partitions have a replica out of sync"
          runbook_url: "{{ $externalLabels.moldau_repository }}docs/reference/problems.md#moldaupartitionsunderreplicated"
      - alert: MoldauReplicasDamaged
        expr: sum by (job, namespace, strimzi_io_cluster) (moldau_damaged_replicas) > 0
        for: 5m
        labels:
          severity: critical
          check: replication
        annotations:
          summary: "{{ $value }} replicas have corrupt or missing records that are not repaired"
          runbook_url: "{{ $externalLabels.moldau_repository }}docs/reference/problems.md#moldaureplicasdamaged"
      - alert: MoldauUncleanElection
        expr: sum by (job, namespace, strimzi_io_cluster) (increase(kafka_controller_controllerstats_uncleanleaderelections_total[15m])) > 0
        labels:
          severity: critical
          check: replication
        annotations:
          summary: "A replica that may lack records became leader"
          runbook_url: "{{ $externalLabels.moldau_repository }}docs/reference/problems.md#moldauuncleanelection"
      - alert: MoldauLogDirectoryOffline
        expr: kafka_log_logmanager_offlinelogdirectorycount > 0
        labels:
          severity: critical
          check: disks
        annotations:
          summary: "{{ $labels.instance }} has lost log directories: {{ $value }}"
          runbook_url: "{{ $externalLabels.moldau_repository }}docs/reference/problems.md#moldaulogdirectoryoffline"
      - alert: MoldauDiskAlmostFull
        expr: moldau_log_directory_free_bytes / moldau_log_directory_size_bytes < 0.15
        for: 5m
        labels:
          severity: warning
          check: disks
        annotations:
          summary: "{{ $value | humanizePercentage }} of the disk of {{ $labels.logDirectory }} on {{ $labels.instance }} is free"
          runbook_url: "{{ $externalLabels.moldau_repository }}docs/reference/problems.md#moldaudiskalmostfull"
      - alert: MoldauDiskFull
        expr: moldau_log_directory_full > 0
        for: 1m
        labels:
          severity: critical
          check: disks
        annotations:
          summary: "{{ $labels.instance }} rejects writes to {{ $labels.logDirectory }}, because only the disk's reserve is left"
          runbook_url: "{{ $externalLabels.moldau_repository }}docs/reference/problems.md#moldaudiskfull"
      - alert: MoldauBucketFailing
        expr: moldau_broker_remote_storage_failing_partitions > 0
        for: 5m
        labels:
          severity: warning
          check: bucket
        annotations:
          summary: "{{ $labels.instance }} cannot use the bucket for {{ $value }} partitions"
          runbook_url: "{{ $externalLabels.moldau_repository }}docs/reference/problems.md#moldaubucketfailing"
      - alert: MoldauUploadsBehind
        expr: max by (job, namespace, strimzi_io_cluster, topic) (moldau_broker_remote_copy_lag_seconds) > 900
        for: 5m
        labels:
          severity: warning
          check: bucket
        annotations:
          summary: "A segment of {{ $labels.topic }} has waited {{ $value | humanizeDuration }} for its upload"
          runbook_url: "{{ $externalLabels.moldau_repository }}docs/reference/problems.md#moldauuploadsbehind"
      - alert: MoldauMetadataUploadBehind
        expr: moldau_remote_storage_metadata_lag_seconds > 300
        for: 5m
        labels:
          severity: warning
          check: bucket
        annotations:
          summary: "A restore would miss the metadata changes of the last {{ $value | humanizeDuration }}"
          runbook_url: "{{ $externalLabels.moldau_repository }}docs/reference/problems.md#moldaumetadatauploadbehind"
      - alert: MoldauBucketFenced
        expr: moldau_remote_storage_fenced > 0
        for: 5m
        labels:
          severity: critical
          check: bucket
        annotations:
          summary: "Another cluster owns the bucket, so this cluster uploads nothing"
          runbook_url: "{{ $externalLabels.moldau_repository }}docs/reference/problems.md#moldaubucketfenced"
      - alert: MoldauEventLoopBusy
        expr: moldau_event_loop_utilization > 0.9
        for: 5m
        labels:
          severity: warning
          check: processes
        annotations:
          summary: "{{ $labels.instance }} is busy for {{ $value | humanizePercentage }} of the time"
          runbook_url: "{{ $externalLabels.moldau_repository }}docs/reference/problems.md#moldaueventloopbusy"
      - alert: MoldauRequestsFailing
        # Duplicates of jobs are expected, and a tenant at its limit is no fault of the cluster.
        expr: |
          sum by (job, namespace, strimzi_io_cluster, instance) (
            rate(kafka_network_requestmetrics_errors_total{job=~"moldau.*", request=~"Produce|Fetch", error!~"NONE|DUPLICATE_RESOURCE|POLICY_VIOLATION"}[2m])
          ) / sum by (job, namespace, strimzi_io_cluster, instance) (
            rate(kafka_network_requestmetrics_errors_total{request=~"Produce|Fetch"}[2m])
          ) > 0.05
        for: 5m
        labels:
          severity: warning
          check: gateways
        annotations:
          summary: "{{ $value | humanizePercentage }} of the writes and reads at {{ $labels.instance }} fail"
          runbook_url: "{{ $externalLabels.moldau_repository }}docs/reference/problems.md#moldaurequestsfailing"
      - alert: MoldauConsumerBehind
        # A consumer that starts at the end of a quiet partition has nothing to commit, so without a committed offset
        # the lag counts only while records arrive. A new group that begins with old records gets 5 more minutes.
        expr: >-
          max by (job, namespace, strimzi_io_cluster, group, topic) (
            kafka_consumergroup_lag_seconds
            and (kafka_consumergroup_current_offset or changes(kafka_consumergroup_lag[5m]) > 0)
          ) > 300
          and on (job, namespace, strimzi_io_cluster, group, topic)
          last_over_time(kafka_consumergroup_lag_seconds[5m] offset 5m)
        for: 10m
        labels:
          severity: warning
          check: consumers
        annotations:
          summary: "Group {{ $labels.group }} is {{ $value | humanizeDuration }} behind in {{ $labels.topic }}"
          runbook_url: "{{ $externalLabels.moldau_repository }}docs/reference/problems.md#moldauconsumerbehind"
      - alert: MoldauQueueBehind
        expr: >-
          max by (job, namespace, strimzi_io_cluster, group, topic) (moldau_share_group_waiting_age_seconds) > 300
        for: 10m
        labels:
          severity: warning
          check: queues
        annotations:
          summary: "Jobs of share group {{ $labels.group }} are waiting in {{ $labels.topic }}, and the oldest is {{ $value | humanizeDuration }} old"
          runbook_url: "{{ $externalLabels.moldau_repository }}docs/reference/problems.md#moldauqueuebehind"
      - alert: MoldauQueueNearRetention
        expr: >-
          max by (job, namespace, strimzi_io_cluster, group, topic) (
            moldau_share_group_retention_used_ratio
          ) > 0.5
        for: 1m
        labels:
          severity: warning
          check: queues
        annotations:
          summary: "Unfinished jobs of share group {{ $labels.group }} have used {{ $value | humanizePercentage }} of the retention of {{ $labels.topic }}"
          runbook_url: "{{ $externalLabels.moldau_repository }}docs/reference/problems.md#moldauqueuenearretention"
      - alert: MoldauQueueLostJobs
        # The loss in a tenant's queue is reported to that tenant.
        expr: >-
          sum by (job, namespace, strimzi_io_cluster, group, topic) (
            increase(moldau_share_group_expired_records_total[15m])
          ) > 0
          unless on (namespace, strimzi_io_cluster, group) moldau_tenant_share_group
        labels:
          severity: critical
          check: queues
        annotations:
          summary: "Jobs were deleted from {{ $labels.topic }} before share group {{ $labels.group }} had finished them"
          runbook_url: "{{ $externalLabels.moldau_repository }}docs/reference/problems.md#moldauqueuelostjobs"
      - alert: MoldauDeadLettersWaiting
        expr: >-
          sum by (job, namespace, strimzi_io_cluster, group) (
            moldau_share_group_records{state="dead_letter_pending"}
          ) > 0
        for: 5m
        labels:
          severity: warning
          check: queues
        annotations:
          summary: "Share group {{ $labels.group }} cannot write {{ $value }} dead letters"
          runbook_url: "{{ $externalLabels.moldau_repository }}docs/reference/problems.md#moldaudeadletterswaiting"
      - alert: MoldauCertificateExpires
        expr: moldau_certificate_expiry_days < 14
        for: 10m
        labels:
          severity: warning
          check: certificates
        annotations:
          summary: 'The certificate of listener {{ $labels.listener }} on {{ $labels.instance }} expires in {{ $value | printf "%.0f" }} days'
          runbook_url: "{{ $externalLabels.moldau_repository }}docs/reference/problems.md#moldaucertificateexpires"
      - alert: MoldauClusterCertificateExpires
        expr: moldau_cluster_certificate_expires_seconds - time() < 14 * 86400
        for: 10m
        labels:
          severity: critical
          check: certificates
        annotations:
          summary: "The certificate of {{ $labels.instance }} for the other roles expires in {{ $value | humanizeDuration }}"
          runbook_url: "{{ $externalLabels.moldau_repository }}docs/reference/problems.md#moldauclustercertificateexpires"
      - alert: MoldauSeriesOmitted
        expr: max by (job, namespace, strimzi_io_cluster, instance) (moldau_metric_series_omitted) > 0
        for: 10m
        labels:
          severity: warning
          check: processes
        annotations:
          summary: "{{ $labels.instance }} leaves out {{ $value }} series of a metric: alerts do not see them"
          runbook_url: "{{ $externalLabels.moldau_repository }}docs/reference/problems.md#moldauseriesomitted"
      - alert: MoldauNodeLost
        expr: max by (job, namespace, strimzi_io_cluster, node_id, roles) (moldau_node_absent{reason="lost"}) > 0
        for: 3m
        labels:
          severity: warning
          check: "{{ reReplaceAll `,.*` `` $labels.roles }}s"
        annotations:
          summary: "Node {{ $labels.node_id }} ({{ $labels.roles }}) is not running, and has not shut down cleanly"
          runbook_url: "{{ $externalLabels.moldau_repository }}docs/reference/problems.md#moldaunodelost"
      - alert: MoldauMirrorStopped
        expr: sum by (job, namespace, strimzi_io_cluster, mirror, topic) (moldau_mirror_stopped_partitions) > 0
        for: 1m
        labels:
          severity: critical
          check: mirrors
        annotations:
          summary: "Mirror {{ $labels.mirror }} has stopped copying {{ $value }} partitions of {{ $labels.topic }}"
          runbook_url: "{{ $externalLabels.moldau_repository }}docs/reference/problems.md#moldaumirrorstopped"
      - alert: MoldauMirrorBehind
        expr: max by (job, namespace, strimzi_io_cluster, mirror) (moldau_mirror_lag_seconds) > 60
        for: 5m
        labels:
          severity: warning
          check: mirrors
        annotations:
          summary: "Mirror {{ $labels.mirror }} is {{ $value | humanizeDuration }} behind its source"
          runbook_url: "{{ $externalLabels.moldau_repository }}docs/reference/problems.md#moldaumirrorbehind"
      - alert: MoldauMirrorFailing
        expr: max by (job, namespace, strimzi_io_cluster, mirror, kind) (moldau_mirror_problems{kind!="late-write"}) > 0
        for: 2m
        labels:
          severity: critical
          check: mirrors
        annotations:
          summary: "Mirror {{ $labels.mirror }} has a problem of the kind {{ $labels.kind }}"
          runbook_url: "{{ $externalLabels.moldau_repository }}docs/reference/problems.md#moldaumirrorfailing"
      - alert: MoldauMirrorLateWrites
        expr: max by (job, namespace, strimzi_io_cluster, mirror) (moldau_mirror_problems{kind="late-write"}) > 0
        labels:
          severity: critical
          check: mirrors
        annotations:
          summary: "The source of mirror {{ $labels.mirror }} has accepted writes that this cluster does not have"
          runbook_url: "{{ $externalLabels.moldau_repository }}docs/reference/problems.md#moldaumirrorlatewrites"
      # These alerts are the findings of the health checks themselves, which the gateways export.
      - alert: MoldauServiceDown
        expr: max by (job, namespace, strimzi_io_cluster, check, subject) (moldau_health_finding{check=~"registry|rest-proxy|sql|connect", level="degraded"}) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "A process of the service {{ $labels.subject }} is down or cannot work"
          runbook_url: "{{ $externalLabels.moldau_repository }}docs/reference/problems.md#moldauservicedown"
      - alert: MoldauQueryFailed
        expr: max by (job, namespace, strimzi_io_cluster, check, subject) (moldau_health_finding{check="queries", level="degraded"}) > 0
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "The query {{ $labels.subject }} has failed or is stuck"
          runbook_url: "{{ $externalLabels.moldau_repository }}docs/reference/problems.md#moldauqueryfailed"
      - alert: MoldauConnectorFailed
        # The worker's own metric covers workers that are scraped, but cannot report to their cluster.
        expr: >-
          max by (job, namespace, strimzi_io_cluster, subject) (
            moldau_health_finding{check="connectors", level="degraded"}
            or label_replace(moldau_connect_task_state{state="FAILED"}, "subject", "$1", "connector", "(.*)")
          ) > 0
        for: 2m
        labels:
          check: connectors
          severity: critical
        annotations:
          summary: "The connector {{ $labels.subject }} has failed or is stuck"
          runbook_url: "{{ $externalLabels.moldau_repository }}docs/reference/problems.md#moldauconnectorfailed"
      - alert: MoldauStreamsStuck
        expr: max by (job, namespace, strimzi_io_cluster, check, subject) (moldau_health_finding{check="streams", level="degraded"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The streams application {{ $labels.subject }} does not process its input"
          runbook_url: "{{ $externalLabels.moldau_repository }}docs/reference/problems.md#moldaustreamsstuck"
      - alert: MoldauQueueStuck
        expr: max by (job, namespace, strimzi_io_cluster, check, subject) (moldau_health_finding{check="queues", level="degraded"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The queue {{ $labels.subject }} does not finish its jobs"
          runbook_url: "{{ $externalLabels.moldau_repository }}docs/reference/problems.md#moldauqueuestuck"
      - alert: MoldauIncidentOpen
        expr: max by (job, namespace, strimzi_io_cluster, check, subject) (moldau_health_finding{check="incidents", level="degraded"}) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "The workload or topic {{ $labels.subject }} has lost, skipped or falsified data"
          runbook_url: "{{ $externalLabels.moldau_repository }}docs/reference/problems.md#moldauincidentopen"
      - alert: MoldauServiceCertificateExpires
        expr: max by (job, namespace, strimzi_io_cluster, check, subject) (moldau_health_finding{check="certificates", subject=~"registry|rest-proxy|sql|connect"}) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "A certificate of the service {{ $labels.subject }} has expired, or expires within 14 days"
          runbook_url: "{{ $externalLabels.moldau_repository }}docs/reference/problems.md#moldauservicecertificateexpires"
      - alert: MoldauRestoreUnfinished
        expr: max by (job, namespace, strimzi_io_cluster, check, subject) (moldau_health_finding{check="restore", level="degraded"}) > 0
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: "A restore is unfinished, or has stopped a streams application (topic {{ $labels.subject }})"
          runbook_url: "{{ $externalLabels.moldau_repository }}docs/reference/problems.md#moldaurestoreunfinished"
