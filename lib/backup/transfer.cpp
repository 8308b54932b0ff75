#include <twinsite/backup/transfer.hpp>
#include <twinsite/base/text.hpp>

#include <algorithm>
#include <filesystem>
#include <future>
#include <mutex>
#include <unordered_set>

namespace twinsite::backup {

namespace {

/// Enough to overlap reading, hashing, writing and syncing.
constexpr std::size_t transfer_workers = 4;
/// Fewer are done before further sessions would be open.
constexpr std::size_t fewest_parallel_blocks = 16;
constexpr std::size_t digest_digits = 64;

class BlockTransfer {
public:
    BlockTransfer(const Transfer& transfer, Store& store)
        : transfer_(transfer)
        , store_(store)
        , result_{image_of(transfer.source, transfer.name, transfer.bytes)}
        , direct_(transfer.same_host && has_bulk_requests(*transfer.source.session))
        , digests_(static_cast<std::size_t>(result_.image.blocks()) * digest_digits, '0') {}

    Result<Transferred> run() {
        TRY(transfer_.rewrite ? Status() : store_.for_each_block([&](const std::string& digest) {
            stored_.insert(std::hash<std::string>()(digest));
            return Status();
        }));
        TRY(choose_blocks());
        TRY(report());
        if (pending_.size() < fewest_parallel_blocks || !transfer_.open_source) {
            TRY(copy_pending(*transfer_.source.session, store_.session()));
        } else {
            TRY(copy_in_parallel());
        }
        TRY(direct_ ? sync_directories() : Status());
        if (has_zeros_ && claim(zero_block_digest(), block_size)) {
            TRY(store_.write_block(zero_block_digest(), std::string(block_size, '\0')));
        }
        result_.image.digest =
            [all = std::make_shared<std::string>(std::move(digests_))](std::int64_t block) {
                return all->substr(static_cast<std::size_t>(block) * digest_digits, digest_digits);
            };
        return result_;
    }

private:
    /// "" if the block has to be read.
    [[nodiscard]] Result<std::string> known_digest(std::int64_t block) const {
        const std::int64_t bytes = result_.image.bytes_in(block);
        const BlockState state = transfer_.states.empty()
                                     ? BlockState::changed
                                     : transfer_.states.at(static_cast<std::size_t>(block));
        if (state == BlockState::unallocated && bytes == block_size) {
            return zero_block_digest();
        }
        if (state == BlockState::changed || transfer_.base.bytes_in(block) != bytes) {
            return "";
        }
        const std::string digest = TRY(transfer_.base.digest(block));
        return stored_.contains(std::hash<std::string>()(digest)) ? digest : "";
    }

    Status choose_blocks() {
        for (std::int64_t block = 0; block < result_.image.blocks(); ++block) {
            if (const std::string digest = TRY(known_digest(block)); !digest.empty()) {
                TRY(record(block, digest));
            } else {
                pending_.push_back(block);
                total_bytes_ += result_.image.bytes_in(block);
            }
        }
        return {};
    }

    Status record(std::int64_t block, const std::string& digest) {
        if (digest.size() != digest_digits) {
            return fail(ErrorKind::protocol, "invalid digest " + printable(digest));
        }
        has_zeros_ |= digest == zero_block_digest();
        digests_.replace(static_cast<std::size_t>(block) * digest_digits, digest_digits, digest);
        return {};
    }

    [[nodiscard]] Status report() const {
        return transfer_.progress ? transfer_.progress(result_.read_bytes, total_bytes_) : Status();
    }

    /// Whether the block is new, and the caller is the one to store it.
    bool claim(const std::string& digest, std::int64_t bytes) {
        const std::scoped_lock lock(mutex_);
        const bool is_new = stored_.insert(std::hash<std::string>()(digest)).second;
        result_.new_bytes += is_new ? bytes : 0;
        return is_new;
    }

    Result<std::string> copy_block(Session& source, Store& store, std::int64_t block) {
        const Device device{&source, transfer_.source.path, transfer_.source.offset};
        const Image image = image_of(device, transfer_.name, transfer_.bytes);
        const std::int64_t size = image.bytes_in(block);
        if (direct_) {
            const auto reply = TRY(source.ask(
                {"copy", device.path, std::to_string(device.offset + block * block_size),
                 std::to_string(size), store.directory(), transfer_.rewrite ? "all" : "missing"}));
            std::string digest = join(reply, "");
            if (digest != zero_block_digest()) {
                claim(digest, size);
            }
            return digest;
        }
        // Without a base the store may well have the block, and the network is the bottleneck.
        const bool digest_first = transfer_.states.empty() || transfer_.base.bytes == 0;
        std::string bytes = TRY(digest_first ? "" : image.read(block));
        std::string digest = TRY(digest_first ? image.digest(block) : digest_of(bytes));
        if (claim(digest, size)) {
            if (digest_first) {
                bytes = TRY(image.checked(block, digest));
            }
            TRY(store.write_block(digest, std::move(bytes)));
        }
        return digest;
    }

    Status copy_pending(Session& source, Session& destination) {
        Store store(destination, store_.directory());
        std::unique_lock lock(mutex_);
        while (status_ && next_ < pending_.size()) {
            const std::int64_t block = pending_[next_++];
            lock.unlock();
            const std::string digest = TRY(copy_block(source, store, block));
            lock.lock();
            TRY(record(block, digest));
            result_.read_bytes += result_.image.bytes_in(block);
            TRY(report());
        }
        return {};
    }

    /// Once for each directory: after every block, it would cost two more journal commits.
    Status sync_directories() {
        std::set<std::string> directories;
        for (const std::int64_t block : pending_) {
            const auto digest =
                digests_.substr(static_cast<std::size_t>(block) * digest_digits, digest_digits);
            if (digest != zero_block_digest()) {
                const std::filesystem::path file = block_file(store_.directory(), digest);
                directories.insert(file.parent_path().string());
                directories.insert(file.parent_path().parent_path().string());
            }
        }
        for (const std::string& directory : directories) {
            TRY(transfer_.source.session->ask({"sync", directory}));
        }
        return {};
    }

    Status copy_in_new_sessions() {
        Session source = TRY(transfer_.open_source());
        if (direct_) {
            return copy_pending(source, source);
        }
        Session destination = TRY(transfer_.open_store());
        return copy_pending(source, destination);
    }

    Status copy_in_parallel() {
        std::vector<std::future<void>> workers(transfer_workers);
        for (auto& worker : workers) {
            worker = std::async(std::launch::async, [this] {
                const Status done = copy_in_new_sessions();
                const std::scoped_lock lock(mutex_);
                status_ = status_ ? done : status_;
            });
        }
        for (auto& worker : workers) {
            worker.get();
        }
        return status_;
    }

    const Transfer& transfer_;
    Store& store_;
    Transferred result_;
    bool direct_;
    std::string digests_;
    /// Hashes, to save memory. Store::add() makes up for a collision.
    std::unordered_set<std::size_t> stored_;
    std::vector<std::int64_t> pending_;
    std::size_t next_ = 0;
    std::int64_t total_bytes_ = 0;
    bool has_zeros_ = false;
    Status status_;
    std::mutex mutex_;
};

} // namespace

Result<Transferred> transfer_blocks(const Transfer& transfer, Store& store) {
    return BlockTransfer(transfer, store).run().map_error([&](const Error& error) {
        return error.message.find(transfer.source.path) == std::string::npos
                   ? error
                   : error.in("the snapshot is lost or has overflowed");
    });
}

} // namespace twinsite::backup
