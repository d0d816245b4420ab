# SPDX-License-Identifier: Apache-2.0
# Alerts for Prometheus from the metrics of failoverd-web(8), whose section ALERTS explains them.
# Scrape all members of a cluster in one job. Change the times and severities to your needs.
#
# The rules are one group, because their order matters: an alert is silent while an earlier one
# reports the same incident.
groups:
  - name: failoverd
    rules:
      # --- Which target belongs to which cluster

      # When the daemon of each target last answered. A dead host reports no cluster, so the rule
      # repeats its own last result for as long as the target is configured. That outlasts an
      # outage of any length, and a day without Prometheus.
      - record: instance:failoverd_seen:timestamp
        expr: >-
          topk by (job, instance) (1, max by (job, instance, cluster, member) (
            timestamp(failoverd_info) or max_over_time(instance:failoverd_seen:timestamp[1d])
          )) and on (job, instance) up
      # Multiplying by one of the next two gives a metric the label of its cluster.
      - record: instance:failoverd_cluster:info
        expr: group by (job, instance, cluster) (instance:failoverd_seen:timestamp)
      # Only members with a quorum are asked about the others: one that is cut off misses them all.
      - record: instance:failoverd_observer:info
        expr: instance:failoverd_cluster:info and on (job, instance) failoverd_quorum == 1

      # --- The state of each cluster

      - record: cluster:failoverd_down:bool
        expr: >-
          max by (job, cluster) (
            instance:failoverd_cluster:info * on (job, instance) group_left failoverd_up
            or instance:failoverd_cluster:info * 0
          ) == bool 0
      - record: cluster:failoverd_maintenance:max
        expr: >-
          max by (job, cluster) (failoverd_maintenance
            * on (job, instance) group_left (cluster) instance:failoverd_cluster:info)
      - record: cluster_member:failoverd_member_up:max
        expr: >-
          max by (job, cluster, member) (failoverd_member_up
            * on (job, instance) group_left (cluster) instance:failoverd_observer:info)
      - record: cluster_member:failoverd_member_paused:max
        expr: >-
          max by (job, cluster, member) (failoverd_member_paused
            * on (job, instance) group_left (cluster) instance:failoverd_observer:info)
      - record: cluster_role:failoverd_role_up:max
        expr: >-
          max by (job, cluster, role) (failoverd_role_up
            * on (job, instance) group_left (cluster) instance:failoverd_observer:info)
      - record: cluster_role:failoverd_role_wanted:max
        expr: >-
          max by (job, cluster, role) (failoverd_role_wanted
            * on (job, instance) group_left (cluster) instance:failoverd_observer:info)
      # 1 while an operator works on the role.
      - record: cluster_role:failoverd_role_planned:max
        expr: >-
          max by (job, cluster, role) ((failoverd_role_planned + failoverd_role_maintenance > bool 0)
            * on (job, instance) group_left (cluster) instance:failoverd_observer:info)
      # The wanted roles of which no member knows an owner. One that holds its role without a quorum
      # counts, too. No maintenance excuses these: the service is down, and nobody works on it.
      - record: cluster_role:failoverd_role_unowned:info
        expr: >-
          max by (job, cluster, role) ((failoverd_role_owner
            and on (job, instance, role) failoverd_role_wanted == 1
            unless on (job, instance, role) failoverd_role_planned == 1)
            * on (job, instance) group_left (cluster) instance:failoverd_cluster:info) == bool 0
          > 0
      # The roles with a node that is lost and was not drained.
      - record: cluster_role:failoverd_role_lacks_node:info
        expr: >-
          group by (job, cluster, role) (failoverd_role_owner
            * on (job, instance) group_left (cluster) instance:failoverd_observer:info
            and on (job, cluster, member) (cluster_member:failoverd_member_up:max == 0
              unless cluster_member:failoverd_member_paused:max == 1))
      # When a role was last taken over from each member. Only the new owner reports that, and only
      # until its daemon restarts, so the rule remembers it.
      - record: cluster_member:failoverd_takeover:timestamp
        expr: >-
          max by (job, cluster, member) (
            (timestamp(failoverd_role_takeover_age_seconds) - failoverd_role_takeover_age_seconds)
              * on (job, instance) group_left (cluster) instance:failoverd_cluster:info
            or max_over_time(cluster_member:failoverd_takeover:timestamp[1d])
          ) and on (job, cluster) cluster:failoverd_down:bool

      # --- Critical: a service is down, or data is in danger

      # The wait is in the expression, because Prometheus begins `for` anew when it restarts.
      # The value counts the hosts that still answer.
      - alert: FailoverdClusterDown
        expr: >-
          sum by (job, cluster) (instance:failoverd_cluster:info * on (job, instance) group_left up)
          and cluster:failoverd_down:bool == 1
          and min_over_time(cluster:failoverd_down:bool[1m]) == 1
          and last_over_time(cluster:failoverd_down:bool[1d] offset 1m) == 1
        labels: {severity: critical}
        annotations:
          summary: "all of cluster {{ $labels.cluster }} is down"
          description: >-
            {{ if eq $value 0.0 }}No host answers: check their power, the network and
            failoverd-web.{{ else }}No daemon answers: see `systemctl status failoverd`.{{ end }}

      - alert: FailoverdNoQuorum
        expr: >-
          max by (job, cluster) (failoverd_quorum
            * on (job, instance) group_left (cluster) instance:failoverd_cluster:info) == 0
          unless (cluster:failoverd_maintenance:max == 1
            unless on (job, cluster) cluster_role:failoverd_role_unowned:info)
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "no member of cluster {{ $labels.cluster }} reaches a majority of the voters"
          description: "No node can acquire a role. `failoverd quorum` says who is missing."

      - alert: FailoverdMayRunTwice
        expr: >-
          max by (job, cluster, role, member) (failoverd_role_may_still_run
            * on (job, instance) group_left (cluster) instance:failoverd_cluster:info) == 1
        for: 10s
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.role }} may still run on {{ $labels.member }}, which lost its lease"
          description: "See the log there; power the host off if it cannot be reached."

      # A follower is down with its leader, and a drain may leave a role no room.
      - alert: FailoverdRoleDown
        expr: >-
          cluster_role:failoverd_role_up:max == 0
          and cluster_role:failoverd_role_wanted:max == 1
          unless cluster_role:failoverd_role_planned:max == 1
          unless on (job, cluster, role) (failoverd_role_leader_down
            * on (job, instance) group_left (cluster) instance:failoverd_observer:info) == 1
          unless on (job, cluster) ((failoverd_only_giving_way
            * on (job, instance) group_left (cluster) instance:failoverd_observer:info) == 1
            and on (job, cluster) cluster_member:failoverd_member_paused:max == 1)
          unless (cluster_role:failoverd_role_up:max
            and on (job, cluster) cluster:failoverd_maintenance:max == 1
            unless cluster_role:failoverd_role_unowned:info)
          unless on (job, cluster, role) ALERTS{alertname="FailoverdMayRunTwice"}
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.role }} of cluster {{ $labels.cluster }} is down"
          description: "`failoverd status {{ $labels.role }}` on any member says why."

      - alert: FailoverdWritesWait
        expr: >-
          max by (job, cluster, role) (failoverd_role_writes_wait
            * on (job, instance) group_left (cluster) instance:failoverd_observer:info) == 1
          and cluster_role:failoverd_role_up:max == 1
          unless ((cluster_role:failoverd_role_planned:max == 1
              or cluster_role:failoverd_role_up:max
                and on (job, cluster) cluster:failoverd_maintenance:max == 1)
            unless cluster_role:failoverd_role_lacks_node:info)
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "writes to {{ $labels.role }} of cluster {{ $labels.cluster }} wait for a replica"
          description: "`failoverd status {{ $labels.role }}` names the copy that is missing."

      # --- Warnings about a lost member

      # The nodes of the roles that have a critical alert. Their loss is part of that incident.
      - record: cluster_member:failoverd_paged:info
        expr: >-
          group by (job, cluster, member) (
            failoverd_role_owner
              * on (job, instance) group_left (cluster) instance:failoverd_observer:info
            and on (job, cluster, role) ALERTS{alertname=~"Failoverd.+", alertstate="firing",
              severity="critical"})

      # It lasts half an hour, and beyond that for as long as the member stays away.
      - alert: FailoverdTakeover
        expr: >-
          (
            time() - cluster_member:failoverd_takeover:timestamp < 30 * 60
            or cluster_member:failoverd_member_up:max == 0 and on (job, cluster, member)
              max_over_time(ALERTS{alertname="FailoverdTakeover"}[5m])
          )
          and on (job, cluster) instance:failoverd_observer:info
          unless cluster_member:failoverd_paged:info
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "cluster {{ $labels.cluster }} lost {{ $labels.member }}, and took its roles over"
          description: "`failoverd why ROLE` tells what happened, and `failoverd status` the rest."

      - alert: FailoverdMemberDown
        expr: >-
          cluster_member:failoverd_member_up:max == 0
          unless cluster_member:failoverd_member_paused:max == 1
          unless cluster_member:failoverd_paged:info
          unless on (job, cluster) cluster:failoverd_maintenance:max == 1
          unless on (job, cluster, member) ALERTS{alertname="FailoverdTakeover"}
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "cluster {{ $labels.cluster }} does not hear {{ $labels.member }}"
          description: "Check the host, its network, and `systemctl status failoverd` there."

      - alert: FailoverdNotScraped
        expr: >-
          group by (job, cluster, member) (
            instance:failoverd_seen:timestamp unless on (job, instance) failoverd_up == 1)
          and cluster_member:failoverd_member_up:max == 1
          unless cluster_member:failoverd_member_paused:max == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.member }} of cluster {{ $labels.cluster }} runs, but has no metrics"
          description: "Check failoverd-web there, and the way from Prometheus to it."

      - alert: FailoverdNeverSeen
        expr: failoverd_up == 0 unless on (job, instance) instance:failoverd_cluster:info
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "the daemon on {{ $labels.instance }} does not answer, and its cluster is unknown"
          description: "`systemctl status failoverd` there says more."

      # --- Warnings about a role and its data

      - alert: FailoverdRoleFailed
        expr: >-
          max by (job, cluster, role) (
            (failoverd_role_failures
              * on (job, instance) group_left (cluster) instance:failoverd_observer:info) > 0
            and on (job, cluster, member) cluster_member:failoverd_member_up:max == 1
            unless on (job, cluster, member) ALERTS{alertname="FailoverdTakeover"})
          and cluster_role:failoverd_role_up:max == 1
          unless cluster_role:failoverd_role_planned:max == 1
          unless on (job, cluster, role) ALERTS{alertname=~"Failoverd.+", severity="critical"}
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.role }} of cluster {{ $labels.cluster }} has failed, and is up again"
          description: "`failoverd why {{ $labels.role }}` says why; `failoverd clear` ends this."

      - alert: FailoverdReplicaLags
        expr: >-
          max by (job, cluster, role, member) (failoverd_copy_lag_seconds
            * on (job, instance) group_left (cluster) instance:failoverd_observer:info) > 30
          unless on (job, cluster, member) cluster_member:failoverd_member_paused:max == 1
          unless on (job, cluster, role) cluster_role:failoverd_role_planned:max == 1
          unless on (job, cluster) cluster:failoverd_maintenance:max == 1
          unless on (job, cluster, role) ALERTS{alertname="FailoverdWritesWait"}
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: >-
            the copy of {{ $labels.role }} on {{ $labels.member }} is
            {{ $value | humanizeDuration }} behind

      - alert: FailoverdArchivingFails
        expr: >-
          max by (job, cluster, role) (failoverd_copy_archiving_fails
            * on (job, instance) group_left (cluster) instance:failoverd_observer:info) == 1
          unless cluster_role:failoverd_role_planned:max == 1
          unless on (job, cluster) cluster:failoverd_maintenance:max == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.role }} of cluster {{ $labels.cluster }} does not archive its WAL"
          description: "The disk fills, and backups age. `failoverd status` names the segment."

      # --- Warnings about networks and hosts

      - alert: FailoverdPathDown
        expr: >-
          count by (job, cluster, path) (
            (failoverd_path_up == 0 and on (job, instance, member) failoverd_member_up == 1)
              * on (job, instance) group_left (cluster) instance:failoverd_observer:info)
          unless on (job, cluster) cluster:failoverd_maintenance:max == 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "network {{ $labels.path }} of cluster {{ $labels.cluster }} is silent"
          description: "`failoverd status` says between which members."

      - alert: FailoverdPathLossy
        expr: >-
          max by (job, cluster, path) (
            (failoverd_path_loss_in_ratio and on (job, instance, member) failoverd_member_up == 1)
              * on (job, instance) group_left (cluster) instance:failoverd_observer:info) > 0.05
          unless on (job, cluster) cluster:failoverd_maintenance:max == 1
          unless on (job, cluster, path) ALERTS{alertname="FailoverdPathDown"}
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: >-
            network {{ $labels.path }} of cluster {{ $labels.cluster }} loses
            {{ $value | humanizePercentage }} of the datagrams

      - alert: FailoverdPauses
        expr: >-
          (increase(failoverd_pauses_total[1h]) > 5)
            * on (job, instance) group_left (cluster, member) (instance:failoverd_seen:timestamp ^ 0)
          and on (job, cluster, member) cluster_member:failoverd_member_up:max == 1
          unless on (job, cluster, member) cluster_member:failoverd_member_paused:max == 1
          unless on (job, cluster, member) ALERTS{alertname="FailoverdTakeover"}
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.member }} of cluster {{ $labels.cluster }} stands still repeatedly"
          description: "A busy host or a paused virtual machine can lose its leases."

      - alert: FailoverdCannotStore
        expr: >-
          group by (job, cluster, member) (
            instance:failoverd_seen:timestamp and on (job, instance) failoverd_state_error == 1)
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.member }} of cluster {{ $labels.cluster }} cannot write its state"
          description: "It grants no votes. Check its disk."

      - alert: FailoverdConfigDiffers
        expr: >-
          max by (job, cluster) ((failoverd_member_config_differs and failoverd_member_up == 1)
            * on (job, instance) group_left (cluster) instance:failoverd_observer:info) == 1
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "the members of cluster {{ $labels.cluster }} have different configurations"

      # --- Planned work that may have been forgotten

      - alert: FailoverdInMaintenance
        expr: cluster:failoverd_maintenance:max == 1
        for: 4h
        labels: {severity: info}
        annotations:
          summary: "failover has been suspended in cluster {{ $labels.cluster }} for hours"
          description: "`failoverd maintenance --cluster --end` resumes it."

      - alert: FailoverdDrained
        expr: cluster_member:failoverd_member_paused:max == 1
        for: 4h
        labels: {severity: info}
        annotations:
          summary: "{{ $labels.member }} of cluster {{ $labels.cluster }} has been drained for hours"
          description: "`failoverd resume {{ $labels.member }}` lets it acquire roles again."

      # --- Whatever else `failoverd status` finds, if no alert above explains it

      - alert: FailoverdDegraded
        expr: >-
          max by (job, cluster) (failoverd_unplanned_findings
            * on (job, instance) group_left (cluster) instance:failoverd_observer:info) > 0
          unless on (job, cluster) cluster:failoverd_maintenance:max == 1
          unless on (job, cluster) (cluster_member:failoverd_member_paused:max == 1
            and cluster_member:failoverd_member_up:max == 0)
          unless on (job, cluster)
            ALERTS{alertname=~"Failoverd.+", alertname!="FailoverdDegraded", severity!="info"}
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "cluster {{ $labels.cluster }} is degraded"
          description: "`failoverd status` says why, and whether one more failure is an outage."
