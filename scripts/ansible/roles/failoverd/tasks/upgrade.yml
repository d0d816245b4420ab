# SPDX-License-Identifier: Apache-2.0
# The turn of the member failoverd_turn. Its package makes the daemon switch to the new program.
---
- name: Upgrade one member
  any_errors_fatal: true
  when: inventory_hostname == failoverd_turn
  block:
    - name: Wait until the cluster is ready for an upgrade
      failoverd_member:
        step: settle
        timeout: "{{ failoverd_timeout }}"
        members: "{{ failoverd_plan.reachable }}"

    - name: Install the new packages
      ansible.builtin.import_tasks: install.yml
      vars:
        failoverd_is_trial: false

    - name: Make sure that the new program runs, and that the cluster is well
      failoverd_member:
        step: reload
        timeout: "{{ failoverd_timeout }}"
        members: "{{ failoverd_plan.reachable }}"
