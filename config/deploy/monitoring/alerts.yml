# Alert rules for one cluster. The first rule expects the brokers' scrape job to be named odradek.
groups:
  - name: odradek
    rules:
      - alert: OdradekNodeDown
        expr: up{job="odradek"} == 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} does not respond"
      - alert: OdradekNoActiveController
        expr: sum by (job) (kafka_controller_kafkacontroller_activecontrollercount) != 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "The cluster has {{ $value }} active controllers"
      - alert: OdradekOfflinePartitions
        expr: max by (job) (kafka_controller_kafkacontroller_offlinepartitionscount) > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $value }} partitions have no leader"
      - alert: OdradekUnderMinIsr
        expr: sum by (job) (kafka_server_replicamanager_underminisrpartitioncount) > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $value }} partitions refuse writes with acks=all"
      - alert: OdradekUnderReplicated
        expr: sum by (job) (kafka_server_replicamanager_underreplicatedpartitions) > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $value }} partitions have a replica outside the ISR"
      - alert: OdradekUncleanLeaderElection
        expr: sum by (job) (increase(kafka_controller_controllerstats_uncleanleaderelections_total[10m])) > 0
        labels: { severity: critical }
        annotations:
          summary: A replica outside the ISR became leader, so records may be lost
      - alert: OdradekDurabilityFinding
        expr: odradek_durability_findings > 0
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} has detected a threat to stored records; see its /health/cluster"
      - alert: OdradekLogDirectoryOffline
        expr: kafka_log_logmanager_logdirectoryoffline == 1
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.logDirectory }} on {{ $labels.instance }} is full or has failed"
      - alert: OdradekEventLoopSaturated
        expr: rate(odradek_event_loop_active_seconds_total[5m]) > 0.9
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "The event loop of {{ $labels.instance }} is {{ $value | humanizePercentage }} busy"
      - alert: OdradekConsumerStuck
        # The marker of a transaction leaves many consumers with a permanent lag of one.
        expr: |
          kafka_consumergroup_lag > 1
          and changes(kafka_consumergroup_current_offset[5m]) == 0
          and on (job, consumergroup) kafka_consumergroup_members > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.consumergroup }} is stuck in {{ $labels.topic }}-{{ $labels.partition }}"
          description: "`odradek why {{ $labels.consumergroup }}` explains the cause"
      - alert: OdradekLagDenied
        expr: odradek_consumergroup_lag_denied_topics > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} omits the lag of topics that the scraper may not describe"
      - alert: OdradekConnectTaskFailed
        expr: kafka_connect_worker_connector_failed_task_count > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "A task of the connector {{ $labels.connector }} has failed"
