# SPDX-License-Identifier: Apache-2.0
# New members start only when the others know them. A member that leaves loses its vote with the
# first file, and its section with the second.
---
- name: Change the members and their configuration
  any_errors_fatal: true
  block:
    - name: Generate a key
      failoverd_member:
        step: keygen
        timeout: "{{ failoverd_timeout }}"
      when: inventory_hostname in failoverd_plan.keyless
      register: failoverd_keygen

    - name: Plan again, with the new keys
      ansible.builtin.import_tasks: plan.yml
      vars:
        failoverd_shows_diff: false

    - name: Check the configuration on this host
      failoverd_member:
        step: check
        timeout: "{{ failoverd_timeout }}"
        member:
          name: "{{ failoverd_name | string }}"
        text: "{{ failoverd_plan.text }}"
      when:
        - inventory_hostname in failoverd_plan.staying
        - not failoverd_plan.keyless

    - name: Drain a member that leaves
      failoverd_member:
        step: drain
        timeout: "{{ failoverd_timeout }}"
        member:
          name: "{{ failoverd_name | string }}"
      when: inventory_hostname in failoverd_plan.draining
      throttle: 1

    - name: Push the configuration
      ansible.builtin.include_tasks: push.yml
      vars:
        failoverd_push: "{{ failoverd_plan.first_push }}"
      when: failoverd_plan.first_push is mapping and not ansible_check_mode

    - name: Start a new member
      failoverd_member:
        step: start
        timeout: "{{ failoverd_timeout }}"
        text: "{{ failoverd_plan.text }}"
      when: inventory_hostname in failoverd_plan.new

    - name: Wait until the new members vote, before others leave
      failoverd_member:
        step: settle
        timeout: "{{ failoverd_timeout }}"
        members: "{{ failoverd_plan.members }}"
      when:
        - inventory_hostname in failoverd_plan.staying
        - failoverd_plan.new | length > 0 and failoverd_plan.last_push is mapping
        - not ansible_check_mode

    - name: Stop a member that leaves, and delete its key and state
      failoverd_member:
        step: retire
        timeout: "{{ failoverd_timeout }}"
      when: inventory_hostname in failoverd_plan.leaving

    - name: Push the configuration without the members that have left
      ansible.builtin.include_tasks: push.yml
      vars:
        failoverd_push: "{{ failoverd_plan.last_push }}"
      when: failoverd_plan.last_push is mapping and not ansible_check_mode
