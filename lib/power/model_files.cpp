// The folder of model files.
#include <twinsite/base/file.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/power/model.hpp>
#include <twinsite/power/model_names.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::power {

namespace {

/// The models of FILE, whose content is TEXT.
Result<std::vector<Model>> models_in(const std::filesystem::path& file, std::string_view text) {
    auto models = parse_models(text);
    if (!models) {
        return fail(models.error().in(file.string()));
    }
    if (models->size() == 1 && models->front().name != file.stem()) {
        return fail(ErrorKind::invalid_config,
                    fmt::format("{}: the file must be named after its model, {}.json",
                                file.string(), printable(models->front().name)));
    }
    for (Model& model : *models) {
        model.family = file.stem();
    }
    return models;
}

std::vector<std::filesystem::path> files_of(const std::filesystem::path& folder) {
    std::vector<std::filesystem::path> files;
    std::error_code error;
    for (const auto& entry : std::filesystem::directory_iterator(folder, error)) {
        if (entry.path().extension() == ".json") {
            files.push_back(entry.path());
        }
    }
    std::sort(files.begin(), files.end());
    return files;
}

/// Whether TEXT has WHAT, and not only as the beginning of a longer number.
bool mentions(std::string_view text, std::string_view what) {
    for (std::size_t at = text.find(what); at != std::string_view::npos;
         at = text.find(what, at + 1)) {
        const std::size_t end = at + what.size();
        if (what.empty() || end == text.size() || text[end] < '0' || text[end] > '9') {
            return true;
        }
    }
    return false;
}

/// The one of MODELS that is called NAME.
std::optional<Model> called(std::vector<Model>& models, std::string_view name) {
    for (Model& model : models) {
        if (model.name == name) {
            return std::move(model);
        }
    }
    return std::nullopt;
}

/// The full list would not fit into a log message.
Error unknown_model(std::string_view name, const std::vector<std::string>& known,
                    const std::filesystem::path& folder) {
    const std::string near = nearest(to_lower(name), known);
    return {ErrorKind::invalid_config,
            fmt::format("unknown model \"{}\"{}; the available models are in {}", printable(name),
                        near.empty() ? "" : fmt::format(" (did you mean \"{}\"?)", near),
                        folder.string())};
}

} // namespace

Result<LoadedModels> load_models(const std::filesystem::path& folder, std::string_view mentioning) {
    LoadedModels loaded;
    const auto files = files_of(folder);
    for (const auto& file : files) {
        const auto text = read_file(file);
        if (text && !mentions(*text, mentioning)) {
            continue;
        }
        auto models =
            text ? models_in(file, *text) : Result<std::vector<Model>>(fail(text.error()));
        if (models) {
            std::move(models->begin(), models->end(), std::back_inserter(loaded.models));
        } else {
            loaded.rejected.push_back(models.error().message);
        }
    }
    if (files.empty() || (mentioning.empty() && loaded.models.empty())) {
        return fail(ErrorKind::not_installed,
                    fmt::format("no PDU models in {}: install them there", folder.string()));
    }
    return loaded;
}

Result<Model> load_model(const std::filesystem::path& folder, std::string_view name) {
    // Most models have a file of their own: one is read then, not all.
    for (const auto& file : files_of(folder)) {
        if (file.stem() == name) {
            const auto text = read_file(file);
            auto models =
                TRY(text ? models_in(file, *text) : Result<std::vector<Model>>(fail(text.error())));
            if (auto model = called(models, name)) {
                return std::move(*model);
            }
        }
    }
    auto products = load_models(folder, fmt::format("\"{}\"", name));
    if (products) {
        if (auto model = called(products->models, name)) {
            return std::move(*model);
        }
        if (!products->rejected.empty()) {
            return fail(ErrorKind::invalid_config, products->rejected.front());
        }
    }
    std::vector<std::string> names;
    if (const auto all = load_models(folder)) {
        for (const Model& model : all->models) {
            names.push_back(model.name);
        }
    }
    return fail(unknown_model(name, names, folder));
}

bool has_model(const std::filesystem::path& directory, std::string_view name) {
    return load_model(directory, name).has_value();
}

Status check_model_name(std::string_view name) {
    const std::vector<std::string> shipped = split(TWINSITE_SHIPPED_MODELS, ",");
    if (name.empty() || name == "auto" || std::ranges::count(shipped, name) > 0) {
        return {};
    }
    if (files_of(TWINSITE_INSTALLED_MODELS).empty()) {
        return fail(unknown_model(name, shipped, TWINSITE_INSTALLED_MODELS));
    }
    return load_model(TWINSITE_INSTALLED_MODELS, name).map([](const Model&) {});
}

} // namespace twinsite::power
