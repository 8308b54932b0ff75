// Small files: parameters, XML, state markers, sysfs and configfs attributes.
#pragma once

#include <twinsite/base/handle.hpp>
#include <twinsite/base/result.hpp>

#include <cstddef>
#include <filesystem>
#include <string>
#include <string_view>

namespace twinsite {

inline constexpr std::size_t default_file_limit = 1024UL * 1024UL;

/// The whole of a regular file (or a sysfs/configfs attribute).
/// Errors: those of errno; conflict when it is larger than LIMIT bytes or no regular file.
Result<std::string> read_file(const std::filesystem::path& path,
                              std::size_t limit = default_file_limit);

/// What somebody names on a command line: a file, a pipe as the shell makes it of <(...), or "-"
/// for standard input. It waits for who writes there.
Result<std::string> read_input(const std::filesystem::path& path,
                               std::size_t limit = default_file_limit);

/// Write an existing attribute file (sysfs, configfs, procfs) with one write(2), as they demand.
Status write_attribute(const std::filesystem::path& path, std::string_view value);

/// Make FOLDER and its missing parents, 0755 whatever the umask is. Error permission when others
/// may write there: what is kept in it could be theirs.
Status make_state_folder(const std::filesystem::path& folder);

/// Replace PATH as a whole: a reader sees the old file or the new one, also after a power cut. A
/// writer who is killed leaves PATH.new at most, which the next one takes and remove_file()
/// removes.
Status replace_file(const std::filesystem::path& path, std::string_view content,
                    unsigned mode = 0644);

/// Replace the content of a file that exists, as replace_file() does: what PATH leads to through
/// symbolic links, which stay, with the owner and mode that it has.
Status rewrite_file(const std::filesystem::path& path, std::string_view content);

/// Remove what replace_file() wrote. What is not there is no error.
void remove_file(const std::filesystem::path& path);

/// Write a note for whoever looks while we hang: not worth a sync, mode 0600, through no link.
Status write_note(const std::filesystem::path& path, std::string_view text);

/// The whole of a file that belongs to root (or to who runs this) and that nobody else may read
/// (else kind permission). The text appears in no error message.
Result<std::string> read_private_file(const std::filesystem::path& path);

/// A secret: the first line of such a file, without a byte order mark.
Result<std::string> read_secret_file(const std::filesystem::path& path);

/// An flock(2) held until the descriptor is closed; the file is created when it is missing.
/// Errors: conflict when somebody else holds it; the caller polls with its own deadline. permission
/// for a file that others may open: each of them could keep the lock.
Result<FileDescriptor> try_lock_file(const std::filesystem::path& path);

} // namespace twinsite
