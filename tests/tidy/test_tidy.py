#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""The rules have teeth: each planted violation is reported, at its line; a clean tree is clean."""

import json
import os
import pathlib
import subprocess
import sys
import tempfile
import unittest

sys.dont_write_bytecode = True
HERE = pathlib.Path(__file__).resolve().parent
sys.path[:0] = [str(HERE), str(HERE.parent / "mutants")]
import cycles  # noqa: E402
import faults  # noqa: E402
import keys  # noqa: E402
import links  # noqa: E402
import mutant  # noqa: E402
import parts  # noqa: E402
import recipes  # noqa: E402
import rows  # noqa: E402
import symbols  # noqa: E402
import tidy  # noqa: E402
import windows  # noqa: E402
import writers  # noqa: E402

HEAD = (
    "/* SPDX-License-Identifier: Apache-2.0 */\n"
    "/*\n * What this file owns and what it refuses to know.\n */\n"
)

# name: path, text, the one violation expected
PLANTED = {
    "no SPDX line": ("proto/a.c", "int a;\n", "proto/a.c:1: opening"),
    "no paragraph": ("proto/a.c", HEAD.split("\n")[0] + "\nint a;\n", "proto/a.c:2: opening"),
    "an empty paragraph": (
        "proto/a.c",
        HEAD.split("\n")[0] + "\n/*\n * a\n */\n",
        "proto/a.c:2: opening",
    ),
    "a script without SPDX": ("scripts/a", "#!/bin/sh\ntrue\n", "scripts/a:1: opening"),
    "a long line": ("daemon/a.c", HEAD + "/* " + "x" * 96 + " */\n", "daemon/a.c:5: lengths"),
    "a long line of tabs": ("daemon/a.c", HEAD + "\t" * 12 + "int a;\n", "daemon/a.c:5: lengths"),
    "a long file": ("daemon/a.c", HEAD + "int a;\n" * 797, "daemon/a.c:801: lengths"),
    "a long header": (
        "daemon/a.h",
        HEAD + "#pragma once\n" + "int a(void);\n" * 396,
        "daemon/a.h:401: lengths",
    ),
    "a long Python file": ("a.py", f"# {tidy.SPDX}\n" * 801, "a.py:801: lengths"),
    "a long test": (
        "tests/simulated/world/a.c",
        HEAD + "int a;\n" * 797,
        "tests/simulated/world/a.c:801: lengths",
    ),
    "blanks at a line end": ("proto/a.c", HEAD + "int a; \n", "proto/a.c:5: whitespace"),
    "no newline at the end": ("proto/a.c", HEAD + "int a;", "proto/a.c:5: whitespace"),
    "a long function": (
        "daemon/a.c",
        HEAD + "int a(void)\n{\n" + "\ta();\n" * 61 + "}\n",
        "daemon/a.c:6: functions",
    ),
    "a clock in proto": ("proto/a.c", HEAD + "#include <time.h>\n", "proto/a.c:5: includes"),
    "output in proto": ("proto/a.c", HEAD + "#include <stdio.h>\n", "proto/a.c:5: includes"),
    "sodium beyond seal.c": ("proto/a.c", HEAD + "#include <sodium.h>\n", "proto/a.c:5: includes"),
    "proto including config": (
        "proto/a.c",
        HEAD + '#include "config/a.h"\n',
        "proto/a.c:5: includes",
    ),
    "a path from nowhere": ("proto/a.c", HEAD + '#include "a.h"\n', "proto/a.c:5: includes"),
    "config including uv": ("config/a.c", HEAD + "#include <uv.h>\n", "config/a.c:5: includes"),
    "config including daemon": (
        "config/a.c",
        HEAD + '#include "daemon/a.h"\n',
        "config/a.c:5: includes",
    ),
    "daemon including a command": (
        "daemon/a.c",
        HEAD + '#include "tools/a.h"\n',
        "daemon/a.c:5: includes",
    ),
    "daemon including tests": (
        "daemon/a.c",
        HEAD + '#include "tests/a.h"\n',
        "daemon/a.c:5: includes",
    ),
    "one system's header outside": (
        "daemon/a.c",
        HEAD + '#include "daemon/platform/linux/a.h"\n',
        "daemon/a.c:5: includes",
    ),
    "own header second": (
        "daemon/a.c",
        HEAD + '#include <errno.h>\n#include "daemon/a.h"\n',
        "daemon/a.c:1: includes",
    ),
    "includes out of order": (
        "daemon/c.c",
        HEAD + '#include "daemon/b.h"\n#include "daemon/a.h"\n',
        "daemon/c.c:6: order",
    ),
    "a comment about a file that is gone": (
        "daemon/a.c",
        HEAD + "/* Not a.c, see b.c. */\n",
        "daemon/a.c:5: stale_names: b.c",
    ),
    "a condition": ("daemon/a.c", HEAD + "#ifdef __linux__\n#endif\n", "daemon/a.c:5: preproc"),
    "a macro with arguments": ("daemon/a.c", HEAD + "#define A(b) b\n", "daemon/a.c:5: preproc"),
    "a header twice": ("daemon/a.h", HEAD + "int a(void);\n", "daemon/a.h:1: preproc"),
    "a banned call": ("daemon/a.c", HEAD + "\tstrcpy(a, b);\n", "daemon/a.c:5: words: strcpy"),
    "a shell": ("daemon/a.c", HEAD + "\tint a = system (b);\n", "daemon/a.c:5: words: system"),
    "a typedef": ("daemon/a.c", HEAD + "typedef struct a b;\n", "daemon/a.c:5: words: typedef"),
    "a descriptor in the contract": (
        "daemon/platform/a.h",
        HEAD + "#pragma once\nint a(int fd);\n",
        "daemon/platform/a.h:6: foreign: fd",
    ),
    "a path of Linux in the contract": (
        "daemon/platform/a.h",
        HEAD + "#pragma once\n/* /proc */\n",
        "daemon/platform/a.h:6: foreign: /proc",
    ),
    "a signal outside": ("daemon/a.c", HEAD + "\tb(SIGTERM);\n", "daemon/a.c:5: foreign: SIGTERM"),
    "a user's number outside": ("daemon/a.c", HEAD + "static uid_t a;\n", "daemon/a.c:5: foreign"),
    "a watched descriptor": (
        "daemon/a.c",
        HEAD + "\tuv_poll_init(a, b, c);\n",
        "daemon/a.c:5: foreign: uv_poll_init",
    ),
    "a header of Unix": ("daemon/a.c", HEAD + "#include <unistd.h>\n", "daemon/a.c:5: foreign"),
    "a default": ("proto/a.c", HEAD + "\tdefault:\n", "proto/a.c:5: words: default"),
}

