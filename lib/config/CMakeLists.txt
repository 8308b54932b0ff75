twinsite_library(config SOURCES edit.cpp exports.cpp field_reader.cpp json.cpp members.cpp object_reader.cpp references.cpp rules.cpp schema.cpp
                                forms.cpp stated_keys.cpp topology_file.cpp writer.cpp
                 LINK twinsite_base twinsite_site PRIVATE nlohmann_json::nlohmann_json)
