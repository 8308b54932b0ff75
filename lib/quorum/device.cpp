#include <twinsite/base/handle.hpp>
#include <twinsite/quorum/device.hpp>

#include <corosync/votequorum.h>
#include <fmt/format.h>

#include <algorithm>
#include <optional>

namespace twinsite::quorum {

namespace {

constexpr const char* device_name = "twinsite-arbiter";

struct VotingLibrary {
    decltype(&::votequorum_initialize) initialize = nullptr;
    decltype(&::votequorum_finalize) finalize = nullptr;
    decltype(&::votequorum_dispatch) dispatch = nullptr;
    decltype(&::votequorum_fd_get) fd_get = nullptr;
    decltype(&::votequorum_trackstart) trackstart = nullptr;
    decltype(&::votequorum_getinfo) getinfo = nullptr;
    decltype(&::votequorum_context_set) context_set = nullptr;
    decltype(&::votequorum_context_get) context_get = nullptr;
    decltype(&::votequorum_qdevice_register) attach = nullptr;
    decltype(&::votequorum_qdevice_poll) poll = nullptr;
    decltype(&::votequorum_qdevice_master_wins) master_wins = nullptr;

    static std::optional<VotingLibrary> load() {
        VotingLibrary all;
        const bool complete = OpenedLibrary({"libvotequorum.so.8"})
                                  .find(all.initialize, "votequorum_initialize")
                                  .find(all.finalize, "votequorum_finalize")
                                  .find(all.dispatch, "votequorum_dispatch")
                                  .find(all.fd_get, "votequorum_fd_get")
                                  .find(all.trackstart, "votequorum_trackstart")
                                  .find(all.getinfo, "votequorum_getinfo")
                                  .find(all.context_set, "votequorum_context_set")
                                  .find(all.context_get, "votequorum_context_get")
                                  .find(all.attach, "votequorum_qdevice_register")
                                  .find(all.poll, "votequorum_qdevice_poll")
                                  .find(all.master_wins, "votequorum_qdevice_master_wins")
                                  .complete();
        return complete ? std::optional(all) : std::nullopt;
    }
};

tl::unexpected<Error> refused(std::string_view what, cs_error_t code) {
    return fail(ErrorKind::unreachable,
                fmt::format("corosync {} (error {})", what, static_cast<int>(code)));
}

class VotequorumDevice final : public Device {
public:
    explicit VotequorumDevice(VotingLibrary library)
        : library_(library) {}
    VotequorumDevice(const VotequorumDevice&) = delete;
    VotequorumDevice& operator=(const VotequorumDevice&) = delete;
    VotequorumDevice(VotequorumDevice&&) = delete;
    VotequorumDevice& operator=(VotequorumDevice&&) = delete;
    ~VotequorumDevice() override {
        if (open_) {
            library_.finalize(handle_);
        }
    }

    Status open() {
        votequorum_callbacks_t callbacks{};
        callbacks.votequorum_nodelist_notify_fn = &VotequorumDevice::take_members;
        callbacks.votequorum_quorum_notify_fn = &VotequorumDevice::take_quorum;
        cs_error_t code = library_.initialize(&handle_, &callbacks);
        open_ = code == CS_OK;
        code = open_ ? library_.context_set(handle_, this) : code;
        code = code == CS_OK ? library_.fd_get(handle_, &descriptor_) : code;
        code = code == CS_OK ? library_.trackstart(handle_, 0, CS_TRACK_CURRENT | CS_TRACK_CHANGES)
                             : code;
        return code == CS_OK ? look() : refused("is not responding", code);
    }

    [[nodiscard]] int descriptor() const override { return descriptor_; }
    [[nodiscard]] const Membership& membership() const override { return membership_; }
    [[nodiscard]] bool quorate() const override { return quorate_; }

    /// Each member tells of itself in the same step of joining, this one too.
    [[nodiscard]] bool joined() const override {
        const auto has_told = [this](std::uint32_t id) {
            votequorum_info info{};
            return library_.getinfo(handle_, id, &info) == CS_OK &&
                   info.node_state == VOTEQUORUM_NODESTATE_MEMBER;
        };
        const auto& nodes = membership_.nodes;
        return !nodes.empty() && std::all_of(nodes.begin(), nodes.end(), has_told);
    }

    [[nodiscard]] bool is_attached() const override {
        votequorum_info info{};
        return library_.getinfo(handle_, VOTEQUORUM_QDEVICE_NODEID, &info) == CS_OK &&
               (info.flags & VOTEQUORUM_INFO_QDEVICE_REGISTERED) != 0;
    }

