# The required compiler, CMake and language standard. See decision 0124 in docs/dev/decisions/build.md.

option(TWINSITE_DEBIAN_TOOLCHAIN "Accept the older GCC and CMake of Debian 12 and 13" OFF)
if("$ENV{TWINSITE_DEBIAN_TOOLCHAIN}") # also after a refusal, which has left OFF in the cache
  set_property(CACHE TWINSITE_DEBIAN_TOOLCHAIN PROPERTY VALUE ON)
endif()

function(twinsite_require tool found required in_debian)
  if(TWINSITE_DEBIAN_TOOLCHAIN)
    set(required ${in_debian})
  elseif(found VERSION_GREATER_EQUAL in_debian)
    set(hint " To build with Debian's own toolchain, set TWINSITE_DEBIAN_TOOLCHAIN=ON in the environment.")
  endif()
  if(found VERSION_LESS required)
    message(FATAL_ERROR "${tool} ${required} or later is required, but this is ${found}.${hint}")
  endif()
endfunction()

twinsite_require(CMake ${CMAKE_VERSION} 4.4 3.25)
if(CMAKE_CXX_COMPILER_ID STREQUAL GNU)
  twinsite_require(GCC ${CMAKE_CXX_COMPILER_VERSION} 16 12)
endif()

set(CMAKE_CXX_STANDARD 23)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_SCAN_FOR_MODULES OFF) # there are none, and ccache cannot cache a scanned source