CLEAN = {
    "proto/a.h": HEAD + "#pragma once\nint a(void);\n",
    "proto/a.c": HEAD + '#include "proto/a.h"\n\n#include <string.h>\n\n'
    "/* system(1) and strcpy() are only named here */\n"
    'const char *a = "popen(\\"x\\")";\n'
    "int a(void)\n{\n" + "\tb();\n" * 60 + "}\n",
    "proto/wire/auth.c": HEAD + "#include <sodium.h>\n",
    "daemon/b.c": HEAD + "\tops->system(b), ops.popen(c), subsystem(d);\n" + "int a;\n" * 395,
    "daemon/c.c": HEAD + '#include <sys/stat.h>\n\n/* as SIGTERM */\n\tops->kill("SIGHUP");\n',
    "daemon/platform/linux/c.c": HEAD + "#include <unistd.h>\n#ifdef IFA_F_NODAD\n#endif\n",
    "tests/simulated/world/d.c": HEAD + "int a;\n" * 496,
    "scripts/e": "#!/bin/sh\n# SPDX-License-Identifier: Apache-2.0\ntrue\n",
    "build-x/f.c": "int a;   \n",
    "subprojects/g/h.c": "int a;   \n",
}


def plant(files):
    root = tempfile.TemporaryDirectory(prefix="tidy-")
    for path, text in files.items():
        file = pathlib.Path(root.name, path)
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_text(text, encoding="utf-8")
    return root


