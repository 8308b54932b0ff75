#include "lib/hypervisor/libvirt_implementation.hpp"
#include "lib/hypervisor/resource_mark.hpp"

#include <twinsite/base/handle.hpp>
#include <twinsite/base/json_input.hpp>
#include <twinsite/base/text.hpp>

#include <fmt/format.h>
#include <libvirt/libvirt-qemu.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <span>
#include <vector>

namespace twinsite::hypervisor {

namespace {

using NetworkHandle = CHandle<virNetwork, virNetworkFree>;
using PoolHandle = CHandle<virStoragePool, virStoragePoolFree>;
using SnapshotHandle = CHandle<virDomainSnapshot, virDomainSnapshotFree>;

Status start_network(virConnectPtr open, const std::string& name) {
    const NetworkHandle network(virNetworkLookupByName(open, name.c_str()));
    if (!network) {
        return fail(last_error("network " + name));
    }
    if (virNetworkIsActive(network.get()) != 1 && virNetworkCreate(network.get()) != 0) {
        return fail(last_error("network " + name));
    }
    return {};
}

Status start_pool(virConnectPtr open, const std::string& name) {
    const PoolHandle pool(virStoragePoolLookupByName(open, name.c_str()));
    if (!pool) {
        return fail(last_error("storage pool " + name));
    }
    if (virStoragePoolIsActive(pool.get()) != 1 && virStoragePoolCreate(pool.get(), 0) != 0) {
        return fail(last_error("storage pool " + name));
    }
    return {};
}

Result<std::string> xml_of(virDomainPtr domain, unsigned flags) {
    const CText text(virDomainGetXMLDesc(domain, flags));
    if (!text) {
        return fail(last_error(fmt::format("XML of domain {}", virDomainGetName(domain))));
    }
    return std::string(text.get());
}

/// Of a domain that is defined libvirt gives its definition, which is not how it runs.
Result<std::string> configuration_of(virDomainPtr domain) {
    if (virDomainIsActive(domain) != 1 || virDomainIsPersistent(domain) != 0) {
        return fail(
            ErrorKind::conflict,
            fmt::format(
                "domain {} is inactive or has a persistent definition in libvirt (virsh dominfo)",
                virDomainGetName(domain)));
    }
    return xml_of(domain,
                  VIR_DOMAIN_XML_SECURE | VIR_DOMAIN_XML_INACTIVE | VIR_DOMAIN_XML_MIGRATABLE)
        .map(without_mark);
}

using Json = nlohmann::json;

constexpr Milliseconds status_interval{200};

decltype(&::virDomainQemuAgentCommand) agent_command() {
    static const auto function = [] {
        decltype(&::virDomainQemuAgentCommand) found = nullptr;
        OpenedLibrary({"libvirt-qemu.so.0"}).find(found, "virDomainQemuAgentCommand");
        return found;
    }();
    return function;
}

int whole_seconds(Milliseconds time) {
    return static_cast<int>(std::clamp<std::int64_t>(time.count() / 1000, 1, 3600));
}

/// The "return" of one command.
Result<Json> converse(virConnectPtr open, const DomainIdentity& identity, const Json& command,
                      int seconds) {
    const auto domain = TRY(look_up(open, identity));
    const auto send = agent_command();
    if (send == nullptr) {
        return fail(ErrorKind::not_installed, "libvirt-qemu.so.0 is not installed");
    }
    const std::string text = command.dump(-1, ' ', true, Json::error_handler_t::replace);
    const CText answer(send(domain.get(), text.c_str(), seconds, 0));
    if (!answer) {
        return fail(last_error("guest agent"));
    }
    const Json json = try_parse_json<Json>(answer.get());
    if (!json.is_object() || !json.contains("return")) {
        return fail(ErrorKind::protocol,
                    fmt::format("guest agent: unexpected reply \"{}\"", printable(answer.get())));
    }
    return json["return"];
}

std::int64_t number_in(const Json& object, const char* key, std::int64_t otherwise) {
    const auto found = object.is_object() ? object.find(key) : object.end();
    return object.is_object() && found != object.end() && found->is_number_integer()
               ? found->get<std::int64_t>()
               : otherwise;
}

} // namespace

Status Libvirt::save(const DomainIdentity& identity, const std::filesystem::path& file,
                     const Deadline& deadline) {
    return implementation_->act(identity, deadline, "save", [file](virDomainPtr domain) {
        return virDomainSave(domain, file.c_str());
    });
}

Status Libvirt::restore(const std::filesystem::path& file, const Deadline& deadline) {
    return implementation_->connection.call<void>(deadline, [file](virConnectPtr open) -> Status {
        int restored = virDomainRestoreFlags(open, file.c_str(), nullptr, VIR_DOMAIN_SAVE_PAUSED);
        if (restored != 0 && refuses_flags()) {
            restored = virDomainRestore(open, file.c_str());
        }
        if (restored != 0) {
            return fail(last_error("restore from " + file.string()));
        }
        return {};
    });
}

Result<std::string> Libvirt::saved_description(const std::filesystem::path& file,
                                               const Deadline& deadline) {
    return implementation_->connection.call<std::string>(
        deadline, [file](virConnectPtr open) -> Result<std::string> {
            const CText text(
                virDomainSaveImageGetXMLDesc(open, file.c_str(), VIR_DOMAIN_SAVE_IMAGE_XML_SECURE));
            if (!text) {
                return fail(last_error("saved state " + file.string()));
            }
            return std::string(text.get());
        });
}

Status Libvirt::restore_as(const std::filesystem::path& file, const std::string& xml,
                           const Deadline& deadline) {
    return implementation_->connection.call<void>(
        deadline, [file, xml](virConnectPtr open) -> Status {
            if (virDomainRestoreFlags(open, file.c_str(), xml.c_str(), VIR_DOMAIN_SAVE_PAUSED) !=
                0) {
                return fail(last_error("restore from " + file.string()));
            }
            return {};
        });
}

Status Libvirt::revert(const DomainIdentity& identity, const std::string& snapshot,
                       const Deadline& deadline) {
    const std::string what = "snapshot " + snapshot;
    return implementation_->act(identity, deadline, what, [snapshot](virDomainPtr domain) {
        const SnapshotHandle found(virDomainSnapshotLookupByName(domain, snapshot.c_str(), 0));
        return found ? virDomainRevertToSnapshot(found.get(), VIR_DOMAIN_SNAPSHOT_REVERT_PAUSED)
                     : -1;
    });
}

Status Libvirt::activate_network(const std::string& name, const Deadline& deadline) {
    return implementation_->connection.call<void>(
        deadline, [name](virConnectPtr open) { return start_network(open, name); });
}

Status Libvirt::activate_pool(const std::string& name, const Deadline& deadline) {
    return implementation_->connection.call<void>(
        deadline, [name](virConnectPtr open) { return start_pool(open, name); });
}

Result<std::string> Libvirt::configuration(const DomainIdentity& identity,
                                           const Deadline& deadline) {
    return implementation_->connection.call<std::string>(deadline, [identity](virConnectPtr open) {
        return look_up(open, identity).and_then([](const DomainHandle& domain) {
            return configuration_of(domain.get());
        });
    });
}

Result<std::string> Libvirt::live_description(const DomainIdentity& identity,
                                              const Deadline& deadline) {
    return implementation_->connection.call<std::string>(deadline, [identity](virConnectPtr open) {
        return look_up(open, identity).and_then([](const DomainHandle& domain) {
            return xml_of(domain.get(), 0);
        });
    });
}

Result<bool> Libvirt::drop_managed_save(const DomainIdentity& identity, const Deadline& deadline) {
    return implementation_->connection.call<bool>(
        deadline, [identity](virConnectPtr open) -> Result<bool> {
            const auto domain = TRY(look_up(open, identity));
            if (virDomainHasManagedSaveImage(domain.get(), 0) != 1) {
                return false; // or a driver that knows of none
            }
            return virDomainManagedSaveRemove(domain.get(), 0) == 0
                       ? Result<bool>(true)
                       : fail(last_error("managed save image"));
        });
}

Result<std::string> Libvirt::full_disk(const DomainIdentity& identity, const Deadline& deadline) {
    return implementation_->connection.call<std::string>(
        deadline, [identity](virConnectPtr open) -> Result<std::string> {
            const auto domain = TRY(look_up(open, identity));
            const int disks = virDomainGetDiskErrors(domain.get(), nullptr, 0, 0);
            std::vector<virDomainDiskError> errors(static_cast<std::size_t>(std::max(disks, 0)));
            const int failed = disks <= 0 ? disks
                                          : virDomainGetDiskErrors(domain.get(), errors.data(),
                                                                   static_cast<unsigned>(disks), 0);
            if (failed < 0) {
                return fail(last_error("disk errors"));
            }
            std::string full;
            for (const virDomainDiskError& each : std::span(errors).first(failed)) {
                const CText target(each.disk);
                if (each.error == VIR_DOMAIN_DISK_ERROR_NO_SPACE) {
                    full = target.get();
                }
            }
            return full;
        });
}

Result<bool> Libvirt::autostarts(const DomainIdentity& identity, const Deadline& deadline) {
    return implementation_->connection.call<bool>(
        deadline, [identity](virConnectPtr open) -> Result<bool> {
            const auto domain = TRY(look_up(open, identity));
            int autostart = 0;
            // libvirt refuses to tell of a domain without a definition: it has no autostart.
            return virDomainGetAutostart(domain.get(), &autostart) == 0 && autostart != 0;
        });
}

// Commands for the guest agent go through libvirt-qemu, which is loaded when it is first needed.

Status Libvirt::ping(const DomainIdentity& identity, const Deadline& deadline) {
    const int seconds = whole_seconds(deadline.left(implementation_->connection.clock()));
    return implementation_->connection
        .call<Json>(deadline,
                    [identity, seconds](virConnectPtr open) {
                        return converse(open, identity, {{"execute", "guest-ping"}}, seconds);
                    })
        .map([](const Json&) {});
}

Result<int> Libvirt::run(const DomainIdentity& identity, const std::vector<std::string>& argv,
                         const Deadline& deadline) {
    if (argv.empty()) {
        return fail(ErrorKind::invalid_config, "the guest command is empty");
    }
    Clock& clock = implementation_->connection.clock();
    const auto ask = [&](const Json& command) {
        const int seconds = whole_seconds(deadline.left(clock));
        return implementation_->connection.call<Json>(
            deadline, [identity, command, seconds](virConnectPtr open) {
                return converse(open, identity, command, seconds);
            });
    };
    const auto begun =
        TRY(ask({{"execute", "guest-exec"},
                 {"arguments",
                  {{"path", argv.front()},
                   {"arg", std::vector<std::string>(argv.begin() + 1, argv.end())}}}}));
    const Json question = {{"execute", "guest-exec-status"},
                           {"arguments", {{"pid", number_in(begun, "pid", -1)}}}};
    constexpr const char* overdue = "the check in the guest timed out";
    while (!deadline.passed(clock)) {
        const auto status = ask(question);
        if (!status && status.error().kind == ErrorKind::timeout) {
            // The time ended during a question, not between two. What is known is the same: the
            // check was begun and was not seen to end. The cause stands behind it.
            return fail(ErrorKind::timeout, fmt::format("{}: {}", overdue, status.error().message));
        }
        if (!status) {
            return fail(status.error());
        }
        if (status->is_object() && status->contains("exited") && (*status)["exited"] == true) {
            const auto signal = number_in(*status, "signal", 0);
            return static_cast<int>(signal != 0 ? 128 + signal
                                                : number_in(*status, "exitcode", 255));
        }
        clock.pause(std::min(status_interval, deadline.left(clock)));
    }
    return fail(ErrorKind::timeout, overdue);
}

} // namespace twinsite::hypervisor
