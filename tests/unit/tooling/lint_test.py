"""The static checks reject errors in new files and ignore exempt files, in a tree that is not a Git repository."""

import os
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

TOP = Path(__file__).resolve().parents[3]
ERRORS = [
    ("new.hpp", "int  spaced();\n", "clang-format-violations"),
    ("tests/new.py", "import os\n", "F401"),
    ("script", "#!/bin/sh\nls $1\n", "SC2086"),
    ("program", '#!/usr/bin/python3\ncount: int = "one"\n', "[assignment]"),
    ("new.py", "def untyped(x):\n    return x\n", "[no-untyped-def]"),
    ("new.cpp", "int* pointer = 0;\n", "modernize-use-nullptr"),
    ("null.cpp", "int load() {\n    int* none = nullptr;\n    return *none;\n}\n", "clang-analyzer-core.NullDereference"),
    ("unused.hpp", "typedef int Number;\n", "modernize-use-using"),
    ("wrong.cpp", 'int count = "one";\n', "clang-diagnostic-error"),
]


class Lint(unittest.TestCase):
    def setUp(self):
        self.scratch = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.tree = self.scratch / "first"
        self.write("tools/lint/exempt.txt", "old.hpp\nold.py\n")
        self.write("old.hpp", "typedef   int Old;\n")
        self.write("old.py", 'import os\ncount: int = "one"\n')
        self.write("CMakeLists.txt", "cmake_minimum_required(VERSION 3.25)\nproject(p CXX)\nadd_library(p a.cpp)\n"
                                     "include_directories(${PROJECT_SOURCE_DIR})\n")
        self.write("a.cpp", '#include "old.hpp"\n\nOld value = 0;\n')
        for name in (".clang-format", ".clang-tidy", ".flake8", ".mypy.ini", "CMakePresets.json"):
            shutil.copy(TOP / name, self.tree)

    def write(self, name, text):
        (self.tree / name).parent.mkdir(parents=True, exist_ok=True)
        (self.tree / name).write_text(text)

    def lint(self, status):
        done = subprocess.run([sys.executable, "-B", TOP / "tools/lint/lint.py", "--fail-fast"], cwd=self.tree, text=True,
                              env={**os.environ, "XDG_CACHE_HOME": str(self.scratch)}, capture_output=True)
        self.assertEqual(done.returncode, status, done.stdout + done.stderr)
        return done.stdout + done.stderr

    def test_each_kind_of_error_fails(self):
        for name, text, finding in ERRORS:
            self.write(name, text)
            self.assertIn(finding, self.lint(1))
            (self.tree / name).unlink()

    def test_imports_of_exempt_files_and_untyped_tests_pass(self):
        self.write("new.py", "import old\n\nprint(old.count)\n")
        self.write("tests/new.py", "def untyped(x):\n    return x\n")
        self.lint(0)

    def test_the_cache_depends_on_content_and_not_on_the_path(self):
        self.assertIn("1 to check, 0 cached", self.lint(0))
        self.tree = shutil.copytree(self.tree, self.scratch / "second", ignore=shutil.ignore_patterns("build"))
        self.assertIn("0 to check, 1 cached", self.lint(0))
        self.write("old.hpp", "typedef int* Old;\n")
        for _ in range(2):
            self.assertIn("modernize-use-nullptr", self.lint(1))


if __name__ == "__main__":
    if not all(map(shutil.which, ["clang-format", "clang-tidy", "flake8", "mypy", "shellcheck"])):
        print("the linters are not installed: ./run setup")
        sys.exit(77)
    unittest.main()
