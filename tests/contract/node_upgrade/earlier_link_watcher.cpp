// Leaves a link watcher that runs another program file than the test, as a package upgrade does.
// usage: earlier_link_watcher DIRECTORY with-record|without-record
#include "agents/mirror/link_watcher.hpp"

#include <unistd.h>

int main(int argc, char** argv) {
    using namespace twinsite;
    if (argc != 3) {
        return 2;
    }
    const std::filesystem::path directory = argv[1];
    SystemClock clock;
    if (std::string_view(argv[2]) == "without-record") {
        const process::LockedBackground holder(directory / "red.watcher", clock);
        return holder.begin([] { ::sleep(120); }) ? 0 : 1;
    }
    mirror::BackgroundLinkWatcher watcher({"red", {.state = directory, .run = directory}}, clock);
    return watcher.keep_watching() ? 0 : 1;
}
