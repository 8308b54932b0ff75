"""A unity build never combines files that could change each other's meaning."""

import os
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

TOP = Path(__file__).resolve().parents[3]
sys.path.insert(0, str(TOP / "cmake/unity"))

from unity_groups import group  # noqa: E402

HEADERS = {
    "long.hpp": "namespace n { int f(long); }",
    "int.hpp": "namespace n { int f(int); }",
    "enum.hpp": "namespace n { enum class E { x }; int f(E e); }",
    "converts.hpp": "namespace n { struct C { C(int); }; int f(C c); }",
    "inline.hpp": '#include "long.hpp"\nnamespace n { inline int h() { return f(1); } }',
}
CALLER = '#include "long.hpp"\nnamespace n { int g() { return f(1); } }'
SEPARATE = {
    "same constant": ("namespace { constexpr int limit{1}; }", "namespace { constexpr int a = 0, limit = 2; }"),
    "same type": ("namespace { struct V {}; }", "using V = int;"),
    "local overload": ("namespace n { namespace { std::map<A, B> f(int) { return {}; } } }", CALLER),
    "static overload": ('#include "long.hpp"\nnamespace n { static int f(int) { return 0; } }', CALLER),
    "overload in a header": ('#include "int.hpp"\n', CALLER),
    "converting constructor": ('#include "converts.hpp"\n', CALLER),
    "braced argument": ('#include "enum.hpp"\n', CALLER.replace("f(1)", "f({})")),
    "qualified call": ('#include "int.hpp"\n', CALLER.replace("f(1)", "n::f(1)")),
    "call in a header": ("namespace n { static int f(int); }", '#include "inline.hpp"\n'),
    "hidden C function": ("namespace n { static void close(int) {} }", "namespace n { void g() { close(1); } }"),
    "C function as an argument": ("namespace n { static void free(void*) {} }", "namespace n { void g() { h(p, free); } }"),
    "using-declaration": ("namespace n { using m::f; }", CALLER),
    "using-directive": ("using namespace m;", CALLER),
    "enumerator": ("enum { e, f };", CALLER),
    "shared library": ("#include <libvirt/libvirt.h>\n", CALLER),
    "macro": ("#define f(x) 0\n", CALLER),
    "operator": ("static bool operator<(A, A) { return true; }", CALLER),
    "specialization": ("template <> struct fmt::formatter<A> {};", CALLER),
}
TOGETHER = {
    "definition and call": ('#include "long.hpp"\nnamespace n { int f(long) { return 0; } }', CALLER),
    "same using-declaration": ("using std::chrono::seconds;", "using std::chrono::seconds; auto s = seconds(1);"),
    "overload for an unknown type": ('#include "enum.hpp"\n', CALLER),
    "member, text and comment": ("static int f();", 'int g() { return a.f(R"x(}" f())x", 1\'000); } // f()'),
}


class Unity(unittest.TestCase):
    def write(self, files):
        root = Path(self.enterContext(tempfile.TemporaryDirectory())).resolve()
        for name, text in files.items():
            (root / name).write_text(text)
        return root

    def test_grouping_in_either_order(self):
        for case, sources in (SEPARATE | TOGETHER).items():
            for one, other in (sources, sources[::-1]):
                with self.subTest(case):
                    root = self.write({**HEADERS, "a.cpp": one, "b.cpp": other})
                    sizes = [len(members) for members in group(root, [root / "a.cpp", root / "b.cpp"])]
                    self.assertEqual(sizes == [2], case in TOGETHER)

    def configure(self, first, second):
        project = ("cmake_minimum_required(VERSION 3.25)\nproject(p CXX)\ninclude_directories(.)\n"
                   f'add_library(p a.cpp b.cpp)\ninclude("{TOP}/cmake/TwinsiteUnity.cmake")\n')
        self.root = self.write({"CMakeLists.txt": project, "a.cpp": first, "b.cpp": second})
        subprocess.run(["cmake", "-G", "Ninja", "-B", "tree"], cwd=self.root, check=True, stdout=subprocess.DEVNULL)

    def build(self):
        done = subprocess.run([TOP / "tools/build", "tree"], cwd=self.root, stdout=subprocess.DEVNULL)
        return subprocess.getoutput(f"ar t {self.root}/tree/libp.a").split() if done.returncode == 0 else None

    def test_an_edited_file_leaves_its_group(self):
        self.configure("int a;", "int b;")
        self.assertEqual(self.build(), ["p.0.unity.cpp.o"])
        os.utime(self.root / "a.cpp")
        self.assertEqual(self.build(), ["a.cpp.o", "b.cpp.o"])

    def test_a_failing_group_is_compiled_separately(self):
        self.configure("#include <stdio.h>\n", "int b(int EOF) { return EOF; }")
        self.assertEqual(self.build(), ["a.cpp.o", "b.cpp.o"])

    def test_a_group_that_breaks_a_link_is_compiled_separately(self):
        self.configure("int a;", "int b;")
        (self.root / "main.cpp").write_text("extern int a; int b; int main() { return a; }")
        with open(self.root / "CMakeLists.txt", "a") as project:
            project.write("add_executable(main main.cpp)\ntarget_link_libraries(main p)\n")
        self.assertEqual(self.build(), ["a.cpp.o", "b.cpp.o"])

    def test_a_real_error_fails_the_build(self):
        self.configure("int a;", "int b = missing;")
        self.assertIsNone(self.build())


if __name__ == "__main__":
    unittest.main()
