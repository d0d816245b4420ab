# SPDX-License-Identifier: Apache-2.0
"""The distribution's Cockpit on the machine beta, and a browser that logs in to it. There are three
users: ada may use sudo, rita may read the status, and tom has no rights."""

import contextlib

from lab.chromium import browse

from .fresh import make_installed

PASSWORD = "only-in-this-lab"
USERS = f"""
useradd -m -s /bin/bash -G sudo ada
useradd -m -s /bin/bash -G failoverd-web rita
useradd -m -s /bin/bash tom
for user in ada rita tom; do echo $user:{PASSWORD}; done | chpasswd
systemctl start cockpit.socket
"""
COCKPIT = "http://127.0.0.1:9090{root}/failoverd"
FRAME = "document.querySelector('iframe[name$=\"/failoverd\"]')?.contentDocument"


def make_cockpit():
    """Returns the directory of a layer over the base."""
    return make_installed("systemd-cockpit", ("cockpit-ws", "cockpit-system", "sudo"))


@contextlib.contextmanager
def logged_in(cluster, directory, user, root=""):
    """`root` is the UrlRoot of Cockpit."""
    with browse(COCKPIT.format(root=root), directory, cluster.members["beta"].host) as page:
        page.size(1400, 1000)
        page.until_loaded("#login-user-input")
        page.type("#login-user-input", user)
        page.type("#login-password-input", PASSWORD)
        page.click("#login-button")
        page.document = FRAME
        page.until_loaded("#verdict")
        yield page


def turn_on_administrative_access(page):
    """Returns when Cockpit has loaded the page again, and the page offers its actions."""
    page.value(f"void (window.limited = {FRAME})")
    page.document = "document"
    page.click("#super-user-indicator button")
    page.type("#switch-to-admin-access-password", PASSWORD)
    page.press("Enter", 13)
    page.until_shown("#super-user-indicator", "Administrative access")
    page.until("!document.querySelector('#switch-to-admin-access-password')")
    page.document = FRAME
    page.until(f"{FRAME} !== window.limited && {page.find('[data-menu]')}")
