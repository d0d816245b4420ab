# SPDX-License-Identifier: Apache-2.0
"""An administrator at the page of the console, with the mouse. The stories here are the same in
Cockpit and in the local console, on Linux and on Windows.

They need a cluster of alpha, beta and w1 whose role `web` is up on alpha, and the page of beta.
Each story but the power cut leaves the cluster like that.
"""

import json

WEB, ALPHA, BETA = "[data-role=web]", "[data-member=alpha]", "[data-member=beta]"
CLUSTER = "header"
DIALOG = "dialog[open]"
MARKUP = '<img src=x onerror=alert(1)>"&'


class Administrator:
    def __init__(self, page):
        self.page = page

    def offered(self, subject):
        """The names of the actions that can be chosen for the subject."""
        return [name for name, reason in self.actions(subject).items() if reason is None]

    def actions(self, subject):
        """Maps each action in the menu of the subject, or among the header's buttons, to the reason
        why it is disabled, or to None."""
        page, button = self.page, f"{subject} [data-menu]"
        has_menu = page.text(button) is not None
        if has_menu:
            page.click(button)
        pairs = page.value(
            f"[...{page.find(subject)}.querySelectorAll('[data-action]')]"
            ".map(one => [one.dataset.action, one.ariaDisabled && one.lastChild.innerText])"
        )
        if has_menu:
            page.press("Escape", 27)
        return dict(pairs)

    def choose(self, subject, action):
        if subject != CLUSTER:
            self.page.click(f"{subject} [data-menu]")
        self.page.click(f"{subject} [data-action={action}]")

    def wait_step(self, step):
        """Waits until the dialog has an answer, which has to be this one. Returns its output."""
        page = self.page
        current = f"{page.find(DIALOG)}?.dataset.state"
        # Step and output are read together, because a change of the cluster repeats the dry run.
        page.until(
            f"window.seen = ['asking', 'refused', 'done', 'failed'].includes({current}) && "
            f"[{current}, {page.find('#output')}?.innerText || '']"
        )
        found, output = page.value("window.seen")
        assert found == step, output
        return output

    def select(self, field, value):
        self.page.value(f"""(field => {{
            field.value = {json.dumps(value)};
            field.dispatchEvent(new Event("change"));
            }})({self.page.find(f"#field-{field}")})""")

    def close(self):
        self.page.click("#close")
        self.page.until(f"!{self.page.find(DIALOG)}")

    def confirm(self):
        """Returns the question and the output of the command, and closes the dialog."""
        page = self.page
        while True:  # a click is lost if the page has just had to ask its question again
            question = self.wait_step("asking")
            page.click("#confirm")
            if page.text("#confirm") is None:
                break
        output = self.wait_step("done")
        self.close()
        return question, output

    def act(self, subject, action):
        self.choose(subject, action)
        return self.confirm()

    def ask(self, subject, action, step="done"):
        """Returns what a query or a refused action shows."""
        self.choose(subject, action)
        output = self.wait_step(step)
        assert self.page.value(f"{self.page.find('#confirm')}?.disabled") is not False
        self.close()
        return output

    def sees(self, subject, text):
        self.page.until_shown(subject, text)

    def sees_all_well(self, owner):
        self.sees(WEB, f"Up on {owner}")
        self.sees(f"[data-member={owner}] .chips", "web")
        self.sees("#verdict", "Healthy")

    def move(self, target):
        self.choose(WEB, "move")
        self.select("target", target)
        question, phases = self.confirm()
        assert target in question and f"up on {target}" in phases
        self.sees_all_well(target)


def operate_a_role(admin):
    admin.sees_all_well("alpha")
    assert admin.offered(WEB) == ["move", "restart", "maintenance", "stop"]
    admin.move("beta")
    admin.sees(".outage[data-tone=info]", "planned")
    admin.move("alpha")

    question, _ = admin.act(WEB, "stop")
    assert "alpha" in question
    admin.sees("#ownerless", "web")
    admin.sees(WEB, "Stopped")
    assert admin.offered(WEB) == ["start"]
    assert admin.page.text("#sentences [data-tone=bad]") is None
    admin.act(WEB, "start")
    admin.sees_all_well("alpha")

    question, _ = admin.act(WEB, "restart")
    assert "alpha" in question
    admin.sees_all_well("alpha")
    assert admin.page.text(".outage[data-tone=bad]") is None
    assert "vote granted" not in admin.page.text("#changes")


