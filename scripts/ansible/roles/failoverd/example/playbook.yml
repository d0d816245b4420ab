# SPDX-License-Identifier: Apache-2.0
# The first run needs -e failoverd_new_cluster=true; see failoverd-ansible(7).
---
- name: Run a failoverd cluster
  hosts: failoverd
  become: true
  gather_facts: false
  roles:
    - failoverd
