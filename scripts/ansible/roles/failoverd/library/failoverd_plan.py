# SPDX-License-Identifier: Apache-2.0
"""Ansible's tools find an action by the module of its name; the code is in action_plugins."""

DOCUMENTATION = """
module: failoverd_plan
short_description: Decide on the steps of the role failoverd
description: Only the role uses this action; see failoverd-ansible(7).
"""
