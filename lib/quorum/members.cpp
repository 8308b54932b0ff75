#include <twinsite/base/handle.hpp>
#include <twinsite/quorum/members.hpp>

#include <corosync/quorum.h>
#include <corosync/votequorum.h>

#include <algorithm>
#include <optional>
#include <span>

namespace twinsite::quorum {

namespace {

struct Library {
    decltype(&::quorum_model_initialize) watch = nullptr;
    decltype(&::quorum_finalize) watch_end = nullptr;
    decltype(&::quorum_dispatch) watch_dispatch = nullptr;
    decltype(&::quorum_trackstart) watch_start = nullptr;
    decltype(&::quorum_context_get) watch_context = nullptr;
    decltype(&::votequorum_initialize) initialize = nullptr;
    decltype(&::votequorum_finalize) finalize = nullptr;
    decltype(&::votequorum_dispatch) dispatch = nullptr;
    decltype(&::votequorum_getinfo) getinfo = nullptr;
    decltype(&::votequorum_trackstart) trackstart = nullptr;
    decltype(&::votequorum_context_set) context_set = nullptr;
    decltype(&::votequorum_context_get) context_get = nullptr;
};

std::optional<Library> load() {
    Library all;
    const bool watches = OpenedLibrary({"libquorum.so.5"})
                             .find(all.watch, "quorum_model_initialize")
                             .find(all.watch_end, "quorum_finalize")
                             .find(all.watch_dispatch, "quorum_dispatch")
                             .find(all.watch_start, "quorum_trackstart")
                             .find(all.watch_context, "quorum_context_get")
                             .complete();
    const bool counts = OpenedLibrary({"libvotequorum.so.8"})
                            .find(all.initialize, "votequorum_initialize")
                            .find(all.finalize, "votequorum_finalize")
                            .find(all.dispatch, "votequorum_dispatch")
                            .find(all.getinfo, "votequorum_getinfo")
                            .find(all.trackstart, "votequorum_trackstart")
                            .find(all.context_set, "votequorum_context_set")
                            .find(all.context_get, "votequorum_context_get")
                            .complete();
    return watches && counts ? std::optional(all) : std::nullopt;
}

const std::optional<Library>& library() {
    static const std::optional<Library> it = load();
    return it;
}

constexpr unsigned other_ways_to_quorum =
    VOTEQUORUM_INFO_TWONODE | VOTEQUORUM_INFO_LAST_MAN_STANDING | VOTEQUORUM_INFO_AUTO_TIE_BREAKER |
    VOTEQUORUM_INFO_ALLOW_DOWNSCALE;

/// Who came from another membership than this node. Votequorum tells who is here when all members
/// have confirmed it, but not that: a node that left and came back while this one was slow to
/// notice would look as if it had stayed.
class Arrivals {
public:
    Arrivals() = default;
    Arrivals(const Arrivals&) = delete;
    Arrivals& operator=(const Arrivals&) = delete;
    Arrivals(Arrivals&&) = delete;
    Arrivals& operator=(Arrivals&&) = delete;
    ~Arrivals() {
        if (open_) {
            library()->watch_end(handle_);
        }
    }

    bool open() {
        quorum_model_v1_data_t model{};
        model.model = QUORUM_MODEL_V1;
        model.quorum_notify_fn = [](auto...) {};
        model.nodelist_notify_fn = &Arrivals::take;
        std::uint32_t type = 0;
        open_ =
            library()->watch(&handle_, QUORUM_MODEL_V1,
                             reinterpret_cast<quorum_model_data_t*>(&model), &type, this) == CS_OK;
        const bool tracks = open_ && library()->watch_start(handle_, CS_TRACK_CHANGES) == CS_OK;
        const bool told = tracks && look();
        joined_.clear(); // all that were here before
        return told;
    }

    bool look() {
        const cs_error_t code = library()->watch_dispatch(handle_, CS_DISPATCH_ALL);
        return code == CS_OK || code == CS_ERR_TRY_AGAIN;
    }

    /// Since the last call up to the membership numbered LAST, also in those that came to nothing.
    std::vector<std::uint32_t> until(std::uint64_t last) {
        std::vector<std::uint32_t> nodes;
        std::erase_if(joined_, [&](const Arrival& each) {
            if (each.ring <= last) {
                nodes.push_back(each.node);
            }
            return each.ring <= last;
        });
        std::sort(nodes.begin(), nodes.end());
        nodes.erase(std::unique(nodes.begin(), nodes.end()), nodes.end());
        return nodes;
    }

private:
    struct Arrival {
        std::uint64_t ring = 0;
        std::uint32_t node = 0;
    };

