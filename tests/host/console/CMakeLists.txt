# The web console. "./run setup" installs Node.js, Playwright and Chromium.
add_test(NAME host.console.logic COMMAND ${CMAKE_COMMAND} -E env TWINSITE=$<TARGET_FILE:twinsite> node
                                         ${CMAKE_CURRENT_SOURCE_DIR}/logic.test.js)
add_test(NAME host.console.browser COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/with-cockpit $<TARGET_FILE:twinsite> node
                                           --test-reporter=spec ${CMAKE_CURRENT_SOURCE_DIR}/browser.test.js)
set_tests_properties(host.console.logic host.console.browser PROPERTIES LABELS host TIMEOUT 900 SKIP_RETURN_CODE 77)
