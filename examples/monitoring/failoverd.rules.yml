# SPDX-License-Identifier: Apache-2.0
# Alerts for Prometheus from the metrics of failoverd-web(8). Scrape every member of a cluster.
# What several members report is one alert. Change the times and severities to your needs.
groups:
  - name: failoverd
    rules:
      # What several members see of one role, with the name of their cluster.
      - record: cluster_role:failoverd_role_up:max
        expr: >-
          max by (cluster, role)
          (failoverd_role_up * on (job, instance) group_left (cluster) failoverd_info)
      - record: cluster_role:failoverd_role_wanted:max
        expr: >-
          max by (cluster, role)
          (failoverd_role_wanted * on (job, instance) group_left (cluster) failoverd_info)

      - alert: FailoverdRoleDown
        expr: >-
          cluster_role:failoverd_role_up:max == 0
          and cluster_role:failoverd_role_wanted:max == 1
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.role }} of cluster {{ $labels.cluster }} is down"
          description: "`failoverd status {{ $labels.role }}` on any member says why."

      - alert: FailoverdMayRunTwice
        expr: failoverd_role_may_still_run == 1
        for: 10s
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.role }} may still run on {{ $labels.member }}, which lost its lease"
          description: "See the log there; power the host off if it cannot be reached."

      - alert: FailoverdNoQuorum
        expr: failoverd_quorum == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} reaches no majority of the voters"
          description: "It can own no role. Check its network and the other members."

      - alert: FailoverdDown
        expr: failoverd_up == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "the daemon on {{ $labels.instance }} does not answer"
          description: "Other nodes have its roles. `systemctl status failoverd` there says more."

      - alert: FailoverdDegraded
        expr: failoverd_degraded == 1 unless failoverd_single_point_of_failure == 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "the cluster is degraded, as {{ $labels.instance }} sees it"
          description: "`failoverd status` says why."

      - alert: FailoverdSinglePointOfFailure
        expr: failoverd_single_point_of_failure == 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "one more failure would be an outage, as {{ $labels.instance }} sees it"
          description: "`failoverd status` names what is missing."

      - alert: FailoverdPathDown
        expr: failoverd_path_up == 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "network {{ $labels.path }} to {{ $labels.member }} is silent"

      - alert: FailoverdPathLossy
        expr: failoverd_path_loss_in_ratio > 0.05
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: >-
            {{ $value | humanizePercentage }} of the datagrams of {{ $labels.member }} are lost on
            network {{ $labels.path }}

      - alert: FailoverdRoleRestless
        expr: changes(failoverd_role_epoch[1h]) > 4
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.role }} changed its owner {{ $value }} times within an hour"

      - alert: FailoverdPauses
        expr: increase(failoverd_pauses_total[1h]) > 5
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} stands still again and again"
          description: "A busy host or a paused virtual machine can lose its leases."

      - alert: FailoverdCannotStore
        expr: failoverd_state_error == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot write its state, and grants no votes"

      - alert: FailoverdConfigDiffers
        expr: failoverd_member_config_differs == 1
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.member }} has a different configuration"

      - alert: FailoverdInMaintenance
        expr: failoverd_maintenance == 1
        for: 4h
        labels: {severity: warning}
        annotations:
          summary: "failover has been suspended for hours, as {{ $labels.instance }} sees it"
          description: "`failoverd maintenance --cluster --end` resumes it."
