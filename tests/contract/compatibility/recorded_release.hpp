#pragma once

#include "tests/support/rooted_test.hpp"
#include "tests/support/twinsite_run.hpp"

#include <twinsite/base/file.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/cluster/configuration.hpp>

namespace twinsite::testing {

/// Each test works on its own copy of the recorded files.
class RecordedRelease : public RootedTest {
protected:
    [[nodiscard]] virtual std::string version() const = 0;

    void SetUp() override {
        RootedTest::SetUp();
        copy_from_source("tests/contract/compatibility/" + version());
    }
    void copy_from_source(const std::string& path) const {
        std::filesystem::copy(TWINSITE_SOURCE_DIR "/" + path, scratch.path());
    }
    [[nodiscard]] std::string stored(const std::string& name) const {
        return read_file(scratch.path() / name).value();
    }
    /// Runs SCRIPT in the directory of the files. It must succeed.
    std::string succeeds(const std::string& script) {
        const auto done =
            script_in_root("set -e; cd /files; export CIB_file=cib.xml\n" + script, scratch.path());
        EXPECT_EQ(done.exit_code, 0) << done.out << done.err;
        return done.out;
    }
    site::Xml stored_cib(const std::string& name) {
        return cluster::parse_xml(succeeds("zcat " + name + ".xml.gz")).value();
    }
};

class SeveralReleases : public RecordedRelease, public ::testing::WithParamInterface<std::string> {
protected:
    [[nodiscard]] std::string version() const override { return GetParam(); }
};

inline std::string release_name(const ::testing::TestParamInfo<std::string>& release) {
    return join(split(release.param, "."), "_");
}

} // namespace twinsite::testing
