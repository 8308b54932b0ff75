# The manual pages, in build/PRESET/man. Some stand here whole. Of the others the first part is made of the metadata that
# the built agents print, and what stands here is the rest.
set(manual ${PROJECT_BINARY_DIR}/man)
set(TWINSITE_LIBEXEC ${CMAKE_INSTALL_FULL_LIBEXECDIR}/twinsite)
set(TWINSITE_DATA ${CMAKE_INSTALL_PREFIX}/${TWINSITE_DATA_DIR})
string(TIMESTAMP date "%Y-%m-%d" UTC) # SOURCE_DATE_EPOCH counts

set(pages drbd-handler.8 twinsite-firmware-state.8 twinsite-multipath.8)
if(NOT TWINSITE_AGENTS_ONLY)
  list(APPEND pages twinsite-arbiter.8 twinsite-lab.8 twinsite-libvirt-hook.8 twinsite-topology.5 twinsite-watchdog.8
       twinsite.8 twinsited.8)
endif()
foreach(page ${pages})
  configure_file(${page} ${manual}/${page} @ONLY)
endforeach()

# twinsite_manual(PAGE STYLESHEET PROGRAM with the arguments that make it print its metadata)
function(twinsite_manual page stylesheet)
  configure_file(${page} ${page} @ONLY)
  add_custom_command(
    OUTPUT ${manual}/${page}
    COMMAND ${ARGN} > ${page}.xml
    COMMAND ${XSLTPROC} --novalid --nonet --stringparam date ${date} --stringparam version ${PROJECT_VERSION} --output ${page}.made
            ${CMAKE_CURRENT_SOURCE_DIR}/${stylesheet} ${page}.xml
    COMMAND ${CMAKE_COMMAND} -E cat ${page}.made ${page} > ${manual}/${page}
    DEPENDS ${CMAKE_CURRENT_BINARY_DIR}/${page} ${stylesheet} roff.xsl ${ARGV2}
    VERBATIM)
  set(pages ${pages} ${page} PARENT_SCOPE)
endfunction()

find_program(XSLTPROC xsltproc)
if(XSLTPROC)
  if(NOT TWINSITE_AGENTS_ONLY)
    twinsite_manual(fence_arbiter.8 fence.xsl fence_arbiter_program --action=metadata)
  endif()
  twinsite_manual(fence_netpdu.8 fence.xsl fence_netpdu --action=metadata)
  twinsite_manual(ocf_twinsite_iscsi-initiator.7 ocf.xsl agent_iscsi_initiator meta-data)
  twinsite_manual(ocf_twinsite_iscsi-target.7 ocf.xsl agent_iscsi_target meta-data)
  twinsite_manual(ocf_twinsite_mirror.7 ocf.xsl agent_mirror meta-data)
  twinsite_manual(ocf_twinsite_nfs-mount.7 ocf.xsl agent_nfs_mount meta-data)
  twinsite_manual(ocf_twinsite_nfs-server.7 ocf.xsl agent_nfs_server meta-data)
  twinsite_manual(ocf_twinsite_vip.7 ocf.xsl agent_vip meta-data)
  twinsite_manual(ocf_twinsite_vm.7 ocf.xsl agent_vm meta-data)
else()
  message(STATUS "xsltproc is not there: no manual pages of the agents")
endif()
list(TRANSFORM pages PREPEND ${manual}/)
add_custom_target(manual ALL DEPENDS ${pages})
if(NOT TWINSITE_INSTALL_LAB)
  list(REMOVE_ITEM pages ${manual}/twinsite-lab.8)
endif()
foreach(page ${pages})
  cmake_path(GET page EXTENSION LAST_ONLY section)
  string(REPLACE . man section ${section})
  install(FILES ${page} DESTINATION ${CMAKE_INSTALL_MANDIR}/${section})
endforeach()