class Sources(unittest.TestCase):
    def test_each_planted_violation_is_the_only_one_reported(self):
        for name, (path, text, expected) in PLANTED.items():
            with self.subTest(name), plant({path: text}) as root:
                found = list(tidy.violations(pathlib.Path(root)))
                self.assertEqual(len(found), 1, found)
                self.assertTrue(found[0].startswith(expected), found[0])

    def test_a_clean_tree_has_no_violation(self):
        with plant(CLEAN) as root:
            self.assertEqual(list(tidy.violations(pathlib.Path(root))), [])

    def test_every_rule_has_a_planted_violation(self):
        planted = " ".join(expected for _, _, expected in PLANTED.values())
        for rule in tidy.RULES:
            self.assertIn(f": {rule.__name__[:7]}", planted)


# name: files of daemon/, what is reported (None: nothing)
def ring(folder, count):
    return [(f"{folder}/f{i}.c", f"{folder}/f{(i + 1) % count}.c") for i in range(count)]


# name: which file uses which, the one violation expected (None: none)
USES = {
    "layers": ([("daemon/a/a.c", "daemon/b/b.c"), ("daemon/b/b.c", "proto/c.c")], None),
    "two folders": (
        [("config/a/a.c", "config/b/b.c"), ("config/b/c.c", "config/a/d.c")],
        "config: cycle of 2 folders: config/a/ config/b/",
    ),
    "three folders": (
        [
            ("proto/a/a.c", "proto/b/a.c"),
            ("proto/b/b.c", "proto/c/a.c"),
            ("proto/c/b.c", "proto/a/b.c"),
        ],
        "proto: cycle of 3 folders",
    ),
    "a sub-folder": (
        [("daemon/a/a.c", "daemon/a/b/b.c"), ("daemon/a/b/c.c", "daemon/a/d.c")],
        "daemon: cycle of 2 folders: daemon/a/ daemon/a/b/",
    ),
    "the platform": (
        [
            ("daemon/platform/a.c", "daemon/platform/linux/b.c"),
            ("daemon/platform/linux/b.c", "daemon/platform/a.c"),
        ],
        None,
    ),
    "two files of one system": (ring("daemon/platform/linux", 2), "daemon: cycle of 2 files"),
    "two files of the daemon": (ring("daemon/a", 2), "daemon: cycle of 2 files"),
    "eight files of the core": (ring("proto/a", 8), None),
    "nine files of the core": (ring("proto/a", 9), "proto: cycle of 9 files"),
    "eight files of the configuration": (ring("config", 8), None),
    "nine files of the configuration": (ring("config", 9), "config: cycle of 9 files"),
    "policy uses the lease": ([("proto/policy/a.c", "proto/lease/b.c")], None),
    **{
        f"the lease uses {name}": (
            [("proto/lease/a.c", f"proto/{name}/b.c")],
            f"proto: proto/lease/a.c must not use proto/{name}/b.c",
        )
        for name in ("policy", "explain", "record")
    },
}


