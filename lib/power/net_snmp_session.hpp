// One conversation with a device, over net-snmp's single-session API: no globals are shared between
// two of them. Private to lib/power.
#pragma once

#include "net_snmp.hpp"

#include <twinsite/base/deadline.hpp>
#include <twinsite/power/snmp.hpp>

#include <deque>
#include <functional>
#include <memory>
#include <string>

namespace twinsite::power::net_snmp {

struct FreePdu {
    void operator()(netsnmp_pdu* pdu) const;
};
using Pdu = std::unique_ptr<netsnmp_pdu, FreePdu>;

struct CloseSession {
    void operator()(void* session) const;
};

class Session {
public:
    /// PEER is the device in the library's own form.
    Session(SnmpTarget target, std::string peer, Keys keys, Clock& clock);

    /// Sends what BUILD makes until it is answered. Every copy is waited for to the end: a slow
    /// agent's answer to the first one counts after the third was sent. Answers to earlier
    /// questions are dropped.
    Result<Pdu> ask(const std::function<Pdu()>& build, const Deadline& deadline);

    [[nodiscard]] const SnmpTarget& target() const { return target_; }
    /// The device in messages.
    [[nodiscard]] const std::string& device() const { return device_; }

private:
    /// One copy of a question, and what became of it.
    struct Copy {
        TimePoint sent;
        bool over = false;
        Pdu answer{};
        int problem = SNMPERR_TIMEOUT;
    };

    Result<Pdu> exchange(const std::function<Pdu()>& build, const Deadline& give_up);
    Status send(Pdu request, Milliseconds timeout);
    [[nodiscard]] Copy* finished(std::size_t first);
    void wait_a_little(Milliseconds limit);
    static int received(int operation, netsnmp_session* session, int id, netsnmp_pdu* pdu,
                        void* data);
    Status open(Milliseconds timeout);
    void describe(netsnmp_session& wanted);
    void close();

    SnmpTarget target_;
    std::string peer_;
    std::string device_;
    Keys keys_;
    Clock& clock_;
    Milliseconds first_wait_; ///< before a question is repeated: as this device needs it
    std::deque<Copy> copies_; ///< outlive the session, which points to them
    std::unique_ptr<void, CloseSession> session_;
};

// What net-snmp and the device complain of, in our words. Private to lib/power.

/// What went wrong between us and the device, as opposed to what it answered.
Error session_error(int number, const std::string& device);

/// What the device answered to a set it did not perform.
Error set_error(long status, const VarBind& binding);

/// An SNMP error status by its name.
std::string status_name(long status);

} // namespace twinsite::power::net_snmp
