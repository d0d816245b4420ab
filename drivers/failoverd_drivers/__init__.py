# SPDX-License-Identifier: Apache-2.0
"""The code of the drivers. Each part is named after the program that imports it."""
