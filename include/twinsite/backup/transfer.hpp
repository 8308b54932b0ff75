// Copies the blocks of a snapshot into a store, several at a time.
#pragma once

#include <twinsite/backup/changes.hpp>
#include <twinsite/backup/store.hpp>

namespace twinsite::backup {

struct Transfer {
    Device source;
    std::string name;
    std::int64_t bytes = 0;
    std::vector<BlockState> states{}; ///< empty: read everything
    Image base{};                     ///< has the digests of the unchanged blocks
    bool rewrite = false;             ///< also store the blocks that the store has
    bool same_host = false;           ///< the source's session can write to the store
    /// Further sessions for a large transfer.
    std::function<Result<Session>()> open_source{};
    std::function<Result<Session>()> open_store{};
    /// Called by one thread at a time, and may use the first sessions. An error ends the transfer.
    std::function<Status(std::int64_t done_bytes, std::int64_t total_bytes)> progress{};
};

struct Transferred {
    Image image; ///< for Store::add(), which reads any block that the store still lacks
    std::int64_t read_bytes = 0;
    std::int64_t new_bytes = 0;
};

/// STORE must be open for writing.
Result<Transferred> transfer_blocks(const Transfer& transfer, Store& store);

} // namespace twinsite::backup