    static void take(quorum_handle_t handle, quorum_ring_id ring, std::uint32_t /*members*/,
                     const std::uint32_t* /*member*/, std::uint32_t count, const std::uint32_t* ids,
                     std::uint32_t /*left*/, const std::uint32_t* /*gone*/) {
        const void* self = nullptr;
        if (library()->watch_context(handle, &self) == CS_OK && self != nullptr) {
            auto& joined = static_cast<Arrivals*>(const_cast<void*>(self))->joined_;
            for (const std::uint32_t node : std::span(ids, count)) {
                joined.push_back({ring.seq, node});
            }
        }
    }

    quorum_handle_t handle_ = 0;
    bool open_ = false;
    std::vector<Arrival> joined_;
};

} // namespace

class Members::Connection {
public:
    Connection() = default;
    Connection(const Connection&) = delete;
    Connection& operator=(const Connection&) = delete;
    ~Connection() {
        if (open_) {
            library()->finalize(handle_);
        }
    }

    bool open() {
        votequorum_callbacks_t callbacks{};
        callbacks.votequorum_nodelist_notify_fn = &Connection::take;
        open_ = arrivals_.open() && library()->initialize(&handle_, &callbacks) == CS_OK;
        return open_ && library()->context_set(handle_, this) == CS_OK &&
               library()->trackstart(handle_, 0, CS_TRACK_CURRENT | CS_TRACK_CHANGES) == CS_OK;
    }

    Result<std::vector<Ring>> next() {
        const Error silent{ErrorKind::unreachable, "corosync's quorum service is not responding"};
        const cs_error_t code = library()->dispatch(handle_, CS_DISPATCH_ALL);
        if (code != CS_OK && code != CS_ERR_TRY_AGAIN) {
            return fail(silent);
        }
        if (lists_.empty()) {
            return fail(silent); // it tells of the present one at once
        }
        if (!arrivals_.look()) {
            return fail(silent);
        }
        std::vector<Ring> rings;
        for (const List& list : lists_) {
            auto ring = describe(list);
            if (!ring) {
                return fail(silent);
            }
            rings.push_back(*std::move(ring));
        }
        lists_.erase(lists_.begin(), lists_.end() - 1);
        return rings;
    }

private:
    struct List {
        std::uint64_t ring = 0;
        std::vector<std::uint32_t> ids;
    };

    static void take(votequorum_handle_t handle, std::uint64_t /*context*/,
                     votequorum_ring_id_t ring, std::uint32_t count, std::uint32_t* ids) {
        void* self = nullptr;
        if (library()->context_get(handle, &self) == CS_OK && self != nullptr) {
            static_cast<Connection*>(self)->lists_.push_back({ring.seq, {ids, ids + count}});
        }
    }

    std::optional<Ring> describe(const List& list) {
        Ring ring;
        ring.joined = arrivals_.until(list.ring);
        ring.agreed = true;
        unsigned members = 0;
        for (const std::uint32_t id : list.ids) {
            votequorum_info info{};
            if (library()->getinfo(handle_, id, &info) != CS_OK) {
                return std::nullopt;
            }
            ring.members.push_back({id, info.node_votes});
            members += info.node_votes;
            ring.expected = std::max(info.highest_expected, info.node_expected_votes);
            ring.witness = info.qdevice_votes;
            ring.witness_here = info.qdevice_votes > 0 && info.total_votes > members;
            ring.majority_rules = (info.flags & other_ways_to_quorum) == 0;
        }
        std::sort(ring.members.begin(), ring.members.end(),
                  [](const Voter& a, const Voter& b) { return a.node < b.node; });
        return ring;
    }

    votequorum_handle_t handle_ = 0;
    bool open_ = false;
    Arrivals arrivals_;
    std::vector<List> lists_; ///< new ones, and the last that was asked for
};

Members::Members(std::unique_ptr<Connection> connection)
    : connection_(std::move(connection)) {}
Members::Members(Members&&) noexcept = default;
Members& Members::operator=(Members&&) noexcept = default;
Members::~Members() = default;

Result<Members> Members::open() {
    if (!library()) {
        return fail(ErrorKind::not_installed,
                    "Corosync's libvotequorum or libquorum is not installed");
    }
    auto connection = std::make_unique<Connection>();
    if (!connection->open()) {
        return fail(ErrorKind::unreachable, "corosync's quorum service is not responding");
    }
    return Members(std::move(connection));
}

Result<std::vector<Ring>> Members::next() {
    return connection_->next();
}

} // namespace twinsite::quorum
