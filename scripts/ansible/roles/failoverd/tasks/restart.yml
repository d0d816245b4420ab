# SPDX-License-Identifier: Apache-2.0
# The turn of the node failoverd_turn. A restart hands its roles over.
---
- name: Restart a daemon that cannot write to the replicated data
  failoverd_member:
    step: restart
    timeout: "{{ failoverd_timeout }}"
    members: "{{ failoverd_plan.reachable }}"
  any_errors_fatal: true
  when: inventory_hostname == failoverd_turn
