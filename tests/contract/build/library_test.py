"""library_test.py BUILD: the library and the agents as other projects and distributions build them."""

import json
import os
import re
import shlex
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

TOP = Path(__file__).resolve().parents[3]
BUILD = Path(sys.argv.pop(1))


class Library(unittest.TestCase):
    def setUp(self):
        self.scratch = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.prefix = self.scratch / "prefix"

    def call(self, *words, **variables):
        done = subprocess.run(words, cwd=self.scratch, env=os.environ | variables, text=True, timeout=250,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        self.assertEqual(done.returncode, 0, done.stdout)
        return done.stdout

    def install(self):
        self.call("cmake", "--install", BUILD, "--component", "development", "--prefix", self.prefix)

    def test_the_example_builds_with_cmake_and_passes_ocf_tester(self):
        self.install()
        example = shutil.copytree(self.prefix / "share/doc/libtwinsite-dev/examples/agent", self.scratch / "agent")
        self.assertLess(len((example / "marker.cpp").read_text().splitlines()), 100)
        self.call("cmake", "-S", example, "-B", "build", "-G", "Ninja", f"-DCMAKE_PREFIX_PATH={self.prefix}")
        self.call("cmake", "--build", "build")
        self.assertIn("passed all tests", self.call(
            TOP / "tests/support/in-root", "--bind", f"{self.scratch}/build/marker=/usr/lib/ocf/resource.d/example/marker",
            "ocf-tester", "-n", "trial", "-o", "path=/tmp/active", "/usr/lib/ocf/resource.d/example/marker"))

    def test_all_headers_compile_and_all_objects_link_with_pkg_config(self):
        self.install()
        program, = re.findall(r"```cpp\n(.*?)```", (TOP / "docs/dev/library.md").read_text(), re.DOTALL)
        headers = [file.relative_to(TOP / "include") for file in (TOP / "include").rglob("*.hpp")]
        headers += [file.relative_to(TOP) for file in (TOP / "ocf").glob("*.hpp")]
        (self.scratch / "main.cpp").write_text("".join(f"#include <{header}>\n" for header in sorted(headers)) + program)
        archive = next(self.prefix.rglob("libtwinsite.a"))
        flags = self.call("pkg-config", "--cflags", "--libs", "twinsite", PKG_CONFIG_PATH=str(archive.parent / "pkgconfig"))
        self.call("c++", "-std=c++20", "main.cpp", "-Wl,--whole-archive", archive, "-Wl,--no-whole-archive",
                  *shlex.split(flags), "-Wl,--no-gc-sections")
        self.assertIn("4 nodes", self.call("./a.out", TOP / "examples/two-sites.json"))

    def test_one_option_leaves_only_the_library_and_the_agents(self):
        self.call("cmake", "-S", TOP, "-B", "build", "-G", "Ninja", "-DTWINSITE_AGENTS_ONLY=ON",
                  "-DCMAKE_EXPORT_COMPILE_COMMANDS=ON", "-DCMAKE_DISABLE_FIND_PACKAGE_GTest=ON",
                  "-DCMAKE_DISABLE_FIND_PACKAGE_CLI11=ON")
        commands = json.loads((self.scratch / "build/compile_commands.json").read_text())
        directories = {Path(each["file"]).relative_to(TOP).parts[0] for each in commands if each["file"].startswith(str(TOP))}
        self.assertEqual(directories, {"agents", "cmake", "fencing", "lib", "ocf"})
        self.assertFalse([each["file"] for each in commands if "-Werror" in each["command"].split()])
        self.assertNotRegex((self.scratch / "build/CMakeCache.txt").read_text(), "slirp|microhttpd|PYTHON3")


if __name__ == "__main__":
    unittest.main()