class Cycles(unittest.TestCase):
    def assert_reports(self, found, expected):
        found = list(found)
        self.assertEqual(len(found), expected is not None, found)
        self.assertTrue(expected is None or found[0].startswith(expected), found)

    def test_each_rule_about_symbols(self):
        for name, (uses, expected) in USES.items():
            with self.subTest(name):
                self.assert_reports(
                    cycles.symbol_violations({use: ["f"] for use in uses}), expected
                )

    def test_a_call_through_a_table_is_seen_in_the_objects(self):
        files = {
            "daemon/a.c": "void b(void);\nvoid (*const table[])(void) = {b};\n",
            "daemon/b.c": "extern void (*const table[])(void);\nvoid b(void) { table[0](); }\n",
        }
        with plant(files) as name:
            root = pathlib.Path(name).resolve()
            (root / "compile_commands.json").write_text(
                json.dumps(
                    [{"directory": name, "file": path, "output": path + ".o"} for path in files]
                )
            )
            self.assert_reports(cycles.violations(root, root), f"{root}: no objects")
            for path in files:
                subprocess.run(
                    [*os.environ.get("CC", "cc").split(), "-c", path, "-o", path + ".o"],
                    cwd=root,
                    check=True,
                )
            self.assert_reports(cycles.violations(root, root), "daemon: cycle of 2 files")

    def test_the_folders_show_what_the_daemon_contains(self):
        main, command, shared = cycles.DAEMON_MAIN, "tools/a.c", "daemon/io/b.c"
        for uses, expected in (
            ([(main, shared), (command, shared)], None),
            ([(main, command)], f"daemon: {main} must not use {command}"),
            ([(command, shared)], f"daemon: only commands use {shared}"),
        ):
            with self.subTest(uses):
                self.assert_reports(cycles.program_violations(dict.fromkeys(uses, "f")), expected)

    def test_only_the_wiring_includes_the_root(self):
        for path, expected in (
            ("daemon/worker/events.c", None),
            ("daemon/worker/a.c", "daemon/worker/a.c: includes"),
            ("daemon/b/a.h", "daemon/b/a.h: includes"),
        ):
            with self.subTest(path), plant({path: f'#include "{cycles.ROOT_HEADER}"\n'}) as root:
                self.assert_reports(cycles.root_violations(pathlib.Path(root)), expected)


# name: a file of a tree whose list is in order otherwise, what is reported (None: nothing)
ENTRIES = "".join(f"### {n}. a\nNote: why\n" for n in range(1, faults.FAULTS + 1))
THIRD = "### 3. a\nNote: why\n"
TITLED = {
    "a story": ("tests/simulated/scenario/a.txt", "# Fault 3: x\n", None),
    "a story that is named": (
        faults.LIST,
        ENTRIES.replace(THIRD, "### 3. a\n- `scenario/ok`\n"),
        None,
    ),
    "a story that is not there": (
        faults.LIST,
        ENTRIES.replace(THIRD, "### 3. a\n- `scenario/b`\n"),
        "fault 3: scenario/b is named",
    ),
    "a fault nobody shows": (faults.LIST, ENTRIES.replace(THIRD, "### 3. a\n"), "fault 3: no test"),
    "a fault that is missing": (faults.LIST, ENTRIES.replace("### 4. a", "4 a"), "the list has to"),
    "a number beyond the list": (
        "tests/simulated/scenario/a.txt",
        "# Faults 3 and 99: x\n",
        "scenario/a: there is no fault 99",
    ),
    "one in Python": (
        "tests/real/netns/test_a.py",
        'def test_b(c, d):\n    """Fault 99: x."""\n',
        "real/netns/test_a.py::test_b: there",
    ),
    "one in C": (
        "tests/daemon/test_a.c",
        "/* Fault 99: x\n * y. */\nSTART_TEST(b)\n",
        "daemon/test_a.c::b: there",
    ),
}


class Faults(unittest.TestCase):
    def test_a_list_that_is_not_true_is_reported(self):
        for name, (path, text, expected) in TITLED.items():
            tree = {
                faults.LIST: ENTRIES,
                "tests/simulated/scenario/ok.txt": "# Fault 3: y\n",
                path: text,
            }
            with self.subTest(name), plant(tree) as root:
                found = list(faults.violations(pathlib.Path(root)))
                if expected is None:
                    self.assertEqual(found, [])
                else:
                    self.assertEqual(len(found), 1, found)
                    self.assertTrue(found[0].startswith(expected), found[0])

    def test_an_attack_without_a_test_is_reported(self):
        for cell, count in {"`a.py::b`": 0, "`a.py::c`": 1, "`c.py::b`": 1, "": 1}.items():
            table = f"| who | test |\n| --- | --- |\n| a | {cell} |\n| b | the same |\n"
            tree = {faults.LIST: table + ENTRIES, "tests/a.py": "\ndef b():\n"}
            with self.subTest(cell), plant(tree) as root:
                self.assertEqual(len(list(faults.violations(pathlib.Path(root)))), count)


