# Prometheus alerts on the output of `fencepost probe --all-groups --watch 60s --prometheus`.
# TEXTFILE.md shows the setup, and what to do about each cause. The exporter needs
# exporter-alerts.yml instead.
#
# A broker restart can spoil one or two runs, so each `for` has to span several.
groups:
  - name: fencepost
    rules:
      - alert: FencepostClusterUnreachable
        expr: fencepost_probe_finding{cause="cluster_unreachable"} == 1
        for: 3m
        labels: {severity: critical}
        annotations:
          summary: The probe on {{ $labels.instance }} cannot reach the Kafka cluster.

      # A transaction cannot commit while one of its partitions has no leader, so that cause pages alone.
      - alert: FencepostGroupBlocked
        expr: |
          count without (topic, partition) (
            fencepost_probe_finding{cause=~"hanging_transaction|late_transaction|no_leader|waiting_for_replicas|share_window_full"} == 1
            unless (fencepost_probe_finding{cause="late_transaction"}
              and on (job, instance, group) fencepost_probe_finding{cause="no_leader"}))
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: '{{ or $labels.group "Some groups" }} cannot go on: {{ $labels.cause }} on {{ $value }} partition(s).'
          description: Run `fencepost probe --all-groups --watch 60s` to see what to do.

      - alert: FencepostCheckIncomplete
        expr: fencepost_probe_finding{cause=~"broker_unavailable|check_incomplete"} == 1
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: 'The probe cannot check {{ or $labels.group "all groups" }}: {{ $labels.cause }}.'
          description: Its standard error names the broker, permission or limit.

      # An outage can show another cause in each run, which restarts the three timers above.
      - alert: FencepostOutage
        expr: |
          count by (job, instance) (
            fencepost_probe_finding{cause=~"cluster_unreachable|broker_unavailable|no_leader|waiting_for_replicas|hanging_transaction|check_incomplete"})
          unless on (job, instance)
            ALERTS{alertname=~"Fencepost(ClusterUnreachable|GroupBlocked|CheckIncomplete)", alertstate="firing"}
        for: 10m
        labels: {severity: critical, cause: changing}
        annotations:
          summary: Every run of the probe on {{ $labels.instance }} has failed for 10 minutes, for changing causes.

      # One run cannot tell a dead application from one that commits rarely, so the next three alerts
      # also require that the offset has stood still. Keep 11m above your longest commit interval
      # plus two runs of the probe.
      - alert: FencepostConsumerStopped
        expr: |
          count without (topic, partition, cause) (
            fencepost_probe_finding{cause=~"stuck|no_member"}
            and ignoring (cause) fencepost_probe_finding{cause=~"stuck|no_member"} offset 11m
            unless ignoring (cause) changes(fencepost_group_committed_offset[11m]) > 0)
        labels: {severity: critical, cause: consumer_stopped}
        annotations:
          summary: '{{ $labels.group }} has stopped committing on {{ $value }} partition(s) with unread records.'

      # A partition without new records may lack an offset in a working group.
      - alert: FencepostConsumerNeverCommitted
        expr: |
          count without (topic, partition, verdict) (
            fencepost_group_lag_verdict{verdict="no_committed_offset"}
            and fencepost_group_lag_verdict offset 11m
            and ignoring (verdict) (
              changes(fencepost_group_high_watermark[1h] offset 11m) > 0
              or fencepost_group_high_watermark unless ignoring (topic, partition) fencepost_group_committed_offset))
        labels: {severity: warning, cause: no_committed_offset}
        annotations:
          summary: '{{ $labels.group }} has a member, but has never committed on {{ $value }} partition(s) with records.'

      # The topic may have been given up on purpose, or one of the group's listeners has died.
      - alert: FencepostTopicUnsubscribed
        expr: |
          count without (partition, verdict) (
            fencepost_group_lag_verdict{verdict="unsubscribed"}
            and ignoring (verdict) fencepost_group_lag_readable_records > 0
            unless ignoring (verdict) changes(fencepost_group_committed_offset[5m]) > 0)
        for: 11m
        labels: {severity: warning, cause: unsubscribed}
        annotations:
          summary: '{{ $labels.group }} no longer subscribes to {{ $labels.topic }}, which has unread records.'

      # This includes a producer that keeps writing, and so has no finding, but no longer commits.
      # A first offset is progress too, although changes() does not count it.
      - alert: FencepostTransactionOpen
        expr: |
          count without (topic, partition, verdict) (
            fencepost_group_lag_verdict{verdict=~"(waiting_for|unchecked)_transaction"}
            and ignoring (verdict) fencepost_group_lag_verdict{verdict=~".*_transaction"} offset 11m
            unless ignoring (verdict) changes(fencepost_group_committed_offset[11m]) > 0
            unless ignoring (verdict) (fencepost_group_committed_offset unless fencepost_group_committed_offset offset 11m))
          unless on (job, instance, group) ALERTS{alertname="FencepostGroupBlocked", alertstate="firing"}
        labels: {severity: critical, cause: open_transaction}
        annotations:
          summary: '{{ $labels.group }} still waits for a transaction to commit on {{ $value }} partition(s).'
          description: Check its producer. An abort can lose the records of a two-phase sink such as Flink.

      # A collector keeps serving the last file of a probe that no longer runs.
      - alert: FencepostProbeStale
        expr: (time() - fencepost_probe_timestamp_seconds) > 300
        labels: {severity: critical, cause: probe_stale}
        annotations:
          summary: The last result of the probe on {{ $labels.instance }} is {{ $value | humanizeDuration }} old.

      # The first line finds one missing probe among several, for a day.
      - alert: FencepostProbeMissing
        expr: |
          (max_over_time(fencepost_probe_needs_operator[1d]) unless fencepost_probe_needs_operator)
          or on () absent(fencepost_probe_needs_operator)
        for: 5m
        labels: {severity: critical, cause: probe_missing}
        annotations:
          summary: Prometheus gets no result from the probe on {{ or $labels.instance "any host" }}.

      # Producers fail here, so a group may have no lag and no finding.
      - alert: FencepostUnderMinIsr
        expr: count without (group, topic, partition, state) (fencepost_group_missing_replicas{state="under_min_isr"})
        for: 5m
        labels: {severity: critical, cause: under_min_isr}
        annotations:
          summary: Partitions that groups depend on are under min ISR, and refuse writes with acks=all.

      - alert: FencepostPossiblyUnderMinIsr
        expr: |
          count without (group, topic, partition, state) (
            fencepost_group_missing_replicas{state="unknown"}
            and fencepost_group_missing_replicas offset 11m
            unless ignoring (topic, partition, state) changes(fencepost_group_committed_offset[11m]) > 0)
        for: 3m
        labels: {severity: warning, cause: possibly_under_min_isr}
        annotations:
          summary: Replicas are missing, and their groups commit nothing. With DESCRIBE_CONFIGS on the topics, the probe can tell whether writes fail.

      - alert: FencepostGroupRebalancing
        expr: fencepost_probe_finding{cause="rebalancing"} == 1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.group }} keeps rebalancing.'

      - alert: FencepostOffsetOutOfRange
        expr: count without (topic, partition, verdict) (fencepost_group_lag_verdict{verdict="offset_out_of_range"})
        for: 15m
        labels: {severity: warning, cause: offset_out_of_range}
        annotations:
          summary: '{{ $labels.group }} has an offset outside the log on {{ $value }} partition(s).'
