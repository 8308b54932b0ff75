"""Which versions of CMake and the compiler cmake/TwinsiteToolchain.cmake accepts."""

import os
import subprocess
import tempfile
import unittest
from pathlib import Path

TOP = Path(__file__).resolve().parents[3]
OPTION = "TWINSITE_DEBIAN_TOOLCHAIN"


class Toolchain(unittest.TestCase):
    def refusal(self, cmake, compiler, *options, **variables):
        """The error message, or None."""
        name, version = compiler.split()
        script = Path(self.enterContext(tempfile.TemporaryDirectory())) / "check.cmake"
        script.write_text(f"cmake_minimum_required(VERSION 3.25)\nset(CMAKE_VERSION {cmake})\n"
                          f"set(CMAKE_CXX_COMPILER_ID {name})\nset(CMAKE_CXX_COMPILER_VERSION {version})\n"
                          f'include("{TOP}/cmake/TwinsiteToolchain.cmake")\n')
        environment = {key: value for key, value in os.environ.items() if key != OPTION} | variables
        done = subprocess.run(["cmake", *options, "-P", script], env=environment, capture_output=True, text=True, timeout=60)
        return " ".join(done.stderr.split()) if done.returncode else None

    def test_the_required_versions_are_accepted(self):
        self.assertIsNone(self.refusal("4.4.0", "GNU 16.1.0"))
        self.assertIsNone(self.refusal("4.4.0", "Clang 19.1.7"))  # the fuzzers

    def test_debians_versions_are_refused_with_a_remedy(self):
        self.assertRegex(self.refusal("3.31.6", "GNU 16.1.0"), f"CMake 4.4 or later is required.*3.31.6.*{OPTION}=ON")
        self.assertRegex(self.refusal("4.4.0", "GNU 14.2.0"), f"GCC 16 or later is required.*14.2.0.*{OPTION}=ON")

    def test_debians_versions_are_accepted_on_request(self):
        self.assertIsNone(self.refusal("3.25.1", "GNU 12.2.0", f"-D{OPTION}=ON"))
        self.assertIsNone(self.refusal("3.25.1", "GNU 12.2.0", f"-D{OPTION}=OFF", **{OPTION: "ON"}))  # cached by a refusal

    def test_older_versions_are_always_refused(self):
        self.assertIn("GCC 12 or later is required", self.refusal("4.4.0", "GNU 11.4.0", f"-D{OPTION}=ON"))
        self.assertNotIn(OPTION, self.refusal("4.4.0", "GNU 11.4.0"))


if __name__ == "__main__":
    unittest.main()
