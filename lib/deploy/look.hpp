// The parts of a node's report, each looked at by itself.
#pragma once

#include <twinsite/base/deadline.hpp>
#include <twinsite/deploy/node_report.hpp>
#include <twinsite/process/command.hpp>

#include <map>
#include <string>

namespace twinsite::deploy {

DiskReport look_at_disk(const std::string& device, process::CommandRunner& runner, Clock& clock);
MirrorReport look_at_mirror(const std::string& name, process::CommandRunner& runner, Clock& clock);
/// Also whether packets as large as the network card's come back.
ReachReport look_for(const std::string& address, process::CommandRunner& runner, Clock& clock);
std::map<std::string, std::string> look_for_programs(process::CommandRunner& runner, Clock& clock);
/// Which cluster the machine belongs to, by corosync-cmapctl's answer, corosync.conf and
/// Pacemaker's file. Pure.
void judge_cluster(NodeReport& report, const Result<process::Output>& in_force,
                   const Result<std::string>& file, const Result<std::string>& cib);

/// Where this host's distribution has the file that Debian has at PATH. ROOT is "" except in tests.
std::string path_on_this_host(const std::string& path, const std::string& root = {});

/// Everything that QUESTIONS ask, and what needs no question.
NodeReport look(const Questions& questions, process::CommandRunner& runner, Clock& clock);

} // namespace twinsite::deploy
