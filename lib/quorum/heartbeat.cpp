#include <twinsite/base/handle.hpp>
#include <twinsite/quorum/heartbeat.hpp>

#include <corosync/cpg.h>
#include <sys/uio.h>
#include <unistd.h>

#include <algorithm>
#include <cstring>
#include <optional>

namespace twinsite::quorum {

namespace {

struct CpgLibrary {
    decltype(&::cpg_initialize) initialize = nullptr;
    decltype(&::cpg_finalize) finalize = nullptr;
    decltype(&::cpg_context_set) context_set = nullptr;
    decltype(&::cpg_context_get) context_get = nullptr;
    decltype(&::cpg_local_get) local_get = nullptr;
    decltype(&::cpg_join) join = nullptr;
    decltype(&::cpg_dispatch) dispatch = nullptr;
    decltype(&::cpg_mcast_joined) send = nullptr;
};

const std::optional<CpgLibrary>& cpg_library() {
    static const std::optional<CpgLibrary> library = [] {
        CpgLibrary all;
        const bool complete = OpenedLibrary({"libcpg.so.4"})
                                  .find(all.initialize, "cpg_initialize")
                                  .find(all.finalize, "cpg_finalize")
                                  .find(all.context_set, "cpg_context_set")
                                  .find(all.context_get, "cpg_context_get")
                                  .find(all.local_get, "cpg_local_get")
                                  .find(all.join, "cpg_join")
                                  .find(all.dispatch, "cpg_dispatch")
                                  .find(all.send, "cpg_mcast_joined")
                                  .complete();
        return complete ? std::optional(all) : std::nullopt;
    }();
    return library;
}

} // namespace

class Heartbeat::Group {
public:
    explicit Group(const CpgLibrary& library)
        : library_(library) {}
    Group(const Group&) = delete;
    Group& operator=(const Group&) = delete;
    Group(Group&&) = delete;
    Group& operator=(Group&&) = delete;
    ~Group() {
        if (open_) {
            library_.finalize(handle_);
        }
    }

    bool join() {
        constexpr std::string_view name = "twinsite-watchdog";
        cpg_name group{};
        group.length = name.size();
        std::ranges::copy(name, std::begin(group.value));
        cpg_callbacks_t callbacks{};
        callbacks.cpg_deliver_fn = &Group::take;
        open_ = library_.initialize(&handle_, &callbacks) == CS_OK;
        return open_ && library_.context_set(handle_, this) == CS_OK &&
               library_.local_get(handle_, &node_) == CS_OK &&
               library_.join(handle_, &group) == CS_OK;
    }

    /// False if the connection is lost. Corosync accepts nothing while a membership forms.
    bool exchange(TimePoint now) {
        const auto is_connected = [](cs_error_t code) {
            return code == CS_OK || code == CS_ERR_TRY_AGAIN;
        };
        const iovec message{&now, sizeof now};
        return is_connected(library_.dispatch(handle_, CS_DISPATCH_ALL)) &&
               is_connected(library_.send(handle_, CPG_TYPE_AGREED, &message, 1));
    }

    [[nodiscard]] TimePoint delivered() const { return delivered_; }

private:
    static void take(cpg_handle_t handle, const cpg_name* /*group*/, std::uint32_t node,
                     std::uint32_t pid, void* message, std::size_t size) {
        const auto& library = cpg_library();
        void* context = nullptr;
        if (!library || library->context_get(handle, &context) != CS_OK) {
            return;
        }
        auto* group = static_cast<Group*>(context);
        if (node == group->node_ && pid == static_cast<std::uint32_t>(::getpid()) &&
            size == sizeof(TimePoint)) {
            std::memcpy(static_cast<void*>(&group->delivered_), message, size);
        }
    }

    CpgLibrary library_;
    cpg_handle_t handle_ = 0;
    bool open_ = false;
    unsigned node_ = 0;
    TimePoint delivered_{};
};

TimePoint Heartbeat::beat(TimePoint now) {
    if (const auto& library = cpg_library(); !group_ && library) {
        auto group = std::make_shared<Group>(*library);
        group_ = group->join() ? std::move(group) : nullptr;
    }
    if (group_) {
        const bool connected = group_->exchange(now);
        delivered_ = std::max(delivered_, group_->delivered());
        if (!connected) {
            group_.reset();
        }
    }
    return delivered_;
}

} // namespace twinsite::quorum
