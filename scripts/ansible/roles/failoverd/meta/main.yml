# SPDX-License-Identifier: Apache-2.0
---
galaxy_info:
  role_name: failoverd
  namespace: failoverd
  author: The failoverd developers
  description: Installs, configures, grows and upgrades a failoverd cluster
  license: Apache-2.0
  min_ansible_version: "2.14"
  platforms:
    - name: Debian
      versions: [all]
dependencies: []
