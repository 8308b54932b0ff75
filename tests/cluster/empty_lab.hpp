// In a lab that came up with --empty an admin sits at the first node, and reaches the others by
// ssh.
#pragma once

#include "lab/scenario/script.hpp"

#include <string>

namespace twinsite::lab {

/// An installer's work: the disks were empty. The shell line IMAGE prints what goes on each.
void install_guests(Script& script, const std::string& image = "cat /lab/state/guest/counter.bin");
/// On the admin's node. What it prints becomes part of the report.
void type(Script& script, const std::string& command);
/// `twinsite ARGUMENTS --yes` fails, and says WORDS.
void must_be_refused(Script& script, const std::string& arguments, const std::string& words);

} // namespace twinsite::lab
