# Unity builds (TWINSITE_UNITY). Include this after all targets are defined.
#
# CMake's UNITY_BUILD batches files regardless of their file-local names, which can break the build or silently select
# another overload. unity/unity_groups.py combines only files that cannot see each other's names.

# Appends a line for each target below DIRECTORY to MANIFEST, with the sources that have no flags of their own.
function(twinsite_unity_candidates directory manifest)
  get_directory_property(targets DIRECTORY ${directory} BUILDSYSTEM_TARGETS)
  foreach(target ${targets})
    get_property(sources TARGET ${target} PROPERTY SOURCES)
    list(FILTER sources INCLUDE REGEX "\\.cpp$")
    set(line ${target})
    foreach(source ${sources})
      cmake_path(ABSOLUTE_PATH source BASE_DIRECTORY ${directory} NORMALIZE)
      cmake_path(IS_PREFIX PROJECT_BINARY_DIR ${source} special)
      foreach(property COMPILE_DEFINITIONS COMPILE_OPTIONS COMPILE_FLAGS INCLUDE_DIRECTORIES GENERATED
                       SKIP_PRECOMPILE_HEADERS SKIP_UNITY_BUILD_INCLUSION)
        get_source_file_property(value ${source} DIRECTORY ${directory} ${property})
        if(value)
          set(special ON)
        endif()
      endforeach()
      if(NOT special AND EXISTS ${source})
        list(APPEND line ${source})
      endif()
    endforeach()
    file(APPEND ${manifest} "${line}\n")
  endforeach()
  get_directory_property(children DIRECTORY ${directory} SUBDIRECTORIES)
  foreach(child ${children})
    twinsite_unity_candidates(${child} ${manifest})
  endforeach()
endfunction()

# Compiles FILE in place of MEMBERS. A change to them or to their HEADERS has the groups computed again.
function(twinsite_unity_group target file members headers)
  get_target_property(directory ${target} SOURCE_DIR)
  get_target_property(sources ${target} SOURCES)
  foreach(source ${sources})
    cmake_path(ABSOLUTE_PATH source BASE_DIRECTORY ${directory} NORMALIZE OUTPUT_VARIABLE path)
    if(path IN_LIST members)
      list(REMOVE_ITEM sources ${source})
    endif()
  endforeach()
  set_property(TARGET ${target} PROPERTY SOURCES ${file} ${sources})
  # GCC takes the included sources for headers, in which an unnamed namespace would be a mistake.
  set_source_files_properties(${file} TARGET_DIRECTORY ${target}
                              PROPERTIES COMPILE_OPTIONS $<$<CXX_COMPILER_ID:GNU>:-Wno-subobject-linkage>)
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${members} ${headers})
endfunction()

find_program(PYTHON3 python3 REQUIRED)
set(unity ${PROJECT_BINARY_DIR}/unity)
file(WRITE ${unity}/targets "")
twinsite_unity_candidates(${PROJECT_SOURCE_DIR} ${unity}/targets)
execute_process(COMMAND ${PYTHON3} -B ${CMAKE_CURRENT_LIST_DIR}/unity/unity_groups.py ${PROJECT_SOURCE_DIR} ${unity}
                COMMAND_ERROR_IS_FATAL ANY)
include(${unity}/groups.cmake)
