#include "cli/arguments.hpp"

#include <twinsite/process/command.hpp>

#include <filesystem>

namespace twinsite::cli {

Exit run_rehearse(const Options& options, std::vector<std::string> words) {
    namespace fs = std::filesystem;
    const fs::path installed = TWINSITE_REHEARSE;
    std::error_code none;
    const fs::path built =
        fs::read_symlink("/proc/self/exe", none).replace_filename(installed.filename());
    words.insert(words.begin(), built.is_absolute() && fs::exists(built, none) ? built : installed);
    Error error = process::hand_over_to(words.front(), words);
    if (error.kind == ErrorKind::not_found) {
        error = {ErrorKind::not_installed, "a rehearsal needs the package twinsite-lab: install it "
                                           "on a workstation, not on a node of the cluster"};
    }
    return report(options, error, Exit::usage);
}

} // namespace twinsite::cli
