# SPDX-License-Identifier: Apache-2.0
name: Bug report
description: failoverd did something else than its manuals say.
body:
  - type: markdown
    attributes:
      value: >-
        This report is public. Report a vulnerability in private instead, as SECURITY.md in this
        repository describes.
  - type: textarea
    id: version
    attributes:
      label: Version
      description: >-
        The output of `failoverd version`, the operating system, and how failoverd was installed.
        Say if members differ.
    validations:
      required: true
  - type: textarea
    id: expected
    attributes:
      label: What you did, and what you expected
    validations:
      required: true
  - type: textarea
    id: happened
    attributes:
      label: What happened
      description: With the exact messages, and the time and its zone if it was an incident.
    validations:
      required: true
  - type: textarea
    id: bundle
    attributes:
      label: Bundle
      description: |
        If a cluster misbehaved, run this as root on one member within a few hours, before the recordings are overwritten:

        `failoverd bundle incident.tar -- ssh root@%m && gzip incident.tar`

        Drop `incident.tar.gz` here; GitHub does not accept `.tar`. Without ssh, leave out `--` and its command, and attach a bundle from each member. On Windows, put it into a `.zip`.

        A bundle has the status, facts, configuration, journal and recordings of the members. It has no secret keys, and private values are masked: see SECRETS in failoverd.ini(5). It does have names, addresses, paths and lines that your programs printed. Look through it first: anybody can download an attachment.
