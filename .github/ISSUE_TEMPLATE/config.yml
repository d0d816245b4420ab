# SPDX-License-Identifier: Apache-2.0
# Vulnerabilities are reported as SECURITY.md describes. GitHub lists that file beside these forms by
# itself; an entry in contact_links would need the absolute URL of the repository.
blank_issues_enabled: true
