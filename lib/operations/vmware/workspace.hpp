// The private directory in which `vm import` unpacks and converts a VM.
#pragma once

#include <twinsite/operations/environment.hpp>

namespace twinsite::operations {

class ImportWorkspace {
public:
    /// DISK_BYTES, the capacity of the VM's disks, determines the timeout of programs.
    ImportWorkspace(Environment& env, std::filesystem::path directory, std::int64_t disk_bytes = 0);

    [[nodiscard]] const std::filesystem::path& directory() const { return directory_; }
    /// For files that are not needed after the conversion.
    [[nodiscard]] std::filesystem::path staging() const { return directory_ / "staging"; }
    /// The names that "virt-v2v -o local" uses.
    [[nodiscard]] std::filesystem::path domain() const { return directory_ / "guest.xml"; }
    [[nodiscard]] std::filesystem::path image(std::size_t index) const;

    /// Whether it exists and belongs to this user.
    [[nodiscard]] bool is_ours() const;
    /// Error conflict: writing BYTES would leave the node too little space.
    [[nodiscard]] Status check_space(std::uintmax_t bytes) const;
    /// Replaces what an earlier run has left.
    [[nodiscard]] Status create() const;
    /// Warns if it fails.
    void remove() const;

    /// Returns the standard output. The program and its children are killed when this process
    /// ends or when space runs low. WATCH is called once a second, and at the end.
    [[nodiscard]] Result<std::string> run(
        const std::vector<std::string>& argv, const std::function<void()>& watch = [] {}) const;

private:
    Environment& env_;
    std::filesystem::path directory_;
    Milliseconds timeout_;
};

} // namespace twinsite::operations