class Writers(unittest.TestCase):
    def test_a_write_from_another_file_is_reported(self):
        rules = [("proto/a.h", "a", "end", "proto/core.c")]
        for file, body, is_reported in (
            ("core", "a->end = 1;", False),
            ("b", "a->note = 1;", False),
            ("b", "a->end = 1;", True),
            ("b", "int *end = &a->end; ++*end;", True),
        ):
            tree = {
                "proto/a.h": "struct a {\n\tint end;\n\tint note;\n};\n",
                f"proto/{file}.c": f'#include "proto/a.h"\nvoid f(struct a *a) {{ {body} }}\n',
            }
            with self.subTest(f"{file}: {body}"), plant(tree) as root:
                found = list(writers.errors(pathlib.Path(root), ["cc"], rules))
                self.assertEqual(bool(found), is_reported, found)


# name: what is different in a row of the mutants, what is reported (None: nothing)
MUTANTS = {
    "a rule that is there": ({}, None),
    "a rule that moved": ({"old": "c < d"}, "m: proto/a.c has its text 0 times"),
    "a text that stands twice": ({"old": "if"}, "m: proto/a.c has its text 2 times"),
    "invalid Python": ({"file": "drivers/a", "new": ""}, "m: drivers/a gets a syntax error"),
    "a file that was renamed": ({"file": "proto/b.c"}, "m: proto/b.c does not exist"),
    "a test that was renamed": ({"killers": ("proto/a", "proto/b")}, "m: there is no test proto/b"),
    "a story that was renamed": ({"killers": ("scenario/b",)}, "m: there is no test scenario/b"),
    "a function that was renamed": (
        {"killers": ("daemon/test_a.py::test_b",)},
        "m: there is no test daemon/test_a.py::test_b",
    ),
}


class Windows(unittest.TestCase):
    def test_text_about_windows_without_a_mark_is_reported(self):
        mark, note = "(not verified).\n", "*Not verified*:\nthe rest.\n"
        for name, text, count in (
            ("a.5", "On Windows it waits.\n", 1),
            ("a.5", f"On Windows it waits\n{mark}", 0),
            ("a.5", f"On Windows it waits.\n\nIt ends\n{mark}", 1),
            ("a.5", f"On Windows it waits\n{mark}IIS does not.\n", 1),
            ("a.5", "It is as in a Windows cluster.\n", 0),
            ("a.5", "\n### With Windows nodes\nIt waits.\n", 1),
            ("failoverd-guide-a.7", f"It waits.\n\n### B\nIt ends.\n{note}", 0),
            ("failoverd-guide-a.7", f"{note}\n### B\nIt ends.\n", 1),
            ("failoverd-guide-a.7", "*Not verified*:\nthe path.\n", 1),
        ):
            with self.subTest(text):
                self.assertEqual(len(list(windows.unmarked(name, "## A\n" + text))), count)


class Links(unittest.TestCase):
    TREE = {
        "man/README.md": "[failoverd(8)](failoverd.8.md)\n",
        "man/meson.build": "'failoverd.8.md'\n",
        "man/failoverd.8.md": "# failoverd(8)\n## SEE ALSO\n### `a b`\n### A b\n```\n# c\n```\n",
    }

    def violations(self, files):
        with plant(self.TREE | files) as root:
            return list(links.violations(pathlib.Path(root)))

    def test_working_links_and_code_are_accepted(self):
        text = "# A\n[a](#a) [b](man/) [`c`](man/failoverd.8.md#a-b-1) [d](https://example.org)\n"
        code = "`[a](b)`\n```\nfailoverd(8)\n```\n"
        self.assertEqual(self.violations({"a.md": text + code}), [])

    def test_a_dead_or_missing_link_is_reported_at_its_line(self):
        for text, expected in {
            "[a\nb](b.md)": "there is no file b.md",
            "![a](b.png)": "there is no file b.png",
            "[`a`](#b)": "there is no heading #b",
            "[a](man/failoverd.8.md#c)": "there is no heading man/failoverd.8.md#c",
            "[a](man#b)": "there is no heading man#b",
            '[a](b.md "c")': "write this link as [text](address)",
            "[a]: b.md": "write this link as [text](address)",
            '<img src="b.png">': "write this link as [text](address)",
            "[failoverd(8)](a.md)": "failoverd(8) links to a.md",
            "See failoverd.ini(5).": "failoverd.ini(5) is not a link",
            "SEE ALSO in [failoverd(8)](man/failoverd.8.md)": "SEE ALSO is not a link",
        }.items():
            with self.subTest(text):
                found = self.violations({"a.md": f"```\n```\n{text}\n"})
                self.assertEqual(found, [f"a.md:3: {expected}"])

    def test_a_manual_that_is_not_listed_is_reported(self):
        self.assertEqual(
            self.violations({"man/a.7.md": ""}),
            ["man/README.md does not list a.7.md", "man/meson.build does not list a.7.md"],
        )