    Status look() override {
        // Unasked, Corosync tells of a membership only in the midst of joining it.
        if (!attached_) {
            library_.trackstart(handle_, 0, CS_TRACK_CURRENT);
        }
        const cs_error_t code = library_.dispatch(handle_, CS_DISPATCH_ALL);
        return code == CS_OK || code == CS_ERR_TRY_AGAIN ? Status{}
                                                         : refused("has disconnected", code);
    }

    Status attach() override {
        cs_error_t code = library_.attach(handle_, device_name);
        if (code == CS_OK || code == CS_ERR_EXIST) { // a neighbour's vote counts before the own
            code = library_.master_wins(handle_, device_name, 1);
        }
        attached_ = code == CS_OK;
        return attached_ ? Status{} : refused("rejected the quorum device", code);
    }

    Status vote(bool yes) override {
        cs_error_t code = library_.master_wins(handle_, device_name, 1);
        code = code == CS_OK ? library_.poll(handle_, device_name, yes ? 1 : 0, ring_) : code;
        // The membership has changed meanwhile: the next look brings the new one.
        return code == CS_OK || code == CS_ERR_MESSAGE_ERROR || code == CS_ERR_TRY_AGAIN
                   ? Status{}
                   : refused("rejected the vote", code);
    }

private:
    static VotequorumDevice* owner(votequorum_handle_t handle) {
        static const std::optional<VotingLibrary> library = VotingLibrary::load();
        void* context = nullptr;
        return library && library->context_get(handle, &context) == CS_OK
                   ? static_cast<VotequorumDevice*>(context)
                   : nullptr;
    }

    static void take_members(votequorum_handle_t handle, std::uint64_t /*context*/,
                             votequorum_ring_id_t ring, std::uint32_t count, std::uint32_t* ids) {
        if (VotequorumDevice* device = owner(handle)) {
            device->ring_ = ring;
            device->membership_ = {fmt::format("{}.{}", ring.nodeid, ring.seq), {ids, ids + count}};
        }
    }

    static void take_quorum(votequorum_handle_t handle, std::uint64_t /*context*/,
                            std::uint32_t quorate, std::uint32_t /*count*/,
                            votequorum_node_t* /*nodes*/) {
        if (VotequorumDevice* device = owner(handle)) {
            device->quorate_ = quorate != 0;
        }
    }

    VotingLibrary library_;
    votequorum_handle_t handle_ = 0;
    bool open_ = false;
    int descriptor_ = -1;
    votequorum_ring_id_t ring_{};
    Membership membership_{};
    bool quorate_ = false;
    bool attached_ = false;
};

} // namespace

Result<std::unique_ptr<Device>> open_device() {
    const auto library = VotingLibrary::load();
    if (!library) {
        return fail(ErrorKind::not_installed, "Corosync's libvotequorum is not installed");
    }
    auto device = std::make_unique<VotequorumDevice>(*library);
    TRY(device->open());
    return device;
}

struct QuorumProbe::Connection {
    using Finalize = decltype(&::votequorum_finalize);

    Connection(Finalize function, votequorum_handle_t opened)
        : finalize(function)
        , handle(opened) {}
    Connection(const Connection&) = delete;
    Connection& operator=(const Connection&) = delete;
    ~Connection() { finalize(handle); }

    Finalize finalize;
    votequorum_handle_t handle;
};

Result<bool> QuorumProbe::is_quorate() {
    return TRY(state()).quorate;
}

Result<QuorumProbe::State> QuorumProbe::state() {
    static const std::optional<VotingLibrary> library = VotingLibrary::load();
    if (!library) {
        return fail(ErrorKind::not_installed, "Corosync's libvotequorum is not installed");
    }
    if (!connection_) {
        votequorum_handle_t handle = 0;
        if (const cs_error_t code = library->initialize(&handle, nullptr); code != CS_OK) {
            return refused("is not responding", code);
        }
        connection_ = std::make_shared<Connection>(library->finalize, handle);
    }
    votequorum_info info{};
    const cs_error_t code = library->getinfo(connection_->handle, VOTEQUORUM_QDEVICE_NODEID, &info);
    if (code == CS_OK) {
        const bool has_vote = (info.flags & VOTEQUORUM_INFO_QDEVICE_CAST_VOTE) != 0;
        return State{.quorate = (info.flags & VOTEQUORUM_INFO_QUORATE) != 0,
                     .needs_vote =
                         info.total_votes < info.quorum + (has_vote ? info.qdevice_votes : 0)};
    }
    if (code != CS_ERR_TRY_AGAIN) {
        connection_.reset();
    }
    return refused("is not responding", code);
}

} // namespace twinsite::quorum
