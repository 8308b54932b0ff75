// This node's quorum device at Corosync: it hears of every membership, and votes for it or not
// (votequorum(5), "quorum.device").
#pragma once

#include <twinsite/base/result.hpp>

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

namespace twinsite::quorum {

struct Membership {
    /// The same text on all of its members.
    std::string ring;
    std::vector<std::uint32_t> nodes; ///< Corosync's node ids

    friend bool operator==(const Membership&, const Membership&) = default;
};

class Device {
public:
    Device() = default;
    Device(const Device&) = delete;
    Device& operator=(const Device&) = delete;
    virtual ~Device() = default;

    /// Readable when there is something new.
    [[nodiscard]] virtual int descriptor() const = 0;
    /// Takes what is new. Error unreachable: Corosync has gone.
    virtual Status look() = 0;
    [[nodiscard]] virtual const Membership& membership() const = 0;
    [[nodiscard]] virtual bool quorate() const = 0;
    /// The members of the present membership know of each other.
    [[nodiscard]] virtual bool joined() const = 0;
    /// Corosync has it already, from an earlier process: then attach() tells the others nothing.
    [[nodiscard]] virtual bool is_attached() const = 0;
    /// While hosts are joining each other a new device ends Corosync on some of them (3.1.7,
    /// votequorum.c, assert(sender_node != NULL)): wait for joined(), right after a look().
    virtual Status attach() = 0;
    /// For the present membership. One vote makes every member of it quorate (master_wins). Has to
    /// be repeated within quorum.device.timeout.
    virtual Status vote(bool yes) = 0;
};

/// Errors: not_installed without libvotequorum; unreachable when Corosync does not answer.
Result<std::unique_ptr<Device>> open_device();

/// Asks Corosync for its current quorum state. Unlike a notification, a response also proves that
/// Corosync is running. Reconnects when necessary.
class QuorumProbe {
public:
    struct State {
        bool quorate = false;
        bool needs_vote = false; ///< the members are too few without a quorum device
    };

    /// Both block while Corosync hangs. Errors: those of open_device().
    Result<State> state();
    Result<bool> is_quorate();

private:
    struct Connection;
    std::shared_ptr<Connection> connection_;
};

} // namespace twinsite::quorum