class Mutants(unittest.TestCase):
    def test_a_row_that_refers_to_nothing_is_reported(self):
        tree = {
            "drivers/a": "c = a < b\n",
            "proto/a.c": "if (a < b)\n\tif (b)\n",
            "tests/proto/test_a.c": "",
            "tests/simulated/scenario/a.txt": "",
            "tests/daemon/test_a.py": "def test_a(b):\n",
        }
        row = mutant.Mutant(
            "m",
            "proto/a.c",
            "a < b",
            "a",
            "",
            ("sim:memory", "proto/a", "scenario/a", "daemon/test_a.py::test_a"),
        )
        for name, (change, expected) in MUTANTS.items():
            with self.subTest(name), plant(tree) as root:
                found = list(rows.violations(pathlib.Path(root), [row._replace(**change)]))
                if expected is None:
                    self.assertEqual(found, [])
                else:
                    self.assertEqual(len(found), 1, found)
                    self.assertTrue(found[0].startswith(expected), found[0])


class Parts(unittest.TestCase):
    def test_a_test_that_no_part_runs_is_reported(self):
        files = (
            "a/test_run.c",
            "a/test_built.c",
            "b/test_run.py",
            "b/below/test_left.py",
            "b/subject/test_run.py",
            "simulated/scenario/left.txt",
        )
        settings = {"tests/pytest.ini": "[pytest]\nnorecursedirs = below\n"}
        with plant({f"tests/{name}": "\n" for name in files} | settings) as place:
            root = pathlib.Path(place).resolve()
            targets = [
                {
                    "filename": [f"{root}/{name}"],
                    "target_sources": [{"sources": [f"{root}/tests/a/test_{name}.c"]}],
                }
                for name in ("run", "built")
            ]
            tests = [
                {"name": "run", "suite": ["p:unit", "p:pure"], "cmd": [f"{root}/run"]},
                {"name": "left", "suite": ["p:other"], "cmd": ["true"]},
            ]
            found = list(parts.violations(root, {"unit", "tests/b"}, tests, targets))
        self.assertEqual(
            [line.split(":")[0] for line in found],
            [
                "no part runs the test left of p",
                "tests/a/test_built.c",
                "tests/b/below/test_left.py",
                "tests/simulated/scenario/left.txt",
            ],
        )

    def test_a_long_test_outside_the_set_long_is_reported(self):
        mark = "long"  # the check would find the whole decorator in this file
        tests = [{"name": name, "suite": [f"p:{name}", f"p:{mark}"]} for name in "ab"]
        with plant({f"tests/{name}/test_c.py": f"@pytest.mark.{mark}\n" for name in "ab"}) as root:
            found = list(parts.stranded(pathlib.Path(root), {"a", "tests/a"}, tests))
        self.assertEqual([line.split(":")[0] for line in found], ["b", "tests/b/test_c.py"])


