#include <twinsite/block/mapping.hpp>

#include <fcntl.h>
#include <fmt/format.h>
#include <linux/dm-ioctl.h>
#include <linux/loop.h>
#include <sys/ioctl.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstddef>
#include <cstring>

namespace twinsite::block {

namespace {

/// The upper half of a udev cookie (libdevmapper.h): no subsystem, disk or other rules, and the
/// event comes from the device's owner.
constexpr std::uint32_t private_device_cookie = (0x02U | 0x04U | 0x08U | 0x40U) << 16U;

struct MapperReply {
    dm_ioctl header{};
    std::string data{};
};

template <typename T>
T struct_at(std::string_view data, std::size_t offset) {
    T value{};
    data.copy(reinterpret_cast<char*>(&value), sizeof value, std::min(offset, data.size()));
    return value;
}

std::string string_at(std::string_view data, std::size_t offset) {
    data.remove_prefix(std::min(offset, data.size()));
    return std::string(data.substr(0, data.find('\0')));
}

Result<MapperReply> call_mapper(unsigned long command, const std::string& name,
                                std::uint32_t flags = 0, const std::string& target = {}) {
    const FileDescriptor control(::open("/dev/mapper/control", O_RDWR | O_CLOEXEC));
    if (!control.valid()) {
        return fail(error_from_errno(errno, "/dev/mapper/control"));
    }
    dm_ioctl header{};
    header.version[0] = DM_VERSION_MAJOR;
    header.data_start = sizeof header;
    header.flags = flags;
    header.target_count = target.empty() ? 0 : 1;
    header.event_nr = private_device_cookie;
    name.copy(header.name, sizeof header.name - 1);
    for (header.data_size = 1U << 14U; header.data_size <= 1U << 24U; header.data_size *= 4) {
        std::string buffer(reinterpret_cast<const char*>(&header), sizeof header);
        buffer.append(target).resize(header.data_size);
        if (::ioctl(control.get(), command, buffer.data()) != 0) {
            return fail(error_from_errno(errno, "device mapper"));
        }
        const auto answer = struct_at<dm_ioctl>(buffer, 0);
        if ((answer.flags & DM_BUFFER_FULL_FLAG) == 0) {
            return MapperReply{answer, buffer.substr(answer.data_start)};
        }
    }
    return fail(ErrorKind::protocol, "device mapper: the reply is too long");
}

Status without_reply(const Result<MapperReply>& reply) {
    return reply ? Status() : fail(reply.error());
}

Mapping mapping_in(const MapperReply& reply) {
    const dev_t device = reply.header.dev;
    Mapping mapping{.path = fmt::format("/dev/dm-{}", minor(device)),
                    .number = fmt::format("{}:{}", major(device), minor(device)),
                    .pending = (reply.header.flags & DM_INACTIVE_PRESENT_FLAG) != 0};
    if (reply.header.target_count > 0) {
        mapping.table = {struct_at<dm_target_spec>(reply.data, 0).length,
                         string_at(reply.data, offsetof(dm_target_spec, target_type)),
                         string_at(reply.data, sizeof(dm_target_spec))};
    }
    return mapping;
}

} // namespace

Result<Mappings> find_mappings(std::string_view prefix) {
    Mappings found;
    if (::access("/sys/class/misc/device-mapper", F_OK) != 0 && errno == ENOENT) {
        return found; // the driver is not loaded
    }
    const MapperReply list = TRY(call_mapper(DM_LIST_DEVICES, ""));
    std::size_t offset = 0;
    for (std::uint32_t next = 1; next != 0; offset += next) {
        if (struct_at<std::uint64_t>(list.data, offset + offsetof(dm_name_list, dev)) == 0) {
            break;
        }
        next = struct_at<std::uint32_t>(list.data, offset + offsetof(dm_name_list, next));
        const std::string name = string_at(list.data, offset + offsetof(dm_name_list, name));
        if (!name.starts_with(prefix)) {
            continue;
        }
        const auto reply = call_mapper(DM_TABLE_STATUS, name, DM_STATUS_TABLE_FLAG);
        if (reply) {
            found[name] = mapping_in(*reply);
        } else if (reply.error().error_number != ENXIO) {
            return fail(reply.error());
        }
    }
    return found;
}

Status set_mapping(const std::string& name, const Table& table) {
    if (!call_mapper(DM_DEV_STATUS, name)) {
        TRY(without_reply(call_mapper(DM_DEV_CREATE, name)));
    }
    dm_target_spec target{};
    target.length = table.sectors;
    table.type.copy(target.target_type, sizeof target.target_type - 1);
    const std::string head(reinterpret_cast<const char*>(&target), sizeof target);
    TRY(without_reply(call_mapper(DM_TABLE_LOAD, name, 0, head + table.parameters)));
    // Without DM_SUSPEND_FLAG, this suspends, swaps the tables and resumes.
    return without_reply(call_mapper(DM_DEV_SUSPEND, name, DM_SKIP_LOCKFS_FLAG));
}

Status remove_mapping(const std::string& name) {
    const auto reply = call_mapper(DM_DEV_REMOVE, name);
    return !reply && reply.error().error_number == ENXIO ? Status() : without_reply(reply);
}

Result<LoopDevice> attach_loop(const FileDescriptor& file, const Extent& extent) {
    const FileDescriptor control(::open("/dev/loop-control", O_RDWR | O_CLOEXEC));
    if (!control.valid()) {
        return fail(error_from_errno(errno, "/dev/loop-control"));
    }
    loop_config config{};
    config.fd = static_cast<std::uint32_t>(file.get());
    config.block_size = extent.block_size;
    config.info.lo_offset = extent.offset;
    config.info.lo_sizelimit = extent.bytes;
    config.info.lo_flags = LO_FLAGS_AUTOCLEAR;
    if ((::fcntl(file.get(), F_GETFL) & O_DIRECT) != 0) {
        config.info.lo_flags |= LO_FLAGS_DIRECT_IO;
    }
    constexpr int attempts = 200; // other processes are offered the same free device
    constexpr useconds_t retry_interval = 5000;
    int error = EBUSY;
    for (int attempt = 0; attempt < attempts && (error == EBUSY || error == ENXIO); ++attempt) {
        const int index = ::ioctl(control.get(), LOOP_CTL_GET_FREE);
        if (index < 0) {
            return fail(error_from_errno(errno, "/dev/loop-control"));
        }
        LoopDevice device{.path = fmt::format("/dev/loop{}", index)};
        device.handle = FileDescriptor(::open(device.path.c_str(), O_RDWR | O_CLOEXEC));
        if (device.handle.valid() && ::ioctl(device.handle.get(), LOOP_CONFIGURE, &config) == 0) {
            return device;
        }
        error = errno;
        ::usleep(retry_interval);
    }
    return fail(error_from_errno(error, "cannot set up a loop device"));
}

} // namespace twinsite::block
