# SPDX-License-Identifier: Apache-2.0
# Switching off other nodes.
fence_sources = files(
  'agent.c',
  'commands.c',
  'levels.c',
  'metadata.c',
  'agent_stdin.c',
  'redact.c',
)
