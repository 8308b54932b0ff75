#include "lib/hypervisor/patient_scan.hpp"
#include "tests/support/scratch_directory.hpp"

#include <twinsite/hypervisor/guest_process.hpp>

#include <gtest/gtest.h>
#include <unistd.h>

#include <thread>

namespace twinsite::hypervisor {
namespace {

using testing::ScratchDirectory;
using namespace std::string_literals;

const DomainIdentity rot{"rot", "11111111-2222-3333-4444-555555555555"};
const std::string rot_line = "/usr/bin/qemu-system-x86_64\0-name\0guest=rot,debug-threads=on\0"
                             "-uuid\0"
                             "11111111-2222-3333-4444-555555555555\0-display\0none\0"s;

TEST(GuestProcess, the_uuid_decides_and_without_one_the_name) {
    EXPECT_TRUE(is_guest(rot_line, rot));
    EXPECT_TRUE(is_guest(rot_line, {"renamed", rot.uuid}));
    EXPECT_TRUE(is_guest(rot_line, {"rot", ""}));
    EXPECT_FALSE(is_guest(rot_line, {"rot", "99999999-2222-3333-4444-555555555555"}));
    EXPECT_FALSE(is_guest(rot_line, {"rott", ""}));
    EXPECT_TRUE(is_guest("qemu\0-name\0guest=a,,b,debug-threads=on\0"s, {"a,b", ""}));
    EXPECT_FALSE(is_guest("vim\0rot\0"s, rot));
    EXPECT_FALSE(is_guest("", rot));
    EXPECT_FALSE(is_guest("-uuid", rot));
}

class ProcFolder {
public:
    void add(int pid, const std::string& command_line, char state) const {
        const std::string folder = "proc/" + std::to_string(pid);
        static_cast<void>(scratch.write(folder + "/cmdline", command_line));
        static_cast<void>(scratch.write(folder + "/stat",
                                        std::to_string(pid) + " (qemu) evil) " + state + " 1 1"));
    }
    [[nodiscard]] QemuProcesses processes() const {
        return QemuProcesses({.pid_files = scratch.path() / "run",
                              .proc = scratch.path() / "proc",
                              .state = scratch.path() / "state"});
    }
    ScratchDirectory scratch;
};

TEST(GuestProcess, is_found_through_its_pid_file_or_without_it) {
    const ProcFolder machine;
    machine.add(300, rot_line, 'T');
    machine.add(301, "sleep", 'S');
    auto processes = machine.processes();
    EXPECT_FALSE(processes.glance(rot));
    const auto found = processes.find(rot);
    ASSERT_TRUE(found && *found);
    EXPECT_EQ((*found)->pid, 300);
    EXPECT_TRUE((*found)->stopped());
    static_cast<void>(machine.scratch.write("run/rot.pid", "300\n"));
    ASSERT_TRUE(processes.glance(rot));
}

TEST(GuestProcess, a_stale_pid_file_proves_nothing) {
    const ProcFolder machine;
    machine.add(300, "sleep", 'S');
    static_cast<void>(machine.scratch.write("run/rot.pid", "300\n"));
    auto processes = machine.processes();
    EXPECT_FALSE(processes.glance(rot));
    EXPECT_EQ(processes.find(rot).value(), std::nullopt);
    machine.add(302, rot_line, 'S');
    EXPECT_EQ(processes.find(rot).value()->pid, 302);
}

TEST(GuestProcess, a_slow_scan_ends_only_when_it_makes_no_progress) {
    const auto scan = [](unsigned progress) {
        return scan_patiently<bool>(
            "/proc",
            [progress](ScanSteps& steps) {
                for (int i = 0; i < 300; ++i) {
                    std::this_thread::sleep_for(Milliseconds(10));
                    steps += progress;
                }
                return true;
            },
            Milliseconds(1000));
    };
    EXPECT_TRUE(scan(1));
    EXPECT_FALSE(scan(0));
}

TEST(GuestProcess, a_dead_leader_whose_threads_hang_is_still_there) {
    const ProcFolder machine;
    machine.add(300, "", 'Z');
    auto processes = machine.processes();
    EXPECT_EQ(processes.find(rot).value(), std::nullopt);
    static_cast<void>(machine.scratch.write("proc/300/task/305/cmdline", rot_line));
    ASSERT_TRUE(processes.find(rot).value());
    EXPECT_EQ(processes.find(rot).value()->state, 'D');
}

TEST(GuestProcess, any_guest_is_told_from_other_processes_that_are_called_qemu) {
    const ProcFolder machine;
    machine.add(300, "/usr/sbin/qemu-ga\0--daemonize\0"s, 'S');
    machine.add(301, "", 'S'); // as of a thread of the kernel
    EXPECT_FALSE(machine.processes().any("vm_rot").value());
    static_cast<void>(machine.scratch.write("proc/301/task/305/cmdline", rot_line));
    EXPECT_TRUE(machine.processes().any("vm_rot").value());
    EXPECT_FALSE(QemuProcesses({.proc = "/nonexistent/proc"}).any("vm_rot"));
    EXPECT_FALSE(NoGuestProcesses().any("vm_rot"));
}

TEST(GuestProcess, a_guest_of_a_container_is_not_of_this_host) {
    const ProcFolder machine;
    machine.add(300, rot_line, 'S');
    for (const auto& [process, space] : {std::pair("self", "pid:[1]"), {"300", "pid:[2]"}}) {
        const auto folder = machine.scratch.path() / "proc" / process / "ns";
        std::filesystem::create_directories(folder);
        std::filesystem::create_symlink(space, folder / "pid");
    }
    EXPECT_FALSE(machine.processes().any("vm_rot").value());
    EXPECT_EQ(machine.processes().find(rot).value(), std::nullopt);
}

TEST(GuestProcess, only_roots_and_libvirts_user_can_run_a_guest) {
    if (::geteuid() != 0) {
        GTEST_SKIP() << "needs root, to give a process to somebody else";
    }
    const ProcFolder machine;
    machine.add(300, rot_line, 'S');
    machine.add(301, std::string(2UL * 1024UL * 1024UL, 'x'), 'S'); // as of "ls *"
    const auto give = [&](const char* what, uid_t user) {
        EXPECT_EQ(::chown((machine.scratch.path() / what).c_str(), user, user), 0);
    };
    give("proc/300", 65534);
    auto processes = machine.processes();
    EXPECT_EQ(processes.find(rot).value(), std::nullopt) << "somebody's process with its arguments";
    EXPECT_FALSE(processes.any("vm_rot").value());
    std::filesystem::create_directory(machine.scratch.path() / "state");
    give("state", 65534); // as libvirtd does with the user of qemu.conf
    EXPECT_TRUE(processes.find(rot).value());
    EXPECT_TRUE(processes.any("vm_rot").value());
    give("state", 0);
    EXPECT_EQ(processes.find(rot).value(), std::nullopt);
    static_cast<void>(machine.scratch.write(
        "run/rot.xml", "<domstatus pid='300'><domain><name>rot</name><uuid>" + rot.uuid +
                           "</uuid><seclabel type='dynamic' model='dac'><label>+65534:+65534"
                           "</label></seclabel></domain></domstatus>"));
    EXPECT_TRUE(processes.find(rot).value()) << "the domain has a user of its own";
    EXPECT_TRUE(processes.any("vm_rot").value());
}

TEST(GuestProcess, of_any_user_is_a_guest_where_libvirt_put_it) {
    if (::geteuid() != 0) {
        GTEST_SKIP() << "needs root, to give a process to somebody else";
    }
    const ProcFolder machine;
    machine.add(300, rot_line, 'S');
    static_cast<void>(machine.scratch.write("proc/300/status", "Uid:\t1234\t1234\t1234\t1234\n"));
    ASSERT_EQ(::chown((machine.scratch.path() / "proc/300").c_str(), 1234, 1234), 0);
    const auto found_in = [&](const std::string& group) {
        static_cast<void>(machine.scratch.write("proc/300/cgroup", group + "\n"));
        return machine.processes().find(rot).value().has_value();
    };
    EXPECT_FALSE(found_in("0::/user.slice/user-1234.slice/session-1.scope"));
    EXPECT_FALSE(found_in("0::/user.slice/user-1234.slice/machine.slice/machine-qemu-1-rot.scope"));
    EXPECT_TRUE(found_in("0::/machine.slice/machine-qemu\\x2d1\\x2drot.scope/libvirt/emulator"));
    EXPECT_TRUE(found_in("3:cpu,cpuacct:/machine/qemu-1-rot.libvirt-qemu/emulator"));
}

TEST(GuestProcess, a_setuid_program_with_its_arguments_is_not_the_guest) {
    const ProcFolder machine;
    machine.add(300, rot_line, 'S');
    static_cast<void>(
        machine.scratch.write("proc/300/status", "Name:\tsu\nUid:\t12345\t0\t0\t0\n"));
    EXPECT_EQ(machine.processes().find(rot).value(), std::nullopt);
    static_cast<void>(machine.scratch.write("proc/300/status", "Name:\tsu\nUid:\t0\t0\t0\t0\n"));
    EXPECT_TRUE(machine.processes().find(rot).value());
    const auto program = machine.scratch.write("proc/300/exe", "");
    std::filesystem::permissions(program, std::filesystem::perms::set_uid |
                                              std::filesystem::perms::owner_all);
    EXPECT_EQ(machine.processes().find(rot).value(), std::nullopt);
}

TEST(GuestProcess, a_long_command_line_hides_nothing) {
    const ProcFolder machine;
    machine.add(200, std::string(3UL * 1024UL * 1024UL, 'x'), 'S');
    EXPECT_EQ(machine.processes().find(rot).value(), std::nullopt);
    machine.add(300, rot_line + std::string(3UL * 1024UL * 1024UL, 'x'), 'S');
    EXPECT_TRUE(machine.processes().find(rot).value());
}

std::string status(const std::string& uuid, const std::string& resource,
                   const std::string& name = "rot") {
    return "<domstatus state='running' pid='300'><domain type='qemu' "
           "id='1'><name>" +
           name + "</name><uuid>" + uuid +
           "</uuid><metadata><t:resource xmlns:t=\"urn:twinsite:vm:1\" name=\"" + resource +
           "\"/></metadata></domain></domstatus>";
}

TEST(GuestProcess, the_daemons_files_tell_whose_a_domain_is) {
    const ProcFolder machine;
    static_cast<void>(machine.scratch.write("run/a.xml", "<domstatus><domain>"));
    static_cast<void>(machine.scratch.write("run/b.xml", status("no uuid", "vm_rot")));
    static_cast<void>(machine.scratch.write("run/c.xml", status(rot.uuid, "vm_other")));
    auto processes = machine.processes();
    EXPECT_EQ(processes.find_marked("vm_rot"), std::nullopt);
    static_cast<void>(machine.scratch.write("run/d.xml", status(rot.uuid, "vm_rot")));
    EXPECT_EQ(processes.find_marked("vm_rot"), rot);
    EXPECT_EQ(processes.find_marked("vm_ro"), std::nullopt);
}

/// Else a stop of what never ran here fails while libvirt is silent, and the node is fenced with
/// all the guests of others.
TEST(GuestProcess, one_that_bears_anothers_mark_is_no_guest_of_this_resource) {
    const ProcFolder machine;
    machine.add(300, rot_line, 'S');
    EXPECT_TRUE(machine.processes().any("vm_blau").value());
    static_cast<void>(machine.scratch.write("run/rot.xml", status(rot.uuid, "vm_rot")));
    EXPECT_FALSE(machine.processes().any("vm_blau").value());
    EXPECT_TRUE(machine.processes().any("vm_rot").value());
    machine.add(301, "/usr/bin/qemu\0-name\0guest=by-hand\0"s, 'S');
    EXPECT_TRUE(machine.processes().any("vm_blau").value()) << "nobody says whose that one is";
}

/// A guest that died with its host's libvirtd leaves its file, and numbers are used again.
TEST(GuestProcess, is_seen_though_a_dead_guest_of_another_had_its_number) {
    const ProcFolder machine;
    machine.add(300, rot_line, 'S');
    static_cast<void>(machine.scratch.write("run/old.xml", status(rot.uuid, "vm_old", "old")));
    static_cast<void>(machine.scratch.write("run/rot.xml", status(rot.uuid, "vm_rot")));
    EXPECT_TRUE(machine.processes().any("vm_rot").value());
}

TEST(GuestProcess, the_daemons_files_tell_whose_uuid_was_copied) {
    const ProcFolder machine;
    auto processes = machine.processes();
    const DomainIdentity copy{"gelb", rot.uuid};
    EXPECT_FALSE(processes.copied_from(copy, "vm_gelb"));
    static_cast<void>(machine.scratch.write("run/rot.xml", status(rot.uuid, "vm_rot")));
    ASSERT_TRUE(processes.copied_from(copy, "vm_gelb"));
    EXPECT_EQ(processes.copied_from(copy, "vm_gelb")->identity, rot);
    EXPECT_FALSE(processes.copied_from(copy, "vm_rot")) << "its file has a new name";
    EXPECT_FALSE(processes.copied_from(rot, "vm_gelb")) << "the resource has a new name";
    const auto own =
        machine.scratch.write("run/zz.xml", status(rot.uuid, "vm_gelb", "gelb")).string();
    EXPECT_FALSE(processes.copied_from(copy, "vm_gelb")) << "the other one is a remnant";
    std::filesystem::remove(own);
    static_cast<void>(
        machine.scratch.write("run/rot.xml", "<domstatus pid='300'><domain><name>rot</name><uuid>" +
                                                 rot.uuid + "</uuid></domain></domstatus>"));
    EXPECT_FALSE(processes.copied_from(copy, "vm_gelb")) << "nobody says whose it is";
}

TEST(GuestProcess, without_proc_nothing_is_known) {
    QemuProcesses processes({.proc = "/nonexistent/proc"});
    EXPECT_FALSE(processes.find(rot));
    NoGuestProcesses none;
    EXPECT_EQ(none.find(rot).error().kind, ErrorKind::not_installed);
}

} // namespace
} // namespace twinsite::hypervisor
