// Rows of parameters that name where their values go. Filled without values, the table is an
// agent's description; with them, it reads its settings.
#pragma once

#include "ocf/request.hpp"

#include <twinsite/base/text.hpp>

#include <chrono>
#include <string>
#include <utility>
#include <vector>

namespace twinsite::ocf {

class ParameterTable {
public:
    ParameterTable() = default;
    /// VALUES outlive the table.
    explicit ParameterTable(const Values& values)
        : values_(&values) {}

    /// One that the agent reads by itself.
    void add(Parameter parameter) { parameters_.push_back(std::move(parameter)); }

    /// A duration is given in seconds, a list with blanks between its words.
    template <typename Member>
    void add(Member& member, Parameter parameter) {
        if (values_ != nullptr) {
            read(member, parameter.name);
        }
        add(std::move(parameter));
    }

    [[nodiscard]] std::vector<Parameter> parameters() && { return std::move(parameters_); }

private:
    using Name = const std::string&;
    void read(std::string& member, Name name) const { member = values_->text(name); }
    void read(bool& member, Name name) const { member = values_->boolean(name); }
    void read(unsigned& member, Name name) const {
        member = static_cast<unsigned>(values_->integer(name));
    }
    void read(Milliseconds& member, Name name) const {
        member = std::chrono::seconds(values_->integer(name));
    }
    void read(std::vector<std::string>& member, Name name) const {
        member = split(values_->text(name));
    }

    const Values* values_ = nullptr;
    std::vector<Parameter> parameters_;
};

} // namespace twinsite::ocf
