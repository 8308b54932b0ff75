// site::Xml. It is defined below this library, because lib/domain reads and edits it too.
#pragma once

#include <twinsite/base/xml_value.hpp>
