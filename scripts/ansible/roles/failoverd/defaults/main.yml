# SPDX-License-Identifier: Apache-2.0
# failoverd-ansible(7) describes these. failoverd_cluster and failoverd_address have no default.
---
failoverd_settings: {}
failoverd_config: ""
failoverd_group: failoverd
failoverd_timeout: 120

failoverd_name: "{{ inventory_hostname }}"
failoverd_witness: false
failoverd_member_settings: {}
failoverd_state: present
failoverd_packages: [failoverd]
failoverd_package_state: present
failoverd_package_files: []

failoverd_new_cluster: false
failoverd_without: []
failoverd_revoked: []
failoverd_overwrite: ""