# text of a C file, whether the library must be pure, what is reported (None: nothing)
LIBRARIES = {
    "a function": ("int a(int b) { return b; }", True, None),
    "a table": (
        'static const char *const t[] = {"x"};\nconst char *a(int b) { return t[b]; }',
        True,
        None,
    ),
    "strings": ('#include <string.h>\nint a(const char *b) { return strcmp(b, "x"); }', True, None),
    "a clock": ("#include <time.h>\nlong a(void) { return (long)time(0); }", True, "time"),
    "memory": ("#include <stdlib.h>\nvoid *a(void) { return malloc(9); }", True, "malloc"),
    "output": ('#include <stdio.h>\nvoid a(int b) { printf("%d\\n", b); }', True, "printf"),
    "memory where it may be": (
        "#include <stdlib.h>\nvoid *a(void) { return malloc(9); }",
        False,
        None,
    ),
    "a zeroed variable": ("static int c;\nint a(void) { return ++c; }", False, ".bss"),
    "a set variable": ("static int c = 1;\nint a(void) { return ++c; }", False, ".data"),
    "a static in a function": ("int a(void) { static int c; return ++c; }", True, ".bss"),
    "a global": ("int c = 2;\nint a(void) { return c; }", False, ".data"),
}


class Libraries(unittest.TestCase):
    def test_what_a_library_uses_and_keeps_is_seen(self):
        compiler = os.environ.get("CC", "cc").split()
        for name, (text, pure, expected) in LIBRARIES.items():
            with self.subTest(name), plant({"a.c": text + "\n"}) as root:
                subprocess.run(
                    [*compiler, "-fPIC", "-O1", "-c", "a.c", "-o", "a.o"], cwd=root, check=True
                )
                subprocess.run(["ar", "rc", "liba.a", "a.o"], cwd=root, check=True)
                found = list(symbols.violations(f"{root}/liba.a", pure))
                if expected is None:
                    self.assertEqual(found, [])
                else:
                    self.assertEqual(len(found), 1, found)
                    self.assertIn(expected, found[0])
                    self.assertIn("a.o", found[0])


class Keys(unittest.TestCase):
    SCHEMA = "node,witness\t-\tport\tfacts\n"
    MARK = '@pytest.mark.keys(node="port")\n'
    TEST = "def test_a(make):\n    make(port=1)\n"

    def violations(self, text, path="tests/real/netns/test_a.py"):
        with plant({path: text}) as root:
            return list(keys.violations(self.SCHEMA, root))

    def test_a_marked_test_covers_a_key(self):
        self.assertEqual(self.violations(self.MARK + self.TEST), [])

    def test_nothing_else_does(self):
        for name, arguments in {
            "a mention": [self.TEST],
            "a comment": ["# " + self.MARK + self.TEST],
            "no test": [self.MARK + self.TEST.replace("test_a", "helper")],
            "a skipped test": ["@pytest.mark.skip\n" + self.MARK + self.TEST],
            "a hidden test": [self.MARK + self.TEST + self.TEST],
            "an unverified claim": [self.MARK + self.TEST, "tests/config/test_a.py"],
            "another section": [self.MARK.replace("node", "cluster") + self.TEST],
        }.items():
            with self.subTest(name):
                self.assertIn("no test runs port", self.violations(*arguments)[-1])

    def test_a_claim_of_no_key_is_reported(self):
        self.assertIn(
            "which is no key",
            self.violations(self.MARK.replace("port", "port dock") + self.TEST)[0],
        )


class Recipes(unittest.TestCase):
    MANUAL = {"man/failoverd-cookbook.7.md": "## MAIL\n\n```ini\n[role mail]\n```\n## WORDS\n"}
    MARK = '@pytest.mark.recipes("failoverd-cookbook.7: MAIL")\n'
    TEST = "def test_a(make):\n    make()\n"

    def violations(self, text, files=MANUAL):
        with plant({**files, "tests/real/netns/test_a.py": text}) as root:
            return list(recipes.violations(root))

    def test_a_marked_test_covers_a_recipe(self):
        self.assertEqual(self.violations(self.MARK + self.TEST), [])

    def test_nothing_else_does(self):
        for before in ("", "# " + self.MARK, "@pytest.mark.skip\n" + self.MARK):
            self.assertIn("MAIL: no test holds state", self.violations(before + self.TEST)[0])

    def test_an_example_file_is_a_recipe(self):
        self.assertIn("a.ini: no test", self.violations("", {"examples/linux/a.ini": ""})[0])

    def test_a_claim_of_no_recipe_is_reported(self):
        self.assertIn("which is no recipe", self.violations(self.MARK + self.TEST, {})[0])


if __name__ == "__main__":
    unittest.main()
