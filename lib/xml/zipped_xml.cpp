
#include <twinsite/base/handle.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/xml/zipped_xml.hpp>

#include <fmt/format.h>
#include <libxml/xmlreader.h>
#include <zip.h>

#include <algorithm>

namespace twinsite::xml {

namespace {

constexpr std::size_t most_zip_entries = 10000;
constexpr zip_uint64_t largest_zip_entry = zip_uint64_t{512} << 20U;
/// libxml2 compares each attribute of an element with all others.
constexpr std::size_t most_equals_in_tag = 1024;

tl::unexpected<Error> unreadable_archive(const std::string& problem) {
    return fail(
        ErrorKind::invalid_config,
        fmt::format("this workbook or archive cannot be read: {}; save the vInfo sheet as CSV",
                    problem));
}

std::string_view view_of(const xmlChar* text) {
    return text == nullptr ? "" : reinterpret_cast<const char*>(text);
}

struct ZipInput {
    CHandle<zip_file_t, zip_fclose> file;
    zip_uint64_t left = 0; ///< of the size that the archive states
    std::size_t equals = 0;

    static int read(void* context, char* buffer, int size) {
        ZipInput& input = *static_cast<ZipInput*>(context);
        const zip_int64_t got =
            zip_fread(input.file.get(), buffer, static_cast<zip_uint64_t>(size));
        if (got < 0 || static_cast<zip_uint64_t>(got) > input.left) {
            return -1;
        }
        input.left -= static_cast<zip_uint64_t>(got);
        for (const char next : std::string_view(buffer, static_cast<std::size_t>(got))) {
            input.equals = next == '<' ? 0 : input.equals + (next == '=' ? 1 : 0);
            if (input.equals > most_equals_in_tag) {
                return -1;
            }
        }
        return static_cast<int>(got);
    }
};

Status visit_node(xmlTextReader* reader, const std::function<Status(const XmlEvent&)>& visit) {
    using Kind = XmlEvent::Kind;
    const std::string_view name = view_of(xmlTextReaderConstLocalName(reader));
    switch (xmlTextReaderNodeType(reader)) {
    case XML_READER_TYPE_ELEMENT:
        TRY(visit({reader, Kind::start, name}));
        return xmlTextReaderIsEmptyElement(reader) == 1 ? visit({reader, Kind::end, name})
                                                        : Status();
    case XML_READER_TYPE_END_ELEMENT:
        return visit({reader, Kind::end, name});
    case XML_READER_TYPE_TEXT:
    case XML_READER_TYPE_CDATA:
    case XML_READER_TYPE_SIGNIFICANT_WHITESPACE:
        return visit({reader, Kind::text, view_of(xmlTextReaderConstValue(reader))});
    case XML_READER_TYPE_DOCUMENT_TYPE:
        return unreadable_archive("it has a document type");
    default:
        return {};
    }
}

} // namespace

std::string XmlEvent::attribute(std::string_view name) const {
    std::string value;
    while (xmlTextReaderMoveToNextAttribute(reader_) == 1) {
        if (view_of(xmlTextReaderConstLocalName(reader_)) == name &&
            xmlTextReaderIsNamespaceDecl(reader_) != 1) {
            value = view_of(xmlTextReaderConstValue(reader_));
        }
    }
    xmlTextReaderMoveToElement(reader_);
    return value;
}

Result<ZipArchive> ZipArchive::open(std::string_view bytes) {
    constexpr std::string_view entry = "PK\x01\x02"; // libzip would keep all of them in memory
    std::size_t entries = 0;
    for (auto at = bytes.find(entry); at != std::string_view::npos;
         at = bytes.find(entry, at + 1)) {
        if (++entries > most_zip_entries) {
            return unreadable_archive(fmt::format("it has more than {} files", most_zip_entries));
        }
    }
    zip_source_t* source = zip_source_buffer_create(bytes.data(), bytes.size(), 0, nullptr);
    zip_t* opened = source == nullptr ? nullptr : zip_open_from_source(source, ZIP_RDONLY, nullptr);
    if (opened == nullptr) {
        zip_source_free(source);
        return unreadable_archive("it is truncated or damaged");
    }
    ZipArchive archive;
    archive.archive_.reset(opened, zip_discard);
    return archive;
}

Status ZipArchive::read_xml(const std::string& name,
                            const std::function<Status(const XmlEvent&)>& visit) const {
    zip_stat_t entry{};
    if (zip_stat(archive_.get(), name.c_str(), ZIP_FL_NOCASE, &entry) != 0) {
        return unreadable_archive(fmt::format("it has no file \"{}\"", printable(name)));
    }
    if (entry.size > largest_zip_entry) {
        return unreadable_archive(
            fmt::format("{} is larger than {} MiB", printable(name), largest_zip_entry >> 20U));
    }
    ZipInput input{CHandle<zip_file_t, zip_fclose>(zip_fopen_index(archive_.get(), entry.index, 0)),
                   entry.size};
    const CHandle<xmlTextReader, xmlFreeTextReader> reader(
        input.file ? xmlReaderForIO(ZipInput::read, nullptr, &input, nullptr, nullptr,
                                    XML_PARSE_NONET | XML_PARSE_NOERROR | XML_PARSE_NOWARNING)
                   : nullptr);
    int state = reader ? xmlTextReaderRead(reader.get()) : -1;
    for (; state == 1; state = xmlTextReaderRead(reader.get())) {
        TRY(visit_node(reader.get(), visit));
    }
    return state == 0 ? Status() : unreadable_archive(printable(name) + " is damaged or encrypted");
}

} // namespace twinsite::xml
