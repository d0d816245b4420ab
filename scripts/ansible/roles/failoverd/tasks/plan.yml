# SPDX-License-Identifier: Apache-2.0
# Makes the plan for all hosts, and ends the run if it has a refusal.
---
# The plan has the configuration. The next task reports any failure.
- name: Decide on the steps # noqa: run-once[task]
  failoverd_plan:
    group: "{{ failoverd_group }}"
    cluster: "{{ failoverd_cluster }}"
    settings: "{{ failoverd_settings }}"
    config: "{{ failoverd_config }}"
    new_cluster: "{{ failoverd_new_cluster }}"
    without: "{{ failoverd_hosts_left_out }}"
    revoked: "{{ failoverd_revoked }}"
    overwrite: "{{ failoverd_overwrite }}"
  run_once: true
  register: failoverd_plan
  no_log: true
  ignore_errors: true

- name: Show the plan # noqa: run-once[task]
  failoverd_plan:
    report: "{{ failoverd_plan.report | default({'refusal': failoverd_plan.msg | default('')}) }}"
  run_once: true
  when: failoverd_shows_diff | default(true) or 'has_steps' not in failoverd_plan
