# The scripts that build and test the project.
file(GLOB scripts CONFIGURE_DEPENDS *_test.py)
foreach(script ${scripts})
  cmake_path(GET script STEM name)
  add_test(NAME unit.Tooling.${name} COMMAND python3 -B ${script})
  set_tests_properties(unit.Tooling.${name} PROPERTIES LABELS unit TIMEOUT 300 SKIP_RETURN_CODE 77)
endforeach()
