# SPDX-License-Identifier: Apache-2.0
# Two nodes and a witness; see failoverd-ansible(7).
---
failoverd:
  hosts:
    alpha:
      failoverd_address: 10.0.0.11
    beta:
      failoverd_address: 10.0.0.12
    w1:
      failoverd_address: 10.0.0.13
      failoverd_witness: true
  vars:
    failoverd_cluster: ledger
    failoverd_package_files: >-
      {{ query('fileglob', 'packages/failoverd_*.deb') }}
    failoverd_settings:
      timing: lan
    failoverd_config: |
      [role web]
      nodes     = alpha, beta
      resources = ip

      [resource ip]
      type      = vip
      address   = 10.0.0.100/24
      interface = eth0
