#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Each check for new code passes a sound file and fails a faulty one, in a tree of its own."""

import json
import pathlib
import shutil
import subprocess
import sys
import tempfile
import unittest

import check
import exempt

STATUS = "// @ts-check\n/** @param {Status} status */\nfunction count(status) {\n  return %s;\n}\n"


class Tree(unittest.TestCase):
    def setUp(self):
        self.root = pathlib.Path(tempfile.mkdtemp()).resolve()
        self.addCleanup(shutil.rmtree, self.root)
        for name in (".clang-tidy", ".mypy.ini", exempt.DIGESTS):
            self.write(name, (check.ROOT / name).read_text())
        self.write(exempt.LIST, "")

    def write(self, name, text):
        (self.root / name).parent.mkdir(parents=True, exist_ok=True)
        (self.root / name).write_text(text)


class Checks(Tree):
    def findings(self, tool, name, text):
        self.write(name, text)
        source = self.root / "config/a.c"
        command = {"directory": str(self.root), "file": str(source), "command": f"cc -c {source}"}
        self.write("build/compile_commands.json", json.dumps([command]))
        self.assertIn(pathlib.Path(name), check.new_files(self.root))
        self.assertIn(tool, check.checks_of(self.root, pathlib.Path(name)))
        return check.CHECKS[tool](self.root, self.root / "build", [pathlib.Path(name)])

    def test_clang_tidy(self):
        text = "#include <stdlib.h>\nvoid f(void)\n{\n\tvoid *p = malloc(1);\n\tfree(p);%s\n}\n"
        self.assertEqual(self.findings("clang-tidy", "config/a.c", text % ""), "")
        self.assertIn("unix.Malloc", self.findings("clang-tidy", "config/a.c", text % "free(p);"))

    def test_clang_tidy_reads_a_new_header_and_not_an_included_one(self):
        found = self.findings("clang-tidy", "tests/b.h", "#define TWICE(x) x * 2\n")
        self.assertIn("bugprone-macro-parentheses", found)
        self.assertEqual(self.findings("clang-tidy", "config/a.c", '#include "tests/b.h"\n'), "")

    def test_eslint(self):
        self.assertEqual(self.findings("eslint", "tests/a.js", "document.title = '';\n"), "")
        self.assertIn("no-undef", self.findings("eslint", "tests/a.js", "documen.title = '';\n"))

    def test_mypy(self):
        text = "#!/usr/bin/env python3\ndef twice(number%s) -> int:\n    return 2 * number\n"
        self.assertEqual(self.findings("mypy", "scripts/a", text % ": int"), "")
        self.assertIn("no-untyped-def", self.findings("mypy", "scripts/a", text % ""))

    def test_tsc_knows_the_status_and_leaves_old_scripts_alone(self):
        self.write("page/old.js", "function old(untyped) {\n  return untyped.a;\n}\n")
        self.assertEqual(self.findings("tsc", "page/a.js", STATUS % "old(status.roles)"), "")
        self.assertIn("'rules'", self.findings("tsc", "page/a.js", STATUS % "status.rules"))

    def test_tsc_demands_its_mark(self):
        self.assertIn("@ts-check", self.findings("tsc", "page/a.js", "document.title = '';\n"))


class Exemptions(Tree):
    def violations(self, text):
        self.write(exempt.LIST, text)
        return "\n".join(exempt.violations(self.root))

    def commit(self):
        identity = ["-c", "user.name=test", "-c", "user.email=test@example.org"]
        for words in (["init"], ["add", "."], [*identity, "commit", "--no-gpg-sign", "-m", "a"]):
            subprocess.run(["git", *words], cwd=self.root, check=True, capture_output=True)

    def test_only_a_listed_file_is_left_out(self):
        self.write("proto/member.c", "")
        self.write("proto/new.c", "")
        self.assertEqual(self.violations("proto/member.c\n"), "")
        self.assertEqual(check.new_files(self.root), [pathlib.Path("proto/new.c")])

    def test_a_new_file_is_refused(self):
        self.write("proto/new.c", "")
        self.assertIn("not a file of release", self.violations("proto/new.c\n"))

    def test_a_new_digest_is_refused(self):
        self.write("proto/new.c", "")
        self.write(exempt.DIGESTS, exempt.digest("proto/new.c"))
        self.assertIn("has changed", self.violations("proto/new.c\n"))

    def test_a_deleted_file_is_refused(self):
        self.assertIn("does not exist", self.violations("proto/member.c\n"))

    def test_a_copy_is_refused(self):
        self.write("a.c", "")
        self.write("b.c", "")
        self.assertIn("only file", self.violations("a.c proto/member.c\nb.c proto/member.c\n"))
        self.write("proto/member.c", "")
        self.assertIn("only file", self.violations("a.c proto/member.c\n"))

    def test_an_entry_follows_its_file_and_cannot_return(self):
        self.write("proto/member.c", "int member;\n")
        self.write(exempt.LIST, "proto/member.c\nproto/page.c\n")
        self.commit()
        (self.root / "proto/member.c").rename(self.root / "moved.c")
        self.commit()
        exempt.update(self.root)
        self.assertEqual(exempt.entries(self.root), [("moved.c", "proto/member.c")])
        self.commit()
        self.assertEqual(list(exempt.violations(self.root)), [])
        self.write("proto/page.c", "")
        self.assertIn("cannot return", self.violations("proto/page.c\n"))


if __name__ == "__main__":
    if not all(shutil.which(tool, path=check.PATH) for tool in ("mypy", "eslint", "tsc")):
        print("skipped: a linter is not installed; scripts/test gets it with micromamba")
        sys.exit(77)
    unittest.main()
