# SPDX-License-Identifier: Apache-2.0
# For `promtool test rules`: what a takeover, an outage and a planned stop look like.
rule_files: [../../../../examples/monitoring/failoverd.rules.yml]
evaluation_interval: 10s
tests:
  # alpha dies; beta takes over within one scrape: only the daemon is reported.
  - interval: 10s
    input_series:
      - {series: 'failoverd_info{job="f",instance="a",cluster="c",member="alpha"}', values: '1x3 _x20'}
      - {series: 'failoverd_info{job="f",instance="b",cluster="c",member="beta"}', values: '1x23'}
      - {series: 'failoverd_up{job="f",instance="a"}', values: '1x3 0x20'}
      - {series: 'failoverd_role_up{job="f",instance="a",role="web"}', values: '1x3 _x20'}
      - {series: 'failoverd_role_up{job="f",instance="b",role="web"}', values: '1x3 0 1x19'}
      - {series: 'failoverd_role_wanted{job="f",instance="b",role="web"}', values: '1x23'}
    alert_rule_test:
      - {eval_time: 2m, alertname: FailoverdRoleDown, exp_alerts: []}
      - eval_time: 2m
        alertname: FailoverdDown
        exp_alerts:
          - exp_labels: {severity: warning, job: f, instance: a}
            exp_annotations:
              summary: the daemon on a does not answer
              description: Other nodes have its roles. `systemctl status failoverd` there says more.

  # Nobody can run the role: one alert, although two members report it.
  - interval: 10s
    input_series:
      - {series: 'failoverd_info{job="f",instance="a",cluster="c",member="alpha"}', values: '1x20'}
      - {series: 'failoverd_info{job="f",instance="b",cluster="c",member="beta"}', values: '1x20'}
      - {series: 'failoverd_role_up{job="f",instance="a",role="web"}', values: '1 0x19'}
      - {series: 'failoverd_role_up{job="f",instance="b",role="web"}', values: '1 0x19'}
      - {series: 'failoverd_role_wanted{job="f",instance="a",role="web"}', values: '1x20'}
      - {series: 'failoverd_role_wanted{job="f",instance="b",role="web"}', values: '1x20'}
    alert_rule_test:
      - {eval_time: 20s, alertname: FailoverdRoleDown, exp_alerts: []}
      - eval_time: 1m
        alertname: FailoverdRoleDown
        exp_alerts:
          - exp_labels: {severity: critical, cluster: c, role: web}
            exp_annotations:
              summary: web of cluster c is down
              description: "`failoverd status web` on any member says why."

  # An operator has stopped it.
  - interval: 10s
    input_series:
      - {series: 'failoverd_info{job="f",instance="a",cluster="c",member="alpha"}', values: '1x20'}
      - {series: 'failoverd_role_up{job="f",instance="a",role="web"}', values: '0x20'}
      - {series: 'failoverd_role_wanted{job="f",instance="a",role="web"}', values: '0x20'}
    alert_rule_test:
      - {eval_time: 2m, alertname: FailoverdRoleDown, exp_alerts: []}
