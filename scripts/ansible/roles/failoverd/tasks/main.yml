# SPDX-License-Identifier: Apache-2.0
# The steps of a run. failoverd_plan decides which hosts take each; see failoverd-ansible(7).
---
# The result has the configuration, and so may have secrets. The plan reports any failure.
- name: Look at this host
  failoverd_member:
    step: survey
    timeout: "{{ failoverd_timeout }}"
    member:
      name: "{{ failoverd_name | string }}"
      address: "{{ failoverd_address }}"
      witness: "{{ failoverd_witness | bool }}"
      settings: "{{ failoverd_member_settings }}"
  when: inventory_hostname not in failoverd_hosts_left_out
  register: failoverd_survey
  no_log: true
  ignore_unreachable: true
  ignore_errors: true

- name: Change the cluster, and stop everywhere at the first failure
  any_errors_fatal: true
  block:
    - name: Plan before anything changes
      ansible.builtin.import_tasks: plan.yml

    - name: Install and upgrade
      ansible.builtin.import_tasks: packages.yml

    - name: Enable the daemon at boot
      ansible.builtin.systemd:
        name: failoverd.service
        enabled: true
      when: inventory_hostname in failoverd_plan.disabled

    - name: Change the members and their configuration
      ansible.builtin.include_tasks: change.yml
      when: failoverd_plan.has_steps

    - name: Wait until all roles are up, all members vote and all copies are in sync
      failoverd_member:
        step: finish
        timeout: "{{ failoverd_timeout }}"
        members: "{{ failoverd_plan.members }}"
      when:
        - inventory_hostname in failoverd_plan.staying
        - failoverd_plan.has_steps or not failoverd_plan.is_healthy
        - not ansible_check_mode