def plan_work(admin):
    page = admin.page
    for subject, shown in ((WEB, "in maintenance"), (CLUSTER, "Planned work")):
        admin.choose(subject, "maintenance")
        admin.wait_step("asking")
        page.type("#field-reason", MARKUP)
        page.press("Enter", 13)
        admin.confirm()
        admin.sees(subject, shown)
        assert "maintenance" not in admin.offered(subject)
        if subject == CLUSTER:
            admin.sees("#sentences", MARKUP)
            assert page.text("img") is None
        admin.act(subject, "end-maintenance")
        admin.sees_all_well("alpha")

    question, _ = admin.act(ALPHA, "drain")
    assert "web" in question and "beta" in question
    admin.sees(ALPHA, "Paused")
    admin.sees("#verdict", "Planned work")
    assert "move" not in admin.offered(WEB)
    assert "web" in admin.ask(BETA, "drain", "refused")
    admin.sees(WEB, "Up on beta")
    admin.choose(ALPHA, "resume")
    admin.select("roles", "return")
    admin.confirm()
    admin.sees_all_well("alpha")


def ask_questions(admin):
    assert "beta" in admin.ask(ALPHA, "what-if")
    admin.choose(CLUSTER, "what-if")
    assert "w1" in admin.wait_step("done")
    for name in ("alpha", "w1"):
        admin.page.click(f"{DIALOG} input[name={name}]")
    assert "quorum" in admin.wait_step("done")
    admin.close()
    report = admin.ask(CLUSTER, "check")
    assert all(name in report for name in ("alpha", "beta", "w1"))


def clear_a_failure(admin, fail_on_alpha, cause="failed"):
    """`fail_on_alpha` makes the role fail there once, and the time line has to give this cause."""
    fail_on_alpha()
    admin.sees(WEB, "Up on beta")
    admin.sees(".outage[data-tone=bad]", cause)
    question, _ = admin.act(WEB, "clear")
    assert "alpha" in question
    admin.sees_all_well("beta")
    assert "clear" not in admin.offered(WEB)
    admin.move("alpha")


def describe_a_role(admin, service, address):
    admin.choose(CLUSTER, "add-role")
    admin.page.type("#field-service", service)
    admin.page.type("#field-address", address)


def give_up_adding_a_role(admin, service, address):
    """Where WinRM fails, each dry run waits for `config accept` on the same TCP port, which the
    next one needs."""
    describe_a_role(admin, service, address)
    for _ in range(2):
        admin.select("reach", "winrm")
        admin.sees("#output", "Waiting for the other members")
    admin.close()


def add_a_role(admin, service, address, reach=None):
    """Leaves the dialog open at its question."""
    describe_a_role(admin, service, address)
    if reach:
        admin.select("reach", reach)
    else:
        admin.page.click("#preview")
    assert address in admin.wait_step("asking")


def watch_a_power_cut(admin, power_off_alpha):
    page = admin.page
    power_off_alpha()
    admin.sees(ALPHA, "Unreachable")
    admin.sees(WEB, "Up on beta")
    admin.sees("#verdict", "One more failure would be an outage")
    admin.sees(".outage[data-tone=bad]", "alpha fell silent")
    page.click(".outage[data-tone=bad] .expander")
    admin.sees(".why", "web was down for")
    admin.sees(".why", "acquired at epoch")
    assert admin.offered(ALPHA) == [] and "move" not in admin.offered(WEB)


def lose_the_connection(admin, cut):
    cut()
    admin.sees("body[data-state=lost] #loss", "is not known here")
    admin.sees("#verdict", "Unknown")
    page = admin.page
    assert "grayscale" in page.value(f"getComputedStyle({page.find('main[inert]')}).filter")
    assert page.text("[data-action], [data-menu]") is None
