# SPDX-License-Identifier: Apache-2.0
# Ansible checks the variables against this before the role runs.
---
argument_specs:
  main:
    short_description: Install, configure, grow and upgrade a failoverd cluster
    description: See failoverd-ansible(7).
    options:
      failoverd_cluster:
        description: The name of the cluster.
        type: str
        required: true
      failoverd_settings:
        description: Further keys of the section [cluster].
        type: dict
      failoverd_config:
        description: The sections for roles, resources, fence agents, matches and passive witnesses.
        type: str
      failoverd_group:
        description: The group of the inventory that has the members.
        type: str
      failoverd_timeout:
        description: How many seconds each step may take.
        type: int
      failoverd_address:
        description: The addresses of this member.
        type: list
        elements: str
        required: true
      failoverd_name:
        description: The name of this member in the cluster.
        type: str
      failoverd_witness:
        description: Whether this member only votes.
        type: bool
      failoverd_member_settings:
        description: Further keys of the section of this member.
        type: dict
      failoverd_state:
        description: With absent, this member leaves the cluster.
        type: str
        choices: [present, absent]
      failoverd_packages:
        description: The packages to install from the repositories of the host.
        type: list
        elements: str
      failoverd_package_state:
        description: With latest, these packages are upgraded.
        type: str
        choices: [present, latest]
      failoverd_package_files:
        description: Package files on the machine that runs Ansible, to install instead.
        type: list
        elements: str
      failoverd_new_cluster:
        description: Whether to create a cluster if none of the hosts belongs to one.
        type: bool
      failoverd_without:
        description: Hosts that are down and are left as they are.
        type: list
        elements: str
      failoverd_revoked:
        description: Nodes whose old machine has lost its access to the passive witness.
        type: list
        elements: str
      failoverd_overwrite:
        description: The checksum of an edit of the configuration that may be discarded.
        type: str
