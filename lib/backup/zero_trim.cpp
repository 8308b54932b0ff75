#include <twinsite/backup/zero_trim.hpp>
#include <twinsite/base/text.hpp>

#include <algorithm>

namespace twinsite::backup {

namespace {

constexpr std::int64_t recopied_piece = 4096;
constexpr int most_recopies = 100;

CopiedRange part_of(CopiedRange range, std::int64_t offset, std::int64_t bytes) {
    range.source.offset += offset;
    range.copy.offset += offset;
    range.bytes = bytes;
    return range;
}

Result<std::string> read_source(const CopiedRange& range) {
    return image_of(range.source, "", range.bytes).read(0);
}

Result<std::string> zero_chunks_of(const CopiedRange& range, std::int64_t chunk) {
    const Device& source = range.source;
    const auto reply =
        TRY(source.session->ask({"zeros", source.path, std::to_string(source.offset),
                                 std::to_string(range.bytes), std::to_string(chunk)}));
    if (reply.size() != 1 || std::ssize(reply.front()) != range.bytes / chunk) {
        return fail(ErrorKind::protocol, source.session->name() + " sent an invalid map of zeros");
    }
    return reply.front();
}

Status recopy_within(const CopiedRange& range, int attempts) {
    if (attempts == 0) {
        return fail(ErrorKind::timeout, "the guest rewrites a block faster than it can be copied");
    }
    const std::string written = TRY(read_source(range));
    TRY(range.copy.session
            ->ask({"write", range.copy.path, std::to_string(range.copy.offset), written})
            .map([](const deploy::Message&) {}));
    const std::string now = TRY(read_source(range));
    for (std::int64_t at = 0; at < range.bytes; at += recopied_piece) {
        const auto index = static_cast<std::size_t>(at);
        if (now.compare(index, recopied_piece, written, index, recopied_piece) != 0) {
            TRY(recopy_within(part_of(range, at, std::min(recopied_piece, range.bytes - at)),
                              attempts - 1));
        }
    }
    return {};
}

} // namespace

Status trim_zeros(const CopiedRange& range, std::int64_t chunk_bytes) {
    const auto chunks = [&](std::size_t begin, std::size_t end) {
        return part_of(range, static_cast<std::int64_t>(begin) * chunk_bytes,
                       static_cast<std::int64_t>(end - begin) * chunk_bytes);
    };
    const std::string before = TRY(zero_chunks_of(range, chunk_bytes));
    std::size_t begin = before.find('0');
    if (begin == std::string::npos) {
        return {};
    }
    while (begin != std::string::npos) {
        const std::size_t end = std::min(before.find_first_not_of('0', begin), before.size());
        const CopiedRange zeros = chunks(begin, end);
        TRY(zeros.copy.session
                ->ask({"discard", zeros.copy.path, std::to_string(zeros.copy.offset),
                       std::to_string(zeros.bytes), "-"})
                .map([](const deploy::Message&) {}));
        begin = before.find('0', end);
    }
    const std::string after = TRY(zero_chunks_of(range, chunk_bytes));
    for (std::size_t i = 0; i < before.size(); ++i) {
        if (before[i] == '0' && after[i] != '0') {
            TRY(recopy(chunks(i, i + 1)));
        }
    }
    return {};
}

Status recopy(const CopiedRange& range) {
    return recopy_within(range, most_recopies);
}

} // namespace twinsite::backup
